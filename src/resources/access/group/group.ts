/**
 * @module `conn3x_group`: a local group.
 *
 * Faults of its peers that it avoids: members cannot be stated as a whole, so one added by hand goes unseen; a gid that is taken,
 * or the deletion of a primary group, fails only in the middle of a run; a new gid orphans files without a word; on BusyBox a gid
 * cannot be changed.
 *
 * Reported in ansible/ansible#29808, #85565.
 */

import {
  asAbsent,
  askDatabase,
  askSections,
  asRefusal,
  type CheckRequest,
  type Database,
  type Desired,
  type Diagnostic,
  defineStep,
  definite,
  type FactQuery,
  type Group,
  groupWithId,
  lasting,
  lockoutWarning,
  nameImport,
  needsNamed,
  type Operation,
  obstacle,
  type Planned,
  type Problems,
  parseDatabase,
  parseSections,
  type ReadRequest,
  type SomeValues,
  sameSet,
  tidy,
  usersWithGroup,
  wantsAbsent,
  without,
} from "../../framework/index.ts";
import { planHostChoices, refuseUnreadableAccount, toolsFor } from "../shared/accounts/hooks.ts";
import { accountOperations, accountsLock } from "../shared/accounts/tools.ts";
import { type GroupSettings, groupSettings } from "./schema.ts";

export interface GroupFacts {
  readonly database: Database;
  readonly group: Group | undefined;
}

const groupFacts: FactQuery<GroupFacts, string, Planned<GroupSettings>> = {
  // Old systems have password hashes in passwd and group.
  hidesAnswer: true,
  subject: ({ name }) => name,
  ask: (names) => tidy(askSections(askDatabase([], names))),
  parse(stdout, names) {
    const database = parseDatabase(parseSections(stdout));
    return names.map((name) => ({ state: "present", facts: { database, group: database.groups.get(name) } }));
  },
};

export const groupKind = defineStep({
  name: "group",
  description: "Manages a local group. Both shadow-utils and BusyBox hosts are supported.",
  example: `step "operators" {
  group {
    name = "operators"
    gid  = 2000
  }
}`,
  settings: groupSettings,
  occupies: {
    id: { from: ["name"], format: ({ settings }) => settings.name },
    lock: accountsLock,
    provides: ({ settings }) => (wantsAbsent(settings) ? [] : [settings.name]),
  },
  read: {
    query: groupFacts,
    exists: ({ settings, facts }) => facts.group !== undefined || wantsAbsent(settings),
    values: readValues,
    onFailure: refuseUnreadableAccount("group"),
  },
  plan: {
    modify: ({ diff }) => planHostChoices(diff, ["gid"]),
    needs: ({ planned }) => needsNamed(planned, "members", "user"),
    check: checkGroupPlan,
    sideEffects: ({ planned, facts }) => ({ text: describeSideEffects(planned, facts) }),
  },
  apply: ({ desired, facts }) => applyGroup(desired, facts),
  delete: ({ prior, facts }) => (wantsAbsent(prior) ? [] : applyGroup(asAbsent(prior), facts)),
  removal: { keepsByDefault: true, asSettings: () => ({ state: "absent" as const }) },
  import: nameImport,
});

function readValues({
  settings,
  facts: { group },
}: ReadRequest<GroupSettings, GroupFacts>): SomeValues<GroupSettings> {
  if (group === undefined) return {};
  if (wantsAbsent(settings)) return { state: "present" };
  const differs = settings.members !== null && !sameSet(settings.members, group.members);
  return { gid: group.gid, members: differs ? group.members : undefined };
}

const newGid = ({ gid }: Planned<GroupSettings>, group: Group | undefined): number | undefined =>
  gid === group?.gid ? undefined : definite(gid);

function memberChanges(planned: Planned<GroupSettings>, group: Group | undefined) {
  const now = group?.members ?? [];
  const wanted = wantsAbsent(planned) ? [] : (definite(planned.members) ?? now);
  return { joining: without(wanted, now), leaving: without(now, wanted) };
}

function checkGidIsFree(
  planned: Planned<GroupSettings>,
  { database, group }: GroupFacts,
): Diagnostic | undefined {
  const gid = wantsAbsent(planned) ? undefined : newGid(planned, group);
  const holder = gid === undefined ? undefined : groupWithId(database, gid);
  return (
    holder &&
    obstacle(
      "gid",
      "gid-in-use",
      "GID is already in use",
      `The group ${holder.name} already has the GID ${gid} on the host. Choose a different GID.`,
    )
  );
}

function checkNotPrimary(
  planned: Planned<GroupSettings>,
  { database, group }: GroupFacts,
): Diagnostic | undefined {
  const [user] = group && wantsAbsent(planned) ? usersWithGroup(database, group.gid) : [];
  return (
    user &&
    obstacle(
      "name",
      "group-in-use",
      "Group is in use",
      `The group ${planned.name} cannot be deleted, because it is the primary group of ${user.name}. Delete that user or change its primary group first.`,
    )
  );
}

function checkGroupPlan({ planned, facts, context }: CheckRequest<GroupSettings, GroupFacts>): Problems {
  const user = context?.login?.user;
  const leaves = user !== undefined && memberChanges(planned, facts.group).leaving.includes(user);
  // When the step itself is removed, the step of its user is usually removed before it.
  const primary =
    planned.on_remove === "delete" || context?.others ? undefined : checkNotPrimary(planned, facts);
  const taken = checkGidIsFree(planned, facts);
  return [
    ...(taken ? [lasting(taken)] : []),
    ...(primary ? [primary] : []),
    ...(leaves
      ? [
          lockoutWarning(
            "members",
            `This run logs in as ${user}, and this step removes that user from the group ${planned.name}. The user will lose any sudo or SSH access that is granted through the group.`,
          ),
        ]
      : []),
  ];
}

function describeSideEffects(planned: Planned<GroupSettings>, { group }: GroupFacts): readonly string[] {
  if (group === undefined || wantsAbsent(planned)) return [];
  const { leaving } = memberChanges(planned, group);
  return [
    ...(leaving.length === 0 ? [] : [`removes ${leaving.join(", ")} from the group`]),
    ...(newGid(planned, group) === undefined ? [] : [`leaves existing files with the old GID ${group.gid}`]),
  ];
}

function applyGroup(desired: Desired<GroupSettings>, facts: GroupFacts): readonly Operation[] {
  const { name } = desired;
  const problem = checkGidIsFree(desired, facts) ?? checkNotPrimary(desired, facts);
  if (problem !== undefined) return [asRefusal(problem)];
  const { database, group } = facts;
  const tools = toolsFor(database);
  const { joining, leaving } = memberChanges(desired, group);
  const renewals = [...joining, ...leaving].map((user): Operation => ({ do: "renew_logins", user }));
  if (wantsAbsent(desired))
    return group
      ? [...accountOperations(tools, `delete the group ${name}`, [tools.deleteGroup(name)]), ...renewals]
      : [];
  const gid = newGid(desired, group);
  const isRenumbered = group !== undefined && gid !== undefined;
  const changes = accountOperations(tools, `${group ? "change" : "create"} the group ${name}`, [
    ...(group ? [] : [tools.addGroup(name, gid, desired.system === true, database)]),
    ...(isRenumbered ? [tools.changeGroupId(group, gid, database)] : []),
    ...joining.map((user) => tools.setMember(name, user, true)),
    ...leaving.map((user) => tools.setMember(name, user, false)),
  ]);
  return isRenumbered ? [...changes, { do: "renew_logins" }] : [...changes, ...renewals];
}
