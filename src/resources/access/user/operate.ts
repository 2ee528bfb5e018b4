/**
 * @module The operations that make a user as wanted. Only what differs is passed to the host's tools.
 */

import { type Script, script } from "../../../host/shell/script.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { wantsAbsent } from "../../framework/accounts/settings.ts";
import { asRefusal, cannotRead } from "../../framework/obstacles.ts";
import type { Operation } from "../../framework/operation.ts";
import { setting } from "../../framework/paths/settings.ts";
import type { Found } from "../../framework/reading.ts";
import { toolsFor } from "../shared/accounts/choose-tools.ts";
import { type AccountTools, accountOperations } from "../shared/accounts/tools.ts";
import { missingGroup, userProblem } from "./check.ts";
import { changedFields, changedGroups, hasAny } from "./differences.ts";
import { expiryDay } from "./expiry.ts";
import type { Shadow, UserFacts } from "./facts.ts";
import { requirePrivateHome, requireUnsharedHome } from "./home-check.ts";

export function operateUser(
  want: PlainObject,
  found: Found<UserFacts>,
  prior?: PlainObject,
): readonly Operation[] {
  const name = String(want.name);
  if (found.state !== "present") return [cannotRead(`The user ${name}`, found)];
  const { facts } = found;
  const problem = userProblem(want, facts) ?? missingGroup(want, facts);
  if (problem !== undefined) return [asRefusal(problem)];
  const { database, user, shadow } = facts;
  const tools = toolsFor(database);
  if (wantsAbsent(want)) {
    const removesHome = want.remove_home === true;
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
  const { joining, leaving } = changedGroups(want, facts, prior);
  const operations = [
    ...passwdOperations(tools, want, facts),
    ...accountOperations(tools, `change the user ${name}`, [
      ...joining.map((group) => tools.setMember(group, name, true)),
      ...leaving.map((group) => tools.setMember(group, name, false)),
      ...shadowCommands(tools, want, (user && shadow) ?? newShadow),
    ]),
  ];
  return operations.length === 0 || user === undefined
    ? operations
    : [...operations, { do: "renew_logins", user: name }];
}

function passwdOperations(tools: AccountTools, want: PlainObject, facts: UserFacts): readonly Operation[] {
  const name = String(want.name);
  const fields = changedFields(want, facts);
  const home = fields.home ?? (facts.user === undefined ? script`${tools.homeBase}/${name}` : undefined);
  const checks =
    home === undefined || want.allow_shared_home === true
      ? []
      : [requirePrivateHome(home, fields.uid ?? facts.user?.uid)];
  if (facts.user === undefined) {
    const isSystem = want.system === true;
    const createsHome = (want.create_home ?? !isSystem) === true;
    return accountOperations(tools, `create the user ${name}`, [
      ...checks,
      tools.addUser({ ...fields, name, isSystem, createsHome }, facts.database),
    ]);
  }
  if (!hasAny(fields)) return [];
  const movesHome = fields.home !== undefined && want.move_home === true;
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

function shadowCommands(tools: AccountTools, want: PlainObject, shadow: Shadow): readonly Script[] {
  const expires = setting(want, "expires");
  const day = expires === undefined ? shadow.expiry : expiryDay(expires);
  return [
    ...passwordCommands(tools, want, shadow),
    ...(day === shadow.expiry ? [] : [tools.setExpiry(String(want.name), day)]),
  ];
}

function passwordCommands(
  tools: AccountTools,
  want: PlainObject,
  { hash, isLocked }: Shadow,
): readonly Script[] {
  const name = String(want.name);
  const wanted = setting(want, "password_hash");
  if (wanted !== undefined && wanted !== hash) {
    // A bare "!" is how useradd leaves an account without a password, not somebody's decision to lock it.
    const staysLocked = want.locked ?? (isLocked && hash !== "");
    return [tools.setPassword(name, `${staysLocked ? "!" : ""}${wanted}`)];
  }
  if (typeof want.locked !== "boolean" || want.locked === isLocked) return [];
  // Without its "!" the field would be empty, which lets anybody in.
  return [!want.locked && hash === "" ? tools.setPassword(name, "*") : tools.setLocked(name, want.locked)];
}
