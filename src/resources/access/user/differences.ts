/**
 * @module Compares the desired settings of a user with the account on the host. Unset and unknown settings are ignored.
 */

import {
  type AccountDatabase,
  definiteValue,
  getRootName,
  isDesiredAbsent,
  isPlainObject,
  normalizeSlashes,
  type Plain,
  type PlanContext,
  type Planned,
  subtractStrings,
  type User,
} from "../../framework/index.ts";
import type { PasswdFields } from "../shared/accounts/account-script-builder.ts";
import type { UserSettings } from "./schema.ts";

interface ExistingUserAccount {
  readonly database: AccountDatabase;
  readonly user: User | undefined;
  readonly lacksHome?: boolean;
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

const ignoresGroups = ({ drift }: Planned<UserSettings> & { readonly drift?: Plain }): boolean =>
  isPlainObject(drift) && Array.isArray(drift.ignore) && drift.ignore.includes("groups");

/** With `mode = "warn"`, an update receives null for `groups` unless that setting was edited. */
const mayHideGroups = ({ groups, drift }: Planned<UserSettings> & { readonly drift?: Plain }): boolean =>
  groups === null && isPlainObject(drift) && drift.mode === "warn";

/**
 * Returns the supplementary groups that the user must join and leave.
 *
 * @param changes the edits to the configuration. With `append`, or if `groups` is no longer set, the user leaves only
 *   the groups that these edits removed from `groups`, and those in `added`.
 * @param added the groups that Conn3x has added the user to
 */
export function diffUserGroups(
  planned: Planned<UserSettings>,
  { database }: ExistingUserAccount,
  changes: PlanContext["changes"] = [],
  added: readonly string[] = [],
) {
  const desiredGroups = planned.groups === null ? [] : definiteValue(planned.groups);
  const append = planned.groups === null || definiteValue(planned.append);
  // Deleting `groups` while `drift.ignore` lists it hands the memberships over to another tool.
  const isHandedOver = planned.groups === null && ignoresGroups(planned);
  if (isHandedOver || desiredGroups === undefined || append === undefined)
    return { joining: [], leaving: [] };
  const currentGroups = database.groupsOf(planned.name);
  const formerGroups = changes.flatMap(({ path, before }) => (getRootName(path) === "groups" ? before : []));
  const revocable = [...formerGroups, ...(mayHideGroups(planned) ? [] : added)];
  const managed = append ? currentGroups.filter((group) => revocable.includes(group)) : currentGroups;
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

/** The UIDs of regular accounts, according to the defaults of UID_MIN and UID_MAX in login.defs(5). */
const regularUids = { min: 1000, max: 60_000 };

/**
 * Returns the home directory of an existing user if it must be created when it is missing. System accounts often
 * have a placeholder such as `/nonexistent`, so they need an explicit `create_home`.
 */
export function findHomeToCreate(
  planned: Planned<UserSettings>,
  account: ExistingUserAccount,
): string | undefined {
  if (account.user === undefined) return undefined;
  const { home, uid = account.user.uid } = diffUserFields(planned, account);
  if (home === undefined)
    return planned.create_home === true && account.lacksHome ? account.user.home : undefined;
  const isRegular = planned.system !== true && uid >= regularUids.min && uid <= regularUids.max;
  return (planned.create_home ?? isRegular) ? home : undefined;
}

/**
 * Returns the settings with the value of `create_home` that was last found. With `mode = "warn"`, an update receives null
 * for it, which would enable the default.
 */
export function restoreCreateHome<
  S extends Pick<Planned<UserSettings>, "create_home"> & { readonly drift?: Plain },
>(desired: S, prior: { readonly create_home?: Plain } | undefined): S {
  const isHidden =
    desired.create_home === null && isPlainObject(desired.drift) && desired.drift.mode === "warn";
  return isHidden ? { ...desired, create_home: prior?.create_home ?? null } : desired;
}
