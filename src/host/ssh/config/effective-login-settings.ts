/**
 * @module Computes the final SSH connection settings for a host. Explicit settings take precedence over the
 * `ssh_config` files, which take precedence over the defaults.
 */

import { expandHome } from "../../../platform/files/expand-home.ts";
import { getLocalUser } from "../../../platform/process/local-user.ts";
import { calendarUnits, parseDuration } from "../../../values/duration.ts";
import { HostError } from "../host-error.ts";
import { checkHostName, checkLoginNames, checkUserInCommand, checkUserName } from "../login/check-names.ts";
import { parseJumpHosts } from "../login/jump-hosts.ts";
import type { HostKeyChecking, SshLoginSettings } from "../login/login.ts";
import {
  algorithmKinds,
  configKeywords,
  defaultRsaSize,
  resolveAlgorithms,
  type SshAlgorithmCategory,
  type SshAlgorithmPreferences,
  toSettingName,
} from "./algorithms.ts";
import type { SshConfigLookupResult, SshConfigValue } from "./config-lookup.ts";
import { lookUpHostConfig, SshConfigError, systemConfig, userConfig } from "./config-lookup.ts";
import { defaultKnownHosts, type HostKeyFiles, hostKeyFiles } from "./host-key-files.ts";
import { isKeyword } from "./keywords.ts";
import { matchesPatterns } from "./patterns.ts";
import { expandPath, expandTokens, type SshConfigTokenValues } from "./tokens.ts";
import { checkUntrustedLogin } from "./untrusted-mode-file-access.ts";

/**
 * The SSH connection settings of a host after `ssh_config` has been applied, including options that can only be set in
 * `ssh_config`.
 */
export interface EffectiveLoginSettings extends SshLoginSettings, HostKeyFiles {
  /** The host address as the user wrote it, before `HostName` in `ssh_config` was applied. */
  readonly alias: string;
  /**
   * The private key files to try if neither `private_key` nor `private_key_file` is set. Unusable files are skipped.
   */
  readonly identityFiles: readonly string[];
  /** Whether `identityFiles` comes from `ssh_config` instead of OpenSSH's defaults. */
  readonly identitiesNamed: boolean;
  /** The value of `HostKeyAlias`, which replaces the address and port when the host is looked up in `known_hosts`. */
  readonly hostKeyAlias?: string;
  /** Whether host names are hashed when a key is added to `known_hosts`. */
  readonly hashKnownHosts: boolean;
  /** The socket of the SSH agent. It is absent if no agent is used. */
  readonly agentSocket?: string;
  /** The number of missed keep-alive responses after which the connection is closed. */
  readonly keepaliveCount: number;
  /** The algorithms that the connection may use. */
  readonly algorithms: SshAlgorithmPreferences;
  /** Warnings about `ssh_config` directives that are ignored, as complete sentences. */
  readonly warnings: readonly string[];
}

/**
 * The key files to try, in order, if no `IdentityFile` is configured. These are the OpenSSH defaults that the `ssh2`
 * library supports.
 */
const defaultIdentities = ["~/.ssh/id_ed25519", "~/.ssh/id_ecdsa", "~/.ssh/id_rsa"];

/**
 * The `ssh_config` keywords that affect the connection but are not supported by the built-in SSH client. Using one
 * causes a warning.
 */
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

/**
 * Merges the options from the `ssh_config` files into a host's SSH connection settings.
 * @throws HostError with code `login_settings` if a file cannot be read or contains an invalid value
 */
