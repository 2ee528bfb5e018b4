/**
 * @module Converts a host's explicit SSH settings to command-line arguments for the system's `ssh`, which reads all
 * other settings from its own configuration files. The arguments never contain secrets.
 */

import { expandHome } from "../../../platform/files/expand-home.ts";
import type { EffectiveLoginSettings } from "../config/effective-login-settings.ts";
import type { HostKeyChecking, SshLoginSettings } from "../login/login.ts";

/** The temporary ssh-agent and the host key options that were prepared for one `ssh` process. */
export interface PreparedCredentials {
  /** The socket of the temporary ssh-agent that holds the key from the `private_key` setting. */
  readonly agentSocket: string | undefined;
  /** The options that make `ssh` accept only the key from the `host_key` setting. */
  readonly hostKey: readonly string[] | undefined;
}

/**
 * Returns the `ssh` arguments for connecting to a host.
 * @param login the connection settings as the user configured them
 * @param effective the same settings with `ssh_config` applied, for values such as timeouts that Conn3x also enforces
 *   itself
 * @param isInteractive whether a person can respond to the prompt for an unknown host key
 */
export function opensshArguments(
  login: SshLoginSettings,
  effective: EffectiveLoginSettings,
  prepared: PreparedCredentials,
  isInteractive = false,
): string[] {
  const isSet = (name: keyof SshLoginSettings): boolean =>
    login[name] !== undefined && !login.defaulted?.includes(name);
  const option = (name: string, value: string | number): string[] => ["-o", `${name}=${value}`];
  const ownAgent = prepared.agentSocket;
  // `quoteConfigPath` escapes tokens such as %h, so they are expanded first.
  const namedFile = login.knownHostsFile?.includes("%") ? effective.knownHostsFiles[0] : login.knownHostsFile;
  const configuredFile = isSet("knownHostsFile") ? namedFile : undefined;
  const hostKeyChecking = prepared.hostKey === undefined ? effective.hostKeyChecking : "strict";
  // Without a prompt, ssh's default of `ask` must become `yes`.
  const forcesStrict = prepared.hostKey !== undefined || (hostKeyChecking === "strict" && !isInteractive);
  // With host key checking off, use /dev/null. Otherwise ssh would record the unverified key, and later strict logins
  // would trust it.
  const knownHostsFile =
    isSet("hostKeyChecking") && effective.hostKeyChecking === "off" ? "/dev/null" : configuredFile;
  return [
    ...(login.sshConfigFile === undefined
      ? []
      : ["-F", login.sshConfigFile.toLowerCase() === "none" ? "none" : expandHome(login.sshConfigFile)]),
    ...identityOptions(login, ownAgent, option),
    ...(prepared.hostKey?.flatMap((line) => ["-o", line]) ??
      (knownHostsFile === undefined ? [] : option("UserKnownHostsFile", quoteConfigPath(knownHostsFile)))),
    ...(login.movedAddress
      ? [
          ...option("HostName", login.movedAddress.replaceAll("%", "%%")),
          ...option("HostKeyAlias", effective.hostKeyAlias!),
        ]
      : []),
    ...(isSet("port") ? ["-p", String(login.port)] : []),
    ...(isSet("user") ? ["-l", login.user] : []),
    // If ssh_config relaxes host key checking, leave the option out so that ssh evaluates the file itself. Unlike
    // Conn3x, ssh honours `Match exec` blocks.
    ...(isSet("hostKeyChecking") || forcesStrict
      ? option("StrictHostKeyChecking", strictHostKeyCheckingValues[hostKeyChecking])
      : []),
    ...algorithmOptions(login, option),
    ...option("ConnectTimeout", Math.max(1, Math.ceil(effective.connectTimeout))),
    // Conn3x retries failed connections itself, so `ssh` should try only once.
    ...option("ConnectionAttempts", 1),
    ...option("ServerAliveInterval", Math.ceil(effective.keepalive)),
    ...option("ServerAliveCountMax", effective.keepaliveCount),
    ...option("NumberOfPasswordPrompts", 1),
    // Below this level, a newer `ssh` prints the same message for a connection that closes before or after the key exchange.
    ...option("LogLevel", "VERBOSE"),
  ];
}

function identityOptions(
  login: SshLoginSettings,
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

/** Returns the `ssh` options for a host's algorithm settings, such as `Ciphers` and `MACs`. */
function algorithmOptions(
  login: SshLoginSettings,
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

/** Quotes a path for an `ssh` option, and escapes its percent signs. */
const quoteConfigPath = (name: string): string => `"${expandHome(name).replaceAll("%", "%%")}"`;
