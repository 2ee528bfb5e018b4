/**
 * @module Builds the operations that bring a user into the desired state. Only changed values are passed to the host's
 * tools.
 */

import type { Ownership } from "../../framework/index.ts";
import {
  asRefusal,
  conventionalHome,
  type Desired,
  findUsersByPrimaryGroup,
  isDesiredAbsent,
  lines,
  listPartNames,
  normalizeSlashes,
  type Operation,
  requirePrivate,
  type Script,
  script,
  subtractStrings,
  switchUserFunctions,
  type User,
  walkFunctions,
} from "../../framework/index.ts";
import { createHome, giveHome, recordKeptHome } from "../shared/accounts/account-files.ts";
import {
  type AccountScriptBuilder,
  buildAccountOperations,
} from "../shared/accounts/account-script-builder.ts";
import { selectAccountTools } from "../shared/accounts/hooks.ts";
import { ageingFields } from "../shared/accounts/password-ageing.ts";
import { renewAccountLogins } from "../shared/accounts/renew-logins.ts";
import { deletesSshdUser, findMissingGroup, findUserProblem } from "./check.ts";
import { diffUserFields, diffUserGroups, findHomeToCreate, hasAnyField } from "./differences.ts";
import { processFunctions, type ShadowEntry, type UserFacts } from "./facts.ts";
import { requireUnsharedHome } from "./home-check.ts";
import { diffPassword, type PasswordChange, type UserHistory } from "./password-change.ts";
import { disabledDays, parseExpiryDay, type UserSettings } from "./schema.ts";

function deleteUser(
  desired: Desired<UserSettings>,
  facts: UserFacts,
  tools: AccountScriptBuilder,
): readonly Operation[] {
  const { database, user, references } = facts;
  if (user === undefined) return [];
  const removesHome = desired.remove_home === true;
  const endsProcesses = desired.end_processes === true;
  const deletion = buildAccountOperations(
    tools,
    `delete the user ${user.name}`,
    [
      ...(removesHome ? [requireUnsharedHome(user, true)] : []),
      ...(endsProcesses ? [endProcesses(tools, user)] : []),
      lines([processFunctions, script`c3x_stop_manager ${user.uid} ${user.name}`]),
      ...(removesHome || user.uid === 0 ? [] : [recordKeptHome(user)]),
      tools.deleteUser(user, removesHome, database),
      ...(references?.jobs.length ? [script`rm -f -- ${references.jobs}`] : []),
    ],
    removesHome || endsProcesses,
  );
  return deletesSshdUser(desired, facts) ? [...deletion, renewAccountLogins()] : deletion;
}

/** Returns the operations that create, change or delete the user. */
export function applyUser(
  desired: Desired<UserSettings>,
  facts: UserFacts,
  history: UserHistory = {},
  ownership?: Ownership,
): readonly Operation[] {
  const { name } = desired;
  const problem = findUserProblem(desired, facts) ?? findMissingGroup(desired, facts);
  if (problem !== undefined) return [asRefusal(problem)];
  const { database, user, shadow } = facts;
  const tools = selectAccountTools(database);
  if (isDesiredAbsent(desired)) return deleteUser(desired, facts, tools);
  const { joining, leaving } = diffUserGroups(
    desired,
    facts,
    history.changes,
    listPartNames(ownership?.created ?? [], "group"),
  );
  const sharedGroups = ownership && leaving.length > 0 ? listPartNames(ownership.kept, "group") : [];
  const password = diffPassword(desired, user && shadow, history);
  const shadowCommands = buildShadowCommands(
    tools,
    facts.isDisabled ? asEnabled(desired, facts) : desired,
    (user && shadow) ?? initialShadowEntry,
    password,
  );
  // Groups follow the password and its expiry, so that an account gains no privileges if those changes fail.
  const initialGroups = user === undefined && shadowCommands.length === 0 ? joining : [];
  const operations = [
    ...buildPasswdOperations(tools, desired, facts, initialGroups),
    ...buildAccountOperations(tools, `change the user ${name}`, [
      ...shadowCommands,
      ...subtractStrings(joining, initialGroups).map((group) => tools.setMember(group, name, true)),
      ...subtractStrings(leaving, sharedGroups).map((group) => tools.setMember(group, name, false)),
    ]),
  ];
  return operations.length === 0 || user === undefined
    ? operations
    : [...operations, renewAccountLogins(name)];
}

/**
 * Returns the operations that give a user the home that it would have received, had an earlier step not created the
 * directory as the parent of another path.
 */
export function takeOverHome(
  desired: Desired<UserSettings>,
  facts: UserFacts,
  { prior }: UserHistory,
  isImplicitDirectory: (path: string) => boolean,
): readonly Operation[] {
  const { name, create_home, system } = desired;
  const isNewlyRequested = create_home === true && prior?.create_home !== true;
  const createsHome =
    facts.user === undefined
      ? (create_home ?? system !== true)
      : isNewlyRequested || findHomeToCreate(desired, facts) !== undefined;
  if (!createsHome || isDesiredAbsent(desired)) return [];
  const home = normalizeSlashes(desired.home ?? facts.user?.home ?? conventionalHome(name));
  if (!isImplicitDirectory(home)) return [];
  const tools = selectAccountTools(facts.database);
  return buildAccountOperations(tools, `give ${name} its home`, [giveHome(home, name)]);
}