export async function loadEffectiveLogin(login: SshLoginSettings): Promise<EffectiveLoginSettings> {
  checkLoginNames(login);
  const found = await readSshConfig(login);
  checkUntrustedLogin(login, found, [...defaultIdentities, ...defaultKnownHosts]);
  const read = createConfigReader(login, found);
  const isSet = (name: keyof SshLoginSettings): boolean => !login.defaulted?.includes(name);
  const address = login.movedAddress ?? found.hostName;
  const port = isSet("port") ? login.port : (read.integer("port") ?? login.port);
  const user = isSet("user") ? login.user : (read.word("user") ?? login.user);
  const hostKeyAlias = read.word("hostkeyalias");
  const at = (keyword: string): string => `${found.values.get(keyword)?.[0]?.at ?? "here"}`;
  checkHostName(login, `HostName in ${at("hostname")}`, address);
  checkUserName(login, `User in ${at("user")}`, user);
  if (hostKeyAlias !== undefined) checkHostName(login, `HostKeyAlias in ${at("hostkeyalias")}`, hostKeyAlias);
  const jump = login.bastions || login.proxyJump || login.proxyCommand ? undefined : read.word("proxyjump");
  const tokens: SshConfigTokenValues = {
    originalHost: login.address,
    host: address,
    port,
    user,
    localUser: getLocalUser().name,
    home: getLocalUser().home,
    hostKeyAlias,
    jump,
  };
  const paths = (words: readonly string[]): string[] =>
    words.filter((word) => word.toLowerCase() !== "none").flatMap((word) => expandPath(word, tokens) ?? []);
  // "PubkeyAuthentication no" disables agent keys and identity files, but not `private_key` or `private_key_file`.
  const offersKeys = read.word("pubkeyauthentication")?.toLowerCase() !== "no";
  const agentSocket =
    login.agent && offersKeys ? resolveAgentSocket(read.word("identityagent"), paths) : undefined;
  const proxyJump = jump === undefined ? login.proxyJump : expandTokens(jump, tokens);
  // Parse the jump hosts only to validate their names. The result is not needed here.
  parseJumpHosts(login, proxyJump);
  const proxyCommand =
    login.proxyCommand ?? (login.bastions || login.proxyJump ? undefined : read.raw("proxycommand"));
  if (proxyCommand !== undefined) checkUserInCommand(login, user, proxyCommand);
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
    // The key of a host that has moved is still listed under its old address.
    ...(login.movedAddress && { hostKeyAlias: port === 22 ? found.hostName : `[${found.hostName}]:${port}` }),
    ...(hostKeyAlias === undefined ? {} : { hostKeyAlias }),
    ...(agentSocket === undefined ? {} : { agentSocket }),
    ...(proxyJump === undefined ? {} : { proxyJump }),
    ...(proxyCommand === undefined ? {} : { proxyCommand: expandTokens(proxyCommand, tokens) }),
    warnings: [...found.warnings, ...unsupportedKeywordWarnings(found), ...unknownKeywordWarnings(found)],
  };
}

const emptyLookupResult: SshConfigLookupResult = { values: new Map(), hostName: "", warnings: [] };

async function readSshConfig(login: SshLoginSettings): Promise<SshConfigLookupResult> {
  const named = login.sshConfigFile;
  if (named?.toLowerCase() === "none") return { ...emptyLookupResult, hostName: login.address };
  const files = named === undefined ? [expandHome(userConfig), systemConfig] : [expandHome(named)];
  const user = login.defaulted?.includes("user") ? undefined : login.user;
  try {
    return await lookUpHostConfig(files, {
      host: login.address,
      user,
      localUser: getLocalUser().name,
      home: getLocalUser().home,
      isReadBySsh: login.transport === "openssh",
    });
  } catch (error) {
    if (!(error instanceof SshConfigError)) throw error;
    throw loginSettingsError(login, error.message, "");
  }
}

/**
 * Returns the SSH algorithms that the connection may use. Settings in the host's `ssh` block take precedence over
 * `ssh_config`.
 */
