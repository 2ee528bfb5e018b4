/** @module Defines the default values of the SSH connection settings. */
import { getLocalUser } from "../../../platform/process/local-user.ts";
import type { SshLoginSettings } from "./login.ts";

/**
 * The SSH connection settings as the user specified them, before defaults are applied. A value of `undefined` counts as
 * omitted.
 */
export type PartialLoginSettings = Partial<{
  [K in keyof SshLoginSettings]: SshLoginSettings[K] | undefined;
}> & { address: string };

/**
 * Fills in the settings that an `ssh` block omits. The defaults are port 22, the current local user, the SSH agent,
 * `~/.ssh/known_hosts`, strict host key checking, a connect timeout of 10 s, a keep-alive interval of 15 s, no command
 * timeout, and no privilege escalation (with `root` as the become user). `ssh_config` is applied later, when the
 * connection is opened (see `loadEffectiveLogin`).
 */
export function resolveLogin(partial: PartialLoginSettings): SshLoginSettings {
  const explicit = Object.fromEntries(
    Object.entries(partial).filter(([, value]) => value !== undefined),
  ) as Partial<SshLoginSettings>;
  const defaults = {
    host: partial.address,
    port: 22,
    user: getLocalUser().name,
    agent: true,
    hostKeyChecking: "strict",
    knownHostsFile: "~/.ssh/known_hosts",
    connectTimeout: 10,
    commandTimeout: 0,
    keepalive: 15,
    become: false,
    becomeUser: "root",
    becomeMethod: "sudo",
  } as const satisfies Partial<SshLoginSettings>;
  const defaulted = sshConfigSettings.filter(
    (name) => explicit[name] === undefined || explicit.defaulted?.includes(name),
  );
  return { ...defaults, ...explicit, address: partial.address, defaulted };
}

/** The settings whose defaults an `ssh_config` file can override. */
const sshConfigSettings = [
  "port",
  "user",
  "hostKeyChecking",
  "knownHostsFile",
  "connectTimeout",
  "keepalive",
] as const satisfies readonly (keyof SshLoginSettings)[];
