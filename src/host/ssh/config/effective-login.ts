/**
 * @module The effective login: the user's settings, then those of the `ssh_config` files, then the defaults.
 */
import { HostError } from "../host-error.ts";
import { checkHostName, checkLoginNames, checkUserName } from "../login/check-names.ts";
import { parseJumpHosts } from "../login/jump-hosts.ts";
import type { HostKeyChecking, Login } from "../login/login.ts";
import { currentUser, expandHome, homeDirectory } from "../login/resolve-login.ts";
import {
  type AlgorithmKind,
  type Algorithms,
  algorithmKinds,
  configKeywords,
  defaultRsaSize,
  resolveAlgorithms,
  toSettingName,
} from "./algorithms.ts";
import type { ConfigLookupResult, ConfigValue } from "./config-lookup.ts";
import { lookUpHostConfig, SshConfigError, systemConfig, userConfig } from "./config-lookup.ts";
import { defaultKnownHosts, type HostKeyFiles, hostKeyFiles } from "./host-key-files.ts";
import { isKeyword } from "./keywords.ts";
import { matchesPatterns } from "./patterns.ts";
import { expandPath, expandTokens, type TokenValues } from "./tokens.ts";
import { checkUntrustedLogin } from "./untrusted-login.ts";

/** Settings that only an `ssh_config` file can make stand beside those of the login. */
export interface EffectiveLogin extends Login, HostKeyFiles {
  /** The address as the user gave it; {@link Login.address} is what is connected to. */
  readonly alias: string;
  /** Private key files to try, when the login itself names no key; those that cannot be used are passed over. */
  readonly identityFiles: readonly string[];
  /** Whether a configuration file names these: they are then meant for the host, and not what everybody has. */
  readonly identitiesNamed: boolean;
  /** The name that host keys are looked up by, whatever the address and port. */
  readonly hostKeyAlias?: string;
  /** Whether names of recorded keys are made unreadable. */
  readonly hashKnownHosts: boolean;
  /** Socket of the agent, where one is to be asked. */
  readonly agentSocket?: string;
  /** Keep-alive messages without an answer that end the connection. */
  readonly keepaliveCount: number;
  /** What the connection may use. */
  readonly algorithms: Algorithms;
  /** Whole sentences: what the files say that is not honoured. */
  readonly warnings: readonly string[];
}

/** What `ssh` tries when no key is named, in its order (ssh_config(5), IdentityFile), as far as we can use them. */
const defaultIdentities = ["~/.ssh/id_ed25519", "~/.ssh/id_ecdsa", "~/.ssh/id_rsa"];

/** Keywords that bear on how a host is reached, and that this transport cannot honour. */
const unsupportedKeywords: Readonly<Record<string, string>> = {
  addressfamily: "AddressFamily",
  bindaddress: "BindAddress",
  bindinterface: "BindInterface",
  canonicalizehostname: "CanonicalizeHostname",
  certificatefile: "CertificateFile",
  hostbasedauthentication: "HostbasedAuthentication",
  knownhostscommand: "KnownHostsCommand",
  pkcs11provider: "PKCS11Provider",
  preferredauthentications: "PreferredAuthentications",
  securitykeyprovider: "SecurityKeyProvider",
  verifyhostkeydns: "VerifyHostKeyDNS",
};

