/**
 * @module What differs between a wanted user and the host's. Settings that are unset or not known yet make no difference.
 */
import type { PlainObject } from "../../../values/plain.ts";
import type { Database, User } from "../../framework/accounts/database.ts";
import { wantsAbsent } from "../../framework/accounts/settings.ts";
import { setting, simplePath } from "../../framework/paths/settings.ts";
import { areKnown, stringsOf } from "../../framework/plain-settings.ts";
import { without } from "../../framework/string-sets.ts";
import type { UserFields } from "../shared/accounts/tools.ts";

interface Account {
  readonly database: Database;
  readonly user: User | undefined;
}

const ifOther = <T>(wanted: T | undefined, found: T | undefined): T | undefined =>
  wanted === found ? undefined : wanted;

export function changedFields(want: PlainObject, { database, user }: Account): UserFields {
  const home = setting(want, "home");
  // useradd refuses to create the user's own group where that exists.
  const group = setting(want, "group") ?? (user ? undefined : String(want.name));
  return {
    uid: ifOther(typeof want.uid === "number" ? want.uid : undefined, user?.uid),
    gid: ifOther(group === undefined ? undefined : database.groups.get(group)?.gid, user?.gid),
    comment: ifOther(setting(want, "comment"), user?.comment),
    home: ifOther(home && simplePath(home), user && simplePath(user.home)),
    shell: ifOther(setting(want, "shell"), user?.shell),
  };
}

export const hasAny = (fields: UserFields): boolean =>
  Object.values(fields).some((value) => value !== undefined);

/** @param prior the stored object: with `append`, the groups that only it names are left */
export function changedGroups(want: PlainObject, { database }: Account, prior?: PlainObject) {
  if (want.groups === null || !areKnown(want, ["groups", "append"])) return { joining: [], leaving: [] };
  const [wanted, now] = [stringsOf(want.groups), database.groupsOf(String(want.name))];
  const appended = prior?.append === true ? stringsOf(prior.groups) : [];
  const managed = want.append === true ? now.filter((group) => appended.includes(group)) : now;
  return { joining: without(wanted, now), leaving: without(managed, wanted) };
}

/** See CAVEATS in usermod(8) and userdel(8). */
export function needsNoProcesses(want: PlainObject, account: Account): boolean {
  const { uid, home } = changedFields(want, account);
  return wantsAbsent(want) || uid !== undefined || home !== undefined;
}
