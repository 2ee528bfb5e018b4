/** @module Ends the access of an account that stays when its step is removed, and determines the access that remains. */

import {
  isCreated,
  listClaimedNames,
  listPartNames,
  listUserGroups,
  type Operation,
  type Ownership,
  ownObject,
  type PlannedClaims,
  type Stored,
  sharedAccount,
  subtractStrings,
} from "../../framework/index.ts";
import { buildAccountOperations } from "../shared/accounts/account-script-builder.ts";
import { explainKeptMembership, isLoginUser, selectRevocable } from "../shared/accounts/group-access.ts";
import { selectAccountTools } from "../shared/accounts/hooks.ts";
import { renewAccountLogins } from "../shared/accounts/renew-logins.ts";
import type { UserFacts } from "./facts.ts";
import { disabledDays, hasPassed, type UserSettings } from "./schema.ts";

interface UserRemoval {
  readonly prior: Stored<UserSettings>;
  readonly facts: UserFacts;
  readonly ownership: Ownership;
}

/** Checks whether a shell refuses logins. */
export const refusesLogins = (shell: string): boolean => /\/(nologin|false|true)$/.test(shell);

/** Returns the groups that a step lists or was adding, except for the memberships that other steps declare. */
export const listDeclaredGroups = ({ prior, ownership }: Omit<UserRemoval, "facts">): readonly string[] =>
  subtractStrings(
    [...(prior.groups ?? []), ...listPartNames(ownership.created, "group")],
    listPartNames(ownership.kept, "group"),
  );

/** Returns the groups that the user leaves, and whether the account is disabled. An expired account keeps its date. */
function planRevocation(removal: UserRemoval): { leaving: readonly string[]; disables: boolean } {
  const { facts, ownership } = removal;
  const { user, database, access, credentials } = facts;
  if (!user || !access?.isPrivileged || !credentials || ownership.keepsAccess)
    return { leaving: [], disables: false };
  const isOwn = isCreated(ownership, ownObject) && !ownership.kept.some(([key]) => key === sharedAccount[0]);
  const isProtected = user.uid === 0 || !user.isLocal || isLoginUser(user.name, database, access);
  const { hasPassword, keyCounts, expiry } = credentials;
  const hasKeys = Object.keys(keyCounts).length > 0;
  return {
    leaving: selectRevocable(user.name, listDeclaredGroups(removal), database, access),
    disables: isOwn && !isProtected && (hasPassword || hasKeys) && !hasPassed(expiry),
  };
}

/** Returns the operations of a removal that keeps the account. The expiry precedes the lock, whose origin it records. */
export function revokeUser(removal: UserRemoval): readonly Operation[] {
  const { name } = removal.prior;
  const { database, credentials } = removal.facts;
  const { leaving, disables } = planRevocation(removal);
  const tools = selectAccountTools(database);
  const day = credentials?.isLocked ? disabledDays.wasLocked : disabledDays.wasUnlocked;
  const operations = buildAccountOperations(tools, `revoke the access of ${name}`, [
    ...leaving.map((group) => tools.setMember(group, name, false)),
    ...(disables ? [tools.setExpiry(name, day), tools.setLocked(name, true)] : []),
  ]);
  return operations.length === 0 ? [] : [...operations, renewAccountLogins(name)];
}

/** Returns the plan lines for {@link revokeUser}. The steps of the user's keys may be removed first. */
export function describeRevocation(removal: UserRemoval): readonly string[] {
  const { leaving, disables } = planRevocation(removal);
  const condition = removal.facts.credentials?.hasPassword ? "" : " if an SSH key remains after this run";
  return [
    ...(leaving.length === 0 ? [] : [`removes the user from ${leaving.join(", ")}`]),
    ...(disables ? [`expires and locks the account${condition}`] : []),
  ];
}

/** Returns one sentence for each way in which a kept account still gives access to its host after the removal. */
export function describeRemainingAccess(
  removal: UserRemoval & { readonly plannedClaims?: PlannedClaims | undefined },
): readonly string[] {
  const { user, database, access, credentials } = removal.facts;
  const { leaving, disables } = planRevocation(removal);
  if (!user || !access || !credentials || disables) return [];
  const { keepsAccess } = removal.ownership;
  // Nobody expects the end of a host's management to end the access of root or of Conn3x's own login.
  if (keepsAccess && (user.uid === 0 || isLoginUser(user.name, database, access))) return [];
  if (refusesLogins(user.shell) || hasPassed(credentials.expiry)) return [];
  const groups = subtractStrings(listUserGroups(database, user.name), leaving);
  const declared = keepsAccess ? [] : listDeclaredGroups(removal);
  const kept = subtractStrings(database.groupsOf(user.name), leaving).filter((one) => declared.includes(one));
  const revoked = [...listClaimedNames(removal.plannedClaims, "revoked key", "forbids")];
  const keepsKeys = Object.entries(credentials.keyCounts).some(
    ([path, count]) => !(count <= revoked.filter((one) => one.endsWith(` ${path}`)).length),
  );
  const mayLogIn = keepsKeys || credentials.hasPassword;
  const sudo = groups.some((group) => access.sudo.includes(`%${group}`))
    ? "can still use sudo"
    : mayLogIn &&
      access.sudo.includes(user.name) &&
      "can still use sudo through any rule that this run does not remove";
  return [
    credentials.hasPassword && "can still log in with its password",
    keepsKeys && "can still log in with any SSH key that this run does not remove",
    user.uid !== 0 && sudo,
    kept.length > 0 && `remains in ${kept.join(", ")}, ${explainKeptMembership(access)}`,
  ].flatMap((text) => (text ? [`The account ${user.name} stays on the host and ${text}.`] : []));
}