/** @throws HostError with code `login_settings` when a file cannot be read or holds a value that means nothing */
export async function loadEffectiveLogin(login: Login): Promise<EffectiveLogin> {
  checkLoginNames(login);
  const found = await readSshConfig(login);
  checkUntrustedLogin(login, found, [...defaultIdentities, ...defaultKnownHosts]);
  const read = createConfigReader(login, found);
  const isSet = (name: keyof Login): boolean => !login.defaulted?.includes(name);
  const address = found.hostName;
  const port = isSet("port") ? login.port : (read.integer("port") ?? login.port);
  const user = isSet("user") ? login.user : (read.word("user") ?? login.user);
  const hostKeyAlias = read.word("hostkeyalias");
  const at = (keyword: string): string => `${found.values.get(keyword)?.[0]?.at ?? "here"}`;
  checkHostName(login, `HostName in ${at("hostname")}`, address);
  checkUserName(login, `User in ${at("user")}`, user);
  if (hostKeyAlias !== undefined) checkHostName(login, `HostKeyAlias in ${at("hostkeyalias")}`, hostKeyAlias);
  const jump = login.bastions || login.proxyJump || login.proxyCommand ? undefined : read.word("proxyjump");
  const tokens: TokenValues = {
    originalHost: login.address,
    host: address,
    port,
    user,
    localUser: currentUser(),
    home: homeDirectory(),
    hostKeyAlias,
    jump,
  };
  const paths = (words: readonly string[]): string[] =>
    words.filter((word) => word.toLowerCase() !== "none").flatMap((word) => expandPath(word, tokens) ?? []);
  // What is not named here is offered only where the file lets keys be offered.
  const offersKeys = read.word("pubkeyauthentication")?.toLowerCase() !== "no";
  const agentSocket =
    login.agent && offersKeys ? resolveAgentSocket(read.word("identityagent"), paths) : undefined;
  const proxyJump = jump === undefined ? login.proxyJump : expandTokens(jump, tokens);
  // Read here for what they name.
  parseJumpHosts(login, proxyJump);
  const proxyCommand =
    login.proxyCommand ?? (login.bastions || login.proxyJump ? undefined : read.raw("proxycommand"));
  return {
    ...login,
    alias: login.address,
    address,
    port,
    user,
    identitiesOnly: login.identitiesOnly ?? read.word("identitiesonly")?.toLowerCase() === "yes",
    identitiesNamed: read.all("identityfile").length > 0,
    identityFiles: offersKeys ? identityFiles(read, paths) : [],
    hostKeyChecking: effectiveChecking(login, read.word("stricthostkeychecking")),
    ...hostKeyFiles(login, found, tokens),
    algorithms: effectiveAlgorithms(login, read),
    hashKnownHosts: read.word("hashknownhosts")?.toLowerCase() === "yes",
    connectTimeout: isSet("connectTimeout")
      ? login.connectTimeout
      : (read.integer("connecttimeout") ?? login.connectTimeout),
    ...effectiveRetries(login, read),
    keepalive: isSet("keepalive")
      ? login.keepalive
      : (read.integer("serveraliveinterval") ?? login.keepalive),
    keepaliveCount: (isSet("keepalive") ? undefined : read.integer("serveralivecountmax")) ?? 3,
    ...(hostKeyAlias === undefined ? {} : { hostKeyAlias }),
    ...(agentSocket === undefined ? {} : { agentSocket }),
    ...(proxyJump === undefined ? {} : { proxyJump }),
    ...(proxyCommand === undefined ? {} : { proxyCommand: expandTokens(proxyCommand, tokens) }),
    warnings: [...found.warnings, ...unsupportedKeywordWarnings(found), ...unknownKeywordWarnings(found)],
  };
}

const emptyLookupResult: ConfigLookupResult = { values: new Map(), hostName: "", warnings: [] };

async function readSshConfig(login: Login): Promise<ConfigLookupResult> {
  const named = login.sshConfigFile;
  if (named?.toLowerCase() === "none") return { ...emptyLookupResult, hostName: login.address };
  const files = named === undefined ? [expandHome(userConfig), systemConfig] : [expandHome(named)];
  const user = login.defaulted?.includes("user") ? undefined : login.user;
  try {
    return await lookUpHostConfig(files, {
      host: login.address,
      user,
      localUser: currentUser(),
      home: homeDirectory(),
      isReadBySsh: login.transport === "openssh",
    });
  } catch (error) {
    if (!(error instanceof SshConfigError)) throw error;
    throw loginSettingsError(login, error.message, "");
  }
}

/** What the login says counts more than what the files say. */
function effectiveAlgorithms(login: Login, read: ConfigReader): Algorithms {
  const inFile = (kind: AlgorithmKind): ConfigValue | undefined =>
    configKeywords(kind).flatMap((keyword) => read.all(keyword)[0] ?? [])[0];
  const lists = algorithmKinds.map((kind) => {
    const file = login[kind] === undefined ? inFile(kind) : undefined;
    const text = login[kind] ?? file?.words[0];
    const source = file === undefined ? toSettingName(kind) : `${toSettingName(kind)} in ${file.at}`;
    return { kind, list: resolveAlgorithms(kind, text), source: text === undefined ? undefined : source };
  });
  const rsaSize = read.all("requiredrsasize")[0];
  return {
    ...(Object.fromEntries(lists.map(({ kind, list }) => [kind, list])) as Record<
      AlgorithmKind,
      readonly string[]
    >),
    sources: Object.fromEntries(
      lists.flatMap(({ kind, source }) => (source === undefined ? [] : [[kind, source]])),
    ),
    compression:
      read.word("compression")?.toLowerCase() === "yes"
        ? ["zlib@openssh.com", "none"]
        : ["none", "zlib@openssh.com"],
    requiredRsaSize: login.requiredRsaSize ?? read.integer("requiredrsasize") ?? defaultRsaSize,
    rsaSizeSource:
      login.requiredRsaSize === undefined && rsaSize !== undefined
        ? `required_rsa_size in ${rsaSize.at}`
        : "required_rsa_size",
  };
}

