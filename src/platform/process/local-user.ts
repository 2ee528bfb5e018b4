/** @module Identifies the user who runs Conn3x. */
import { userInfo } from "node:os";

interface LocalUser {
  readonly name: string;
  readonly home: string;
  readonly shell: string;
}

let user: LocalUser | undefined;

/**
 * Returns the passwd entry of the current user, which is read only once. Users in CI containers often have none. Their
 * name is then `$USER` or the numeric user ID, and their home directory is `$HOME`.
 */
export function getLocalUser(): LocalUser {
  user ??= lookUpUser();
  return user;
}

function lookUpUser(): LocalUser {
  try {
    const { username, homedir, shell } = userInfo();
    return { name: username, home: homedir, shell: shell || "/bin/sh" };
  } catch {
    const { USER, HOME } = process.env;
    return { name: USER || String(process.getuid?.()), home: HOME || "/", shell: "/bin/sh" };
  }
}