/** Returns the settings that undo the expiry and the lock of a removal, unless the step sets them. */
const asEnabled = (desired: Desired<UserSettings>, { shadow }: UserFacts): Desired<UserSettings> => ({
  ...desired,
  expires: desired.expires ?? "never",
  locked: desired.locked ?? shadow?.expiry === disabledDays.wasLocked,
});

/** The account expires first, so that the user cannot log in again even if the deletion then fails. */
const endProcesses = (tools: AccountScriptBuilder, { name, uid }: User): Script => script`${walkFunctions}
${switchUserFunctions}
${processFunctions}
c3x_refuse_own_session ${uid}
${tools.setExpiry(name, 1)}
c3x_end_processes ${uid} ${name}`;

/**
 * Returns the operations that delete the group that is named after a deleted user, if no other account uses it. userdel(8) only
 * deletes that group while it is still the primary group.
 */
export function deleteFormerGroup({ database, user }: UserFacts): readonly Operation[] {
  const group = user && database.groups.get(user.name);
  if (group === undefined || findUsersByPrimaryGroup(database, group.gid).length > 0) return [];
  if (group.members.some((member) => member !== group.name)) return [];
  const tools = selectAccountTools(database);
  return buildAccountOperations(tools, `delete the group ${group.name}`, [tools.deleteGroup(group.name)]);
}

/** @param groups the supplementary groups with which a new user is created */
function buildPasswdOperations(
  tools: AccountScriptBuilder,
  desired: Desired<UserSettings>,
  facts: UserFacts,
  groups: readonly string[],
): readonly Operation[] {
  const { name } = desired;
  const fields = diffUserFields(desired, facts);
  if (facts.user === undefined) {
    const isSystem = desired.system === true;
    const createsHome = desired.create_home ?? !isSystem;
    const homePath = script`"$c3x_new_home"`;
    return buildAccountOperations(tools, `create the user ${name}`, [
      script`c3x_new_home=${fields.home ?? script`${tools.homeBase}/${name}`}`,
      ...(fields.home === undefined ? [script`${requirePrivate("owned", homePath)} || exit`] : []),
      tools.addUser({ ...fields, name, isSystem, createsHome, groups, homePath }),
    ]);
  }
  const movesHome = fields.home !== undefined && desired.move_home === true;
  const walksHome = movesHome || fields.uid !== undefined || fields.gid !== undefined;
  const newHome = findHomeToCreate(desired, facts);
  const owner = `${fields.uid ?? facts.user.uid}:${fields.gid ?? facts.user.gid}`;
  const creation = newHome === undefined ? [] : [createHome(newHome, owner)];
  if (!hasAnyField(fields)) return buildAccountOperations(tools, `create the home of ${name}`, creation);
  return buildAccountOperations(
    tools,
    `change the user ${name}`,
    [
      ...(movesHome ? [requireUnsharedHome(facts.user, !facts.database.hasShadowUtils)] : creation),
      tools.changeUser(facts.user, fields, movesHome),
      // A move creates nothing if the old home directory is missing.
      ...(movesHome ? creation : []),
    ],
    walksHome,
  );
}

const initialShadowEntry: ShadowEntry = {
  hash: "*",
  isLocked: false,
  expiry: null,
  lastChange: null,
  ageing: {},
};

function buildShadowCommands(
  tools: AccountScriptBuilder,
  desired: Desired<UserSettings>,
  shadow: ShadowEntry,
  { setsHash, mustChange }: PasswordChange,
): readonly Script[] {
  const day = desired.expires === null ? shadow.expiry : parseExpiryDay(desired.expires);
  return [
    ...buildPasswordCommands(tools, desired, shadow, setsHash),
    // Setting a password cancels a forced change, so the change is forced afterwards.
    ...(mustChange === undefined ? [] : [tools.setMustChange(desired.name, mustChange)]),
    ...ageingFields.flatMap((field) => {
      const days = desired[`password_${field}_days`];
      // The limits of a new account come from login.defs(5), so they are not known.
      const current = shadow === initialShadowEntry ? undefined : (shadow.ageing[field] ?? -1);
      return days === null || days === current ? [] : [tools.setAgeing(desired.name, field, days)];
    }),
    ...(day === shadow.expiry ? [] : [tools.setExpiry(desired.name, day)]),
  ];
}

function buildPasswordCommands(
  tools: AccountScriptBuilder,
  desired: Desired<UserSettings>,
  { hash, isLocked }: ShadowEntry,
  setsHash: boolean,
): readonly Script[] {
  const { name } = desired;
  if (setsHash) {
    // useradd writes a bare "!" for an account without a password, so that value is not treated as a deliberate lock.
    const staysLocked = desired.locked ?? (isLocked && hash !== "");
    return [tools.setPassword(name, `${staysLocked ? "!" : ""}${desired.password_hash}`)];
  }
  if (desired.locked === null || desired.locked === isLocked) return [];
  // If the password hash is just "!", replace it with "*" to unlock the account. An empty field would allow logging in
  // without a password.
  return [
    !desired.locked && hash === "" ? tools.setPassword(name, "*") : tools.setLocked(name, desired.locked),
  ];
}
