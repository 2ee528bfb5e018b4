/** @module Identifies the user who runs Conn3x. */
import { userInfo } from "node:os";
import { once } from "../../values/memoize.ts";

interface LocalUser {
  readonly name: string;
  readonly home: string;
  readonly shell: string;
}

/**
 * Returns the passwd entry of the current user, which is read only once. Users in CI containers often have none. Their
 * name is then `$USER` or the numeric user ID, and their home directory is `$HOME`.
 */
export const getLocalUser = once((): LocalUser => {
  try {
    const { username, homedir, shell } = userInfo();
    return { name: username, home: homedir, shell: shell || "/bin/sh" };
  } catch {
    const { USER, HOME } = process.env;
    return { name: USER || String(process.getuid?.()), home: HOME || "/", shell: "/bin/sh" };
  }
});
