/**
 * @module Restricts the local files that SSH connection settings can refer to under `-untrusted`. The default
 * `ssh_config` files, any files that they refer to, and OpenSSH's default key and `known_hosts` files are always
 * allowed.
 */

import { systemReason } from "../../../diagnostics/system-error.ts";
import { expandHome } from "../../../platform/files/expand-home.ts";
import { checkConfiguredPath, isCheckoutUntrusted } from "../../../platform/files/file-access-boundary.ts";
import { HostError } from "../host-error.ts";
import type { SshLoginSettings } from "../login/login.ts";
import { isOperatorConfig, type SshConfigLookupResult } from "./config-lookup.ts";

/** Keywords of ssh_config(5) whose values are paths that the `ssh2` transport opens. */
const pathKeywords = [
  "identityfile",
  "identityagent",
  "userknownhostsfile",
  "globalknownhostsfile",
  "revokedhostkeys",
];

/**
 * Under `-untrusted`, rejects SSH settings that refer to local files outside the allowed directories. This includes
 * paths in an `ssh_config` file that the repository supplies.
 * @param defaults OpenSSH's default files, written with `~`, which are always allowed
 * @throws HostError with code `login_settings` if a path is not allowed
 */
export function checkUntrustedLogin(
  login: SshLoginSettings,
  { values }: SshConfigLookupResult,
  defaults: readonly string[],
): void {
  if (!isCheckoutUntrusted()) return;
  const { privateKeyFile, knownHostsFile, certificateFile, sshConfigFile } = login;
  const isOwnConfig = sshConfigFile === undefined || isOperatorConfig(expandHome(sshConfigFile));
  const configured = isOwnConfig ? [] : pathKeywords.flatMap((keyword) => values.get(keyword) ?? []);
  const paths = [
    ["private_key_file", privateKeyFile],
    ["known_hosts_file", knownHostsFile],
    ["certificate_file", certificateFile],
    ...configured.flatMap(({ at, words }) => words.map((word) => [at, word])),
  ];
  for (const [source, path] of paths) {
    const problem = path === undefined || defaults.includes(path) ? undefined : findProblem(path);
    if (problem === undefined) continue;
    throw new HostError(
      "login_settings",
      login.host,
      `${source} cannot be used: ${problem}`,
      "Remove the setting from the untrusted configuration, and specify the file in ~/.ssh/config instead.",
    );
  }
}

function findProblem(path: string): string | undefined {
  // Error messages show expanded paths, so an untrusted configuration could use `${VAR}` to leak environment variables.
  if (/^~|[$%]/.test(path)) return "-untrusted does not allow ~, variables or tokens in paths";
  try {
    for (const suffix of ["", ".pub", "-cert.pub"]) checkConfiguredPath(path + suffix, "read");
    return undefined;
  } catch (error) {
    return systemReason(error);
  }
}