function effectiveAlgorithms(login: SshLoginSettings, read: SshConfigValueReader): SshAlgorithmPreferences {
  const inFile = (kind: SshAlgorithmCategory): SshConfigValue | undefined =>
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
      SshAlgorithmCategory,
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

/** Typed access to the `ssh_config` values of one host. */
interface SshConfigValueReader {
  all(keyword: string): readonly SshConfigValue[];
  word(keyword: string): string | undefined;
  raw(keyword: string): string | undefined;
  /** Returns the value of a numeric option, such as `Port`. Durations such as `1m30s` are converted to seconds. */
  integer(keyword: string): number | undefined;
}

function createConfigReader(
  login: SshLoginSettings,
  { values }: SshConfigLookupResult,
): SshConfigValueReader {
  const first = (keyword: string): SshConfigValue | undefined => values.get(keyword)?.[0];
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

/**
 * Parses a number or a duration such as `90` or `1m30s` (sshd_config(5), TIME FORMATS). Returns undefined if it is
 * invalid.
 */
function parseSeconds(word: string): number | undefined {
  const milliseconds = parseDuration(word.toLowerCase(), { ...calendarUnits, "": calendarUnits.s });
  return milliseconds && milliseconds / 1000;
}

/** Returns the private key files to try. With `IdentityFile none`, OpenSSH's default key files are not tried. */
function identityFiles(
  read: SshConfigValueReader,
  paths: (words: readonly string[]) => string[],
): readonly string[] {
  const named = read.all("identityfile");
  return named.length === 0 ? defaultIdentities : paths(named.map(({ words }) => words[0]!));
}

/**
 * Returns the `retries` setting if it is set. Otherwise, uses `ConnectionAttempts` from `ssh_config` minus one, because
 * that option counts the first attempt.
 */
function effectiveRetries(
  { retries }: SshLoginSettings,
  read: SshConfigValueReader,
): Pick<SshLoginSettings, "retries"> {
  const attempts = read.integer("connectionattempts");
  if (retries !== undefined) return { retries };
  return attempts === undefined ? {} : { retries: Math.max(0, attempts - 1) };
}

const weakestFirst: readonly HostKeyChecking[] = ["off", "accept-new", "strict"];

/**
 * Chooses the host key checking mode, based on the `host_key_checking` setting and on `StrictHostKeyChecking` in
 * `ssh_config` (passed as `word`).
 */
function effectiveChecking(login: SshLoginSettings, word: string | undefined): HostKeyChecking {
  const configured = parseHostKeyChecking(word);
  if (login.defaulted?.includes("hostKeyChecking")) return configured;
  const isStricter = weakestFirst.indexOf(configured) > weakestFirst.indexOf(login.hostKeyChecking);
  return login.inheritsHostKeyChecking && word !== undefined && isStricter
    ? configured
    : login.hostKeyChecking;
}

/** Parses a value of `StrictHostKeyChecking`. Only `conn3x ssh` can prompt, so `ask` means strict. */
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

function unsupportedKeywordWarnings({ values }: SshConfigLookupResult): string[] {
  return Object.entries(unsupportedKeywords).flatMap(([keyword, name]) => {
    const value = values.get(keyword)?.[0];
    if (!value || ["no", "none", "any"].includes(value.raw.toLowerCase())) return [];
    return [
      `${name} in ${value.at} is ignored by the built-in SSH client. Set transport = "openssh" to use it.`,
    ];
  });
}

/** Returns a warning for each unknown keyword that `IgnoreUnknown` does not cover. */
function unknownKeywordWarnings({ values }: SshConfigLookupResult): string[] {
  const ignored = values.get("ignoreunknown")?.flatMap(({ raw }) => raw.toLowerCase().split(",")) ?? [];
  return [...values].flatMap(([keyword, [value]]) =>
    isKeyword(keyword) || matchesPatterns(ignored, keyword)
      ? []
      : [`"${keyword}" in ${value!.at} is not a known ssh_config keyword and is ignored.`],
  );
}

function loginSettingsError(login: SshLoginSettings, message: string, advice: string): HostError {
  return new HostError("login_settings", login.host, message, advice);
}

/** Returns the user that a login without further settings would use. The login itself reports an invalid `ssh_config`. */
export async function findDefaultUser(host: string): Promise<string> {
  const query = { host, localUser: getLocalUser().name, home: getLocalUser().home };
  const found = await lookUpHostConfig([expandHome(userConfig), systemConfig], query).catch((error) => {
    if (error instanceof SshConfigError) return emptyLookupResult;
    throw error;
  });
  return found.values.get("user")?.[0]?.words[0] ?? query.localUser;
}
