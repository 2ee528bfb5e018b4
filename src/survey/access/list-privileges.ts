/** @module Finds the accounts that can become root, directly or through another account. */
import { findUsersByPrimaryGroup } from "../../resources/framework/accounts/account-database.ts";
import { privilegedGroups } from "../compare/accounts.ts";
import { findClaims, type NamedModel } from "../compare/claims.ts";
import type { AccessFacts } from "../read/access-query.ts";
import type { AccessRoute, HostAccess } from "./route.ts";
import { createSudoLookup, type SudoRule } from "./sudo-rules.ts";

/** Returns the UIDs, groups and sudo rules that lead to root. Any command counts, because many programs can start a shell. */
export function listPrivileges(facts: AccessFacts, model: NamedModel): HostAccess {
  const { accounts } = facts;
  const [users, groups] = [[...accounts.users.values()], [...accounts.groups.values()]];
  const lookUp = createSudoLookup(facts, model);
  const rules = new Map(users.map(({ name, uid }) => [name, uid === 0 ? [] : lookUp(name)]));
  const gids = new Set(groups.flatMap(({ name, gid }) => (privilegedGroups.includes(name) ? gid : [])));
  const memberships = groups
    .filter(({ gid }) => gids.has(gid))
    .flatMap(({ name: group, gid, members }) =>
      [...members, ...findUsersByPrimaryGroup(accounts, gid).map(({ name }) => name)].map((user) => ({
        user,
        group,
      })),
    );
  // Privileges belong to a UID, which several accounts can share.
  const getUid = (name: string) => accounts.users.get(name)?.uid;
  const uids = new Set([0, ...memberships.flatMap(({ user }) => getUid(user) ?? [])]);
  const leadsToRoot = ({ targets }: SudoRule): boolean =>
    targets?.some((name) => uids.has(getUid(name) ?? -1)) ?? true;
  for (let size = 0; size < uids.size;) {
    size = uids.size;
    for (const { name, uid } of users) if (rules.get(name)?.some(leadsToRoot)) uids.add(uid);
  }
  const findUserStep = (name: string, setting: string, value: string) =>
    model.at([`user:${name}`]).find(({ claim }) => claim.setting === setting && claim.value === value)?.step
      .name;
  const toGroupRoute = ({ user, group }: (typeof memberships)[number]): AccessRoute => ({
    account: user,
    type: "group",
    detail: group,
    step:
      findClaims({ type: "membership", user, group }, model)[0]?.step.name ??
      findUserStep(user, "group", JSON.stringify(group)),
  });
  const privileged = users.filter(({ uid }) => uids.has(uid));
  const routes = privileged.flatMap(({ name: account, uid }): readonly AccessRoute[] => {
    const own = rules.get(account)?.filter(leadsToRoot) ?? [];
    const isShared = uid === 0 || privileged.some((other) => other.uid === uid && other.name !== account);
    const step = model.at([`uid:${uid}`]).find(({ claim }) => claim.value === account)?.step.name;
    return [
      ...(isShared ? [{ account, type: "uid", detail: String(uid), step } as const] : []),
      ...own.flatMap((rule) => rule.groups ?? []).map((group) => toGroupRoute({ user: account, group })),
      ...own.map(({ text, file, step }) => ({ account, type: "sudo", detail: text, file, step }) as const),
    ];
  });
  const failed = [...rules].flatMap(([name, found]) => (found === undefined ? name : []));
  return {
    routes: [...routes, ...memberships.filter(({ user }) => getUid(user) !== 0).map(toGroupRoute)],
    unlisted:
      failed.length === 0
        ? []
        : [
            `the sudo rules of ${failed.length === 1 ? failed[0] : `${failed.length} accounts`}, because "sudo -l -U" has failed`,
          ],
  };
}
