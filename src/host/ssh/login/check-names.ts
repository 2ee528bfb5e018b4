/**
 * @module Rejects host and user names that could be interpreted as command-line options or shell syntax. The checks
 * apply whether the name comes from the configuration, an `ssh_config` file or the state file.
 */
import { validateHostName, validateUserName } from "../../shell/validate-host-and-user.ts";
import { HostError } from "../host-error.ts";
import type { SshLoginSettings } from "./login.ts";

/**
 * Validates a host name. The second parameter describes its origin, such as `HostName in ~/.ssh/config line 3`.
 * @throws HostError with code `login_settings` if the name is unsafe
 */
export function checkHostName(login: SshLoginSettings, subject: string, name: string): void {
  throwIfInvalid(login, subject, validateHostName(name));
}

/**
 * Validates a user name.
 * @throws HostError with code `login_settings` if the name is unsafe
 */
export function checkUserName(login: SshLoginSettings, subject: string, name: string): void {
  throwIfInvalid(login, subject, validateUserName(name));
}

/**
 * Validates a user name for a proxy command, whose tokens have not been expanded yet. Outside single quotes, the shell
 * would split the name at whitespace and interpret its backslashes and variables, which can turn it into options.
 * @throws HostError with code `login_settings` if the name is unsafe in this command
 */
export function checkUserInCommand(login: SshLoginSettings, user: string, command: string): void {
  const unquoted = command.replace(/("[^"]*")|'[^']*'/g, "$1").replaceAll("%%", "");
  if (!unquoted.includes("%r") || !/[\s\\]|\$./.test(user)) return;
  throw new HostError(
    "login_settings",
    login.host,
    `Cannot connect to ${login.host}: user must not contain whitespace, a backslash or a shell variable, because the proxy command passes it to a shell`,
    "If the user name is correct, write '%r' in single quotes in the proxy command.",
  );
}

/**
 * Validates the host and user names in a host's SSH connection settings, including its bastion hosts.
 * @throws HostError with code `login_settings` if a name is unsafe
 */
export function checkLoginNames(login: SshLoginSettings): void {
  checkHostName(login, "address", login.address);
  checkUserName(login, "user", login.user);
  for (const { address, user } of login.bastions ?? []) {
    checkHostName(login, "the address of a bastion", address);
    if (user !== undefined) checkUserName(login, "the user of a bastion", user);
  }
}

/**
 * Throws if validating a host or user name found a problem. The error does not quote the name, because it could contain
 * arbitrary text.
 */
function throwIfInvalid({ host }: SshLoginSettings, subject: string, problem: string | undefined): void {
  if (problem === undefined) return;
  const advice =
    "Host and user names are substituted into commands such as ProxyCommand. Like OpenSSH, Conn3x rejects names that could be interpreted as options or shell syntax.";
  throw new HostError("login_settings", host, `Cannot connect to ${host}: ${subject} ${problem}`, advice);
}
