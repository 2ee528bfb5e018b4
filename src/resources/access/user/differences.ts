/**
 * @module What differs between a wanted user and the host's. Settings that are unset or not known yet make no difference.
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
import type { UserFields } from "../shared/accounts/tools.ts";
import type { UserSettings } from "./schema.ts";

interface Account {
  readonly database: AccountDatabase;
  readonly user: User | undefined;
}

const ifOther = <T>(wanted: T | undefined, found: T | undefined): T | undefined =>
  wanted === found ? undefined : wanted;

export function changedFields(planned: Planned<UserSettings>, { database, user }: Account): UserFields {
  const home = definiteValue(planned.home);
  // useradd refuses to create the user's own group where that exists.
  const group = definiteValue(planned.group) ?? (user ? undefined : planned.name);
  return {
    uid: ifOther(definiteValue(planned.uid), user?.uid),
    gid: ifOther(group === undefined ? undefined : database.groups.get(group)?.gid, user?.gid),
    comment: ifOther(definiteValue(planned.comment), user?.comment),
    home: ifOther(home && normalizeSlashes(home), user && normalizeSlashes(user.home)),
    shell: ifOther(definiteValue(planned.shell), user?.shell),
  };
}

export const hasAny = (fields: UserFields): boolean =>
  Object.values(fields).some((value) => value !== undefined);

/** @param prior the stored object: with `append`, the groups that only it names are left */
export function changedGroups(
  planned: Planned<UserSettings>,
  { database }: Account,
  prior?: Stored<UserSettings>,
) {
  const [wanted, append] = [definiteValue(planned.groups), definiteValue(planned.append)];
  if (wanted === undefined || append === undefined) return { joining: [], leaving: [] };
  const now = database.groupsOf(planned.name);
  const appended = prior?.append ? (prior.groups ?? []) : [];
  const managed = append ? now.filter((group) => appended.includes(group)) : now;
  return { joining: subtractStrings(wanted, now), leaving: subtractStrings(managed, wanted) };
}

/** See CAVEATS in usermod(8) and userdel(8). */
export function needsNoProcesses(planned: Planned<UserSettings>, account: Account): boolean {
  const { uid, home } = changedFields(planned, account);
  return isDesiredAbsent(planned) || uid !== undefined || home !== undefined;
}
