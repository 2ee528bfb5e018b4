/**
 * @module Warns about PAM limits, such as `maxlogins = 0`, that would lock out the SSH user that Conn3x connects as.
 * See limits.conf(5).
 */

import {
  type AccountDatabase,
  type Diagnostic,
  knownEntries,
  listUserGroups,
  lockoutWarning,
  type Planned,
  type RunLogin,
} from "../../framework/index.ts";
import type { LimitsSettings } from "./schema.ts";

/**
 * Checks whether the domain field of a limits.conf(5) rule matches a user. The field can be a user name, a wildcard, a
 * group, or a UID or GID range.
 */
function appliesToUser(domain: string, name: string, database: AccountDatabase): boolean {
  const groups = listUserGroups(database, name);
  const [, sign, min, max] = /^([@%]?)(\d*):(\d*)$/.exec(domain) ?? [];
  if (sign === undefined)
    return ["*", "%", name, ...groups.flatMap((group) => [`@${group}`, `%${group}`])].includes(domain);
  const user = database.users.get(name);
  // In limits.conf(5), a single GID matches any of the user's groups, whereas a GID range only matches the primary
  // group.
  if (sign !== "" && min === "")
    return groups.some((group) => database.groups.get(group)?.gid === Number(max));
  const id = Number(sign === "" ? user?.uid : user?.gid);
  return id >= Number(min || max) && id <= Number(max || Infinity);
}

/** Returns a warning for each limit that would prevent Conn3x from logging in again or from escalating privileges. */
export function findLockouts(
  planned: Partial<Pick<Planned<LimitsSettings>, "domain" | "soft" | "hard">>,
  database: AccountDatabase,
  { user, sudo }: RunLogin,
): readonly Diagnostic[] {
  if (user === "root" || typeof planned.domain !== "string" || !appliesToUser(planned.domain, user, database))
    return [];
  return (["soft", "hard"] as const).flatMap((type) =>
    knownEntries(planned[type]).flatMap(([item, value]) => {
      const warn = (effect: string) =>
        lockoutWarning(
          type,
          `Conn3x logs in as ${user}, and ${effect}. Choose a domain that does not include that user.`,
        );
      if (item === "nonewprivs" && value === "1" && sudo)
        return warn("the nonewprivs limit prevents that user from using sudo");
      return /^max(?:sys)?logins$/.test(item) && value === "0"
        ? warn(`the ${item} limit blocks all logins by that user`)
        : [];
    }),
  );
}