/** Values of keywords in the forms they are wanted in. */
interface ConfigReader {
  all(keyword: string): readonly ConfigValue[];
  word(keyword: string): string | undefined;
  raw(keyword: string): string | undefined;
  /** Seconds, counts and ports. */
  integer(keyword: string): number | undefined;
}

function createConfigReader(login: Login, { values }: ConfigLookupResult): ConfigReader {
  const first = (keyword: string): ConfigValue | undefined => values.get(keyword)?.[0];
  return {
    all: (keyword) => values.get(keyword) ?? [],
    word: (keyword) => first(keyword)?.words[0],
    raw: (keyword) => first(keyword)?.raw,
    integer(keyword) {
      const value = first(keyword);
      const word = value?.words[0];
      if (value === undefined || word === undefined || word.toLowerCase() === "none") return undefined;
      const seconds = parseSeconds(word);
      if (seconds === undefined)
        throw loginSettingsError(
          login,
          `${value.at}: ${JSON.stringify(word)} is not a valid number or duration`,
          "",
        );
      return seconds;
    },
  };
}

/** Numbers, and times as sshd_config(5) writes them under TIME FORMATS: `90`, `1m30s`. */
function parseSeconds(word: string): number | undefined {
  if (!/^(\d+[smhdw]?)+$/i.test(word)) return undefined;
  const units: Record<string, number> = { s: 1, m: 60, h: 3600, d: 86_400, w: 604_800 };
  return [...word.toLowerCase().matchAll(/(\d+)([smhdw]?)/g)].reduce(
    (sum, [, count, unit]) => sum + Number(count) * (units[unit!] ?? 1),
    0,
  );
}

/** `none` among them is no file, and by itself it keeps the default ones from being tried. */
function identityFiles(read: ConfigReader, paths: (words: readonly string[]) => string[]): readonly string[] {
  const named = read.all("identityfile");
  return named.length === 0 ? defaultIdentities : paths(named.map(({ words }) => words[0]!));
}

/** `ConnectionAttempts` counts the first one, too. */
function effectiveRetries({ retries }: Login, read: ConfigReader): Pick<Login, "retries"> {
  const attempts = read.integer("connectionattempts");
  if (retries !== undefined) return { retries };
  return attempts === undefined ? {} : { retries: Math.max(0, attempts - 1) };
}

const weakestFirst: readonly HostKeyChecking[] = ["off", "accept-new", "strict"];

/** Combines the login's setting with `word`, the value of `StrictHostKeyChecking`. */
function effectiveChecking(login: Login, word: string | undefined): HostKeyChecking {
  const configured = parseHostKeyChecking(word);
  if (login.defaulted?.includes("hostKeyChecking")) return configured;
  const isStricter = weakestFirst.indexOf(configured) > weakestFirst.indexOf(login.hostKeyChecking);
  return login.inheritsHostKeyChecking && word !== undefined && isStricter
    ? configured
    : login.hostKeyChecking;
}

/** Nobody can be asked: `ask` is strict. */
function parseHostKeyChecking(word: string | undefined): HostKeyChecking {
  switch (word?.toLowerCase()) {
    case "accept-new":
      return "accept-new";
    case "no":
    case "off":
      return "off";
    default:
      return "strict";
  }
}

function resolveAgentSocket(
  word: string | undefined,
  paths: (words: readonly string[]) => string[],
): string | undefined {
  if (word === undefined || word === "SSH_AUTH_SOCK") return process.env.SSH_AUTH_SOCK || undefined;
  if (word.startsWith("$") && !word.startsWith("${")) return process.env[word.slice(1)] || undefined;
  return paths([word])[0];
}

function unsupportedKeywordWarnings({ values }: ConfigLookupResult): string[] {
  return Object.entries(unsupportedKeywords).flatMap(([keyword, name]) => {
    const value = values.get(keyword)?.[0];
    if (!value || ["no", "none", "any"].includes(value.raw.toLowerCase())) return [];
    return [
      `${name} in ${value.at} is ignored by the built-in SSH client. Set transport = "openssh" to use it.`,
    ];
  });
}

/** `IgnoreUnknown` names patterns of keywords that other programs read. */
function unknownKeywordWarnings({ values }: ConfigLookupResult): string[] {
  const ignored = values.get("ignoreunknown")?.flatMap(({ raw }) => raw.toLowerCase().split(",")) ?? [];
  return [...values].flatMap(([keyword, [value]]) =>
    isKeyword(keyword) || matchesPatterns(ignored, keyword)
      ? []
      : [`"${keyword}" in ${value!.at} is not a known ssh_config keyword and is ignored.`],
  );
}

function loginSettingsError(login: Login, message: string, advice: string): HostError {
  return new HostError("login_settings", login.host, message, advice);
}
