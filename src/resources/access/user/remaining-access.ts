/** @module Determines the access that an account keeps when its step is removed. */

import type { UserFacts } from "./facts.ts";
import { hasPassed } from "./schema.ts";

/** The groups that grant sudo or doas rights in the default configurations of Debian, RHEL, SUSE and Alpine. */
const adminGroups = ["sudo", "wheel", "admin"];

/** Checks whether a shell refuses logins. */
export const refusesLogins = (shell: string): boolean => /\/(nologin|false|true)$/.test(shell);

/** Returns one sentence for each way in which a kept account still gives access to its host. */
export function describeRemainingAccess({ user, database, credentials = [] }: UserFacts): readonly string[] {
  const expiry = credentials.find((line) => line.startsWith("expiry "))?.split(" ")[1];
  // The advice to delete the account does not apply to root or to a user of a directory service.
  if (user === undefined || user.uid === 0 || !user.isLocal) return [];
  if (refusesLogins(user.shell) || (expiry !== undefined && hasPassed(Number(expiry)))) return [];
  return [
    credentials.includes("password") && "can still log in with its password",
    credentials.includes("keys") && "can still log in with any SSH key that this run does not remove",
    database.groupsOf(user.name).some((group) => adminGroups.includes(group)) && "can still use sudo",
  ].flatMap((access) => (access ? [`The account stays on the host and ${access}.`] : []));
}
