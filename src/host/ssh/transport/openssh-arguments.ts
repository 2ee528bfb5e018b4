/**
 * @module The arguments of the system's `ssh`: the settings of the login itself. Everything else is left to `ssh` and its
 * configuration files. Arguments never have secrets.
 */
import type { EffectiveLogin } from "../config/effective-login.ts";
import type { HostKeyChecking, Login } from "../login/login.ts";
import { expandHome } from "../login/resolve-login.ts";

/** What was made for one `ssh`. */
export interface PreparedCredentials {
  /** The socket of the agent that holds the key which the login gives as text. */
  readonly agentSocket: string | undefined;
  /** Options that let only the key pass which the login names. */
  readonly hostKey: readonly string[] | undefined;
}

/**
 * @param login as the user set it
 * @param effective the same with what the configuration files say: for time limits, which we keep ourselves too
 */
export function opensshArguments(
  login: Login,
  effective: EffectiveLogin,
  prepared: PreparedCredentials,
): string[] {
  const isSet = (name: keyof Login): boolean => login[name] !== undefined && !login.defaulted?.includes(name);
  const option = (name: string, value: string | number): string[] => ["-o", `${name}=${value}`];
  const ownAgent = prepared.agentSocket;
  // `path` escapes tokens such as %h, so they are expanded first.
  const namedFile = login.knownHostsFile?.includes("%") ? effective.knownHostsFiles[0] : login.knownHostsFile;
  const configuredFile = isSet("knownHostsFile") ? namedFile : undefined;
  const hostKeyChecking = prepared.hostKey === undefined ? effective.hostKeyChecking : "strict";
  // Without checking, ssh would record the unverified key, and later strict logins would trust it.
  const knownHostsFile =
    isSet("hostKeyChecking") && effective.hostKeyChecking === "off" ? "/dev/null" : configuredFile;
  return [
    ...(login.sshConfigFile === undefined
      ? []
      : ["-F", login.sshConfigFile.toLowerCase() === "none" ? "none" : expandHome(login.sshConfigFile)]),
    ...identityOptions(login, ownAgent, option),
    ...(prepared.hostKey?.flatMap((line) => ["-o", line]) ??
      (knownHostsFile === undefined ? [] : option("UserKnownHostsFile", quoteConfigPath(knownHostsFile)))),
    ...(isSet("port") ? ["-p", String(login.port)] : []),
    ...(isSet("user") ? ["-l", login.user] : []),
    // A weaker value from ssh_config is left to ssh, which also evaluates the blocks that `reached` omits, such as Match exec.
    ...(isSet("hostKeyChecking") || hostKeyChecking === "strict"
      ? option("StrictHostKeyChecking", strictHostKeyCheckingValues[hostKeyChecking])
      : []),
    ...algorithmOptions(login, option),
    ...option("ConnectTimeout", Math.max(1, Math.ceil(effective.connectTimeout))),
    // Attempts are made one by one here.
    ...option("ConnectionAttempts", 1),
    ...option("ServerAliveInterval", Math.ceil(effective.keepalive)),
    ...option("ServerAliveCountMax", effective.keepaliveCount),
    ...option("NumberOfPasswordPrompts", 1),
  ];
}

function identityOptions(
  login: Login,
  ownAgent: string | undefined,
  option: (name: string, value: string) => string[],
): string[] {
  const certificate =
    login.certificateFile === undefined
      ? []
      : option("CertificateFile", quoteConfigPath(login.certificateFile));
  if (ownAgent !== undefined) {
    return [
      ...certificate,
      ...option("IdentityFile", "none"),
      ...option("IdentityAgent", quoteConfigPath(ownAgent)),
      ...option("IdentitiesOnly", "no"),
    ];
  }
  return [
    ...(login.privateKeyFile === undefined
      ? []
      : option("IdentityFile", quoteConfigPath(login.privateKeyFile))),
    ...certificate,
    ...(login.identitiesOnly ? option("IdentitiesOnly", "yes") : []),
    ...(login.agent ? [] : option("IdentityAgent", "none")),
  ];
}

/** Options for the algorithms that the login itself names. */
function algorithmOptions(
  login: Login,
  option: (name: string, value: string | number) => string[],
): string[] {
  const values = {
    HostKeyAlgorithms: login.hostKeyAlgorithms,
    KexAlgorithms: login.kexAlgorithms,
    Ciphers: login.ciphers,
    MACs: login.macs,
    PubkeyAcceptedAlgorithms: login.pubkeyAcceptedAlgorithms,
    RequiredRSASize: login.requiredRsaSize,
  };
  return Object.entries(values).flatMap(([name, value]) => (value === undefined ? [] : option(name, value)));
}

const strictHostKeyCheckingValues: Readonly<Record<HostKeyChecking, string>> = {
  strict: "yes",
  "accept-new": "accept-new",
  off: "no",
};

/** A path in a configuration value: in quotes, with its percent signs doubled. */
const quoteConfigPath = (name: string): string => `"${expandHome(name).replaceAll("%", "%%")}"`;
