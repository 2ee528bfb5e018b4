/**
 * @module Builds the operations that bring a user into the desired state. Only changed values are passed to the host's
 * tools.
 */

import {
  asRefusal,
  type Desired,
  isDesiredAbsent,
  type Operation,
  type Script,
  type Stored,
  script,
} from "../../framework/index.ts";
import { toolsFor } from "../shared/accounts/hooks.ts";
import { type AccountTools, accountOperations } from "../shared/accounts/tools.ts";
import { findMissingGroup, findUserProblem } from "./check.ts";
import { changedFields, changedGroups, hasAny } from "./differences.ts";
import type { Shadow, UserFacts } from "./facts.ts";
import { requirePrivateHome, requireUnsharedHome } from "./home-check.ts";
import { expiryDay, type UserSettings } from "./schema.ts";

/** Returns the operations that create, change or delete the user. */
export function applyUser(
  desired: Desired<UserSettings>,
  facts: UserFacts,
  prior?: Stored<UserSettings>,
): readonly Operation[] {
  const { name } = desired;
  const problem = findUserProblem(desired, facts) ?? findMissingGroup(desired, facts);
  if (problem !== undefined) return [asRefusal(problem)];
  const { database, user, shadow } = facts;
  const tools = toolsFor(database);
  if (isDesiredAbsent(desired)) {
    const removesHome = desired.remove_home === true;
    return accountOperations(
      tools,
      `delete the user ${name}`,
      user
        ? [
            ...(removesHome ? [requireUnsharedHome(user, true)] : []),
            tools.deleteUser(user, removesHome, database),
          ]
        : [],
      removesHome,
    );
  }
  const { joining, leaving } = changedGroups(desired, facts, prior);
  const operations = [
    ...passwdOperations(tools, desired, facts),
    ...accountOperations(tools, `change the user ${name}`, [
      ...joining.map((group) => tools.setMember(group, name, true)),
      ...leaving.map((group) => tools.setMember(group, name, false)),
      ...shadowCommands(tools, desired, (user && shadow) ?? newShadow),
    ]),
  ];
  return operations.length === 0 || user === undefined
    ? operations
    : [...operations, { do: "renew_logins", user: name }];
}

function passwdOperations(
  tools: AccountTools,
  desired: Desired<UserSettings>,
  facts: UserFacts,
): readonly Operation[] {
  const { name } = desired;
  const fields = changedFields(desired, facts);
  const home = fields.home ?? (facts.user === undefined ? script`${tools.homeBase}/${name}` : undefined);
  const checks =
    home === undefined || desired.allow_shared_home === true
      ? []
      : [requirePrivateHome(home, fields.uid ?? facts.user?.uid)];
  if (facts.user === undefined) {
    const isSystem = desired.system === true;
    const createsHome = desired.create_home ?? !isSystem;
    return accountOperations(tools, `create the user ${name}`, [
      ...checks,
      tools.addUser({ ...fields, name, isSystem, createsHome }, facts.database),
    ]);
  }
  if (!hasAny(fields)) return [];
  const movesHome = fields.home !== undefined && desired.move_home === true;
  const walksHome = movesHome || fields.uid !== undefined || fields.gid !== undefined;
  return accountOperations(
    tools,
    `change the user ${name}`,
    [
      ...checks,
      ...(movesHome ? [requireUnsharedHome(facts.user, !facts.database.hasShadowUtils)] : []),
      tools.changeUser(facts.user, fields, movesHome),
    ],
    walksHome,
  );
}

const newShadow: Shadow = { hash: "*", isLocked: false, expiry: null };

function shadowCommands(
  tools: AccountTools,
  desired: Desired<UserSettings>,
  shadow: Shadow,
): readonly Script[] {
  const day = desired.expires === null ? shadow.expiry : expiryDay(desired.expires);
  return [
    ...passwordCommands(tools, desired, shadow),
    ...(day === shadow.expiry ? [] : [tools.setExpiry(desired.name, day)]),
  ];
}

function passwordCommands(
  tools: AccountTools,
  desired: Desired<UserSettings>,
  { hash, isLocked }: Shadow,
): readonly Script[] {
  const { name } = desired;
  const wanted = desired.password_hash;
  if (wanted !== null && wanted !== hash) {
    // useradd writes a bare "!" for an account without a password, so that value is not treated as a deliberate lock.
    const staysLocked = desired.locked ?? (isLocked && hash !== "");
    return [tools.setPassword(name, `${staysLocked ? "!" : ""}${wanted}`)];
  }
  if (desired.locked === null || desired.locked === isLocked) return [];
  // Removing a bare "!" would leave the field empty, which allows logins without a password.
  return [
    !desired.locked && hash === "" ? tools.setPassword(name, "*") : tools.setLocked(name, desired.locked),
  ];
}
