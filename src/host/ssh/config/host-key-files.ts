/**
 * @module Selects the `known_hosts` and revocation files that are used to verify a host key, following ssh_config(5).
 */
import { canonicalHostName } from "../../shell/known-hosts-name.ts";
import { HostError } from "../host-error.ts";
import type { SshLoginSettings } from "../login/login.ts";
import type { SshConfigLookupResult } from "./config-lookup.ts";
import { expandPath, type SshConfigTokenValues } from "./tokens.ts";

export interface HostKeyFiles {
  /** The user's `known_hosts` files. New keys are recorded in the first. */
  readonly knownHostsFiles: readonly string[];
  /** The system-wide `known_hosts` files, which are never written. */
  readonly globalKnownHostsFiles: readonly string[];
  /** The files that list revoked host keys. */
  readonly revokedKeysFiles: readonly string[];
  /**
   * The file and line at which `KnownHostsCommand` is set. The `ssh2` transport does not run that command, so it cannot
   * be sure that a host missing from `known_hosts` is really new.
   */
  readonly knownHostsCommandAt?: string;
}

const userDefaults = ["~/.ssh/known_hosts", "~/.ssh/known_hosts2"];
const globalDefaults = ["/etc/ssh/ssh_known_hosts", "/etc/ssh/ssh_known_hosts2"];

export const defaultKnownHosts: readonly string[] = [...userDefaults, ...globalDefaults];

/**
 * Returns the expanded paths of the `known_hosts` and revocation files for a host. The `known_hosts_file` setting
 * replaces the user's files, but not the system-wide ones.
 * @throws HostError with code `login_settings` if a path cannot be expanded, because skipping the file would ignore its
 *   keys
 */
export function hostKeyFiles(
  login: SshLoginSettings,
  { values }: SshConfigLookupResult,
  tokens: SshConfigTokenValues,
): HostKeyFiles {
  const expand = (words: readonly string[], source: string): readonly string[] =>
    words
      .filter((word) => word.toLowerCase() !== "none")
      .map((word) => {
        const path = expandPath(word, { ...tokens, host: canonicalHostName(tokens.host) });
        if (path?.startsWith("~") && login.transport !== "openssh") {
          const message = `${source} refers to another user's home directory`;
          throw new HostError("login_settings", login.host, message, "Use an absolute path.");
        }
        if (path !== undefined) return path;
        const message = `${source} uses an environment variable that is not set`;
        throw new HostError("login_settings", login.host, message, "Set the variable, or change the path.");
      });
  const configured = (keyword: string, defaults: readonly string[]): readonly string[] => {
    const value = values.get(keyword.toLowerCase())?.[0];
    return expand(value?.words ?? defaults, `${keyword} in ${value?.at}`);
  };
  const named = login.defaulted?.includes("knownHostsFile") ? undefined : login.knownHostsFile;
  const command = values.get("knownhostscommand")?.[0];
  return {
    ...(command && command.words[0]?.toLowerCase() !== "none" && { knownHostsCommandAt: command.at }),
    knownHostsFiles:
      named === undefined
        ? configured("UserKnownHostsFile", userDefaults)
        : expand(named === userDefaults[0] ? userDefaults : [named], "known_hosts_file"),
    globalKnownHostsFiles: configured("GlobalKnownHostsFile", globalDefaults),
    revokedKeysFiles: configured("RevokedHostKeys", []),
  };
}
