/**
 * @module Refuses host and user names that a program could take for an option, or a shell for syntax. It applies to names from
 * any source: the configuration, an `ssh_config` file, or a state.
 */
import { badHostName, badUserName } from "../../shell/login-names.ts";
import { HostError } from "../host-error.ts";
import type { Login } from "./login.ts";

/** @param subject names the name: `HostName in ~/.ssh/config line 3` @throws HostError with code `login_settings` */
export function checkHostName(login: Login, subject: string, name: string): void {
  throwIfInvalid(login, subject, badHostName(name));
}

/** @throws HostError as {@link checkHostName} */
export function checkUserName(login: Login, subject: string, name: string): void {
  throwIfInvalid(login, subject, badUserName(name));
}

/** Checks the names in the login and in the jump hosts that it names. @throws HostError as {@link checkHostName} */
export function checkLoginNames(login: Login): void {
  checkHostName(login, "address", login.address);
  checkUserName(login, "user", login.user);
  for (const { address, user } of login.bastions ?? []) {
    checkHostName(login, "the address of a bastion", address);
    if (user !== undefined) checkUserName(login, "the user of a bastion", user);
  }
}

/** The name itself may be anything, and is not repeated. */
function throwIfInvalid({ host }: Login, subject: string, problem: string | undefined): void {
  if (problem === undefined) return;
  const advice =
    "Host and user names are substituted into commands such as ProxyCommand. Like OpenSSH, Conn3x rejects names that could be interpreted as options or shell syntax.";
  throw new HostError("login_settings", host, `Cannot connect to ${host}: ${subject} ${problem}`, advice);
}
