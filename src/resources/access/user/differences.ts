/**
 * @module Compares the desired settings of a user with the account on the host. Unset and unknown settings are ignored.
 */

import {
  type AccountDatabase,
  definiteValue,
  isDesiredAbsent,
  normalizeSlashes,
  type Planned,
  type Stored,
  subtractStrings,
  type User,
} from "../../framework/index.ts";
import type { PasswdFields } from "../shared/accounts/account-script-builder.ts";
import type { UserSettings } from "./schema.ts";

interface ExistingUserAccount {
  readonly database: AccountDatabase;
  readonly user: User | undefined;
}

const ifDifferent = <T>(desired: T | undefined, found: T | undefined): T | undefined =>
  desired === found ? undefined : desired;

/** Returns the passwd fields that must change. Fields that are already up to date are undefined. */
export function diffUserFields(
  planned: Planned<UserSettings>,
  { database, user }: ExistingUserAccount,
): PasswdFields {
  const home = definiteValue(planned.home);
  // If a group with the new user's name already exists, use it as the primary group. Otherwise useradd would try to
  // create that group and fail.
  const group = definiteValue(planned.group) ?? (user ? undefined : planned.name);
  return {
    uid: ifDifferent(definiteValue(planned.uid), user?.uid),
    gid: ifDifferent(group === undefined ? undefined : database.groups.get(group)?.gid, user?.gid),
    comment: ifDifferent(definiteValue(planned.comment), user?.comment),
    home: ifDifferent(home && normalizeSlashes(home), user && normalizeSlashes(user.home)),
    shell: ifDifferent(definiteValue(planned.shell), user?.shell),
  };
}

export const hasAnyField = (fields: PasswdFields): boolean =>
  Object.values(fields).some((value) => value !== undefined);

/**
 * Returns the supplementary groups that the user must join and leave.
 *
 * @param prior the prior state. With `append`, the user leaves only the groups that were removed from `groups`.
 */
export function diffUserGroups(
  planned: Planned<UserSettings>,
  { database }: ExistingUserAccount,
  prior?: Stored<UserSettings>,
) {
  const [desiredGroups, append] = [definiteValue(planned.groups), definiteValue(planned.append)];
  if (desiredGroups === undefined || append === undefined) return { joining: [], leaving: [] };
  const currentGroups = database.groupsOf(planned.name);
  const appended = prior?.append ? (prior.groups ?? []) : [];
  const managed = append ? currentGroups.filter((group) => appended.includes(group)) : currentGroups;
  return {
    joining: subtractStrings(desiredGroups, currentGroups),
    leaving: subtractStrings(managed, desiredGroups),
  };
}

/**
 * Checks whether the change requires that the user has no running processes. This applies to deleting the user and to
 * changing the UID or home directory. See CAVEATS in usermod(8) and userdel(8).
 */
export function isBlockedByProcesses(planned: Planned<UserSettings>, account: ExistingUserAccount): boolean {
  const { uid, home } = diffUserFields(planned, account);
  return isDesiredAbsent(planned) || uid !== undefined || home !== undefined;
}
