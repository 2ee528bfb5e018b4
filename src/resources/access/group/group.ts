/**
 * @module The `conn3x_group` kind, which manages a local group.
 *
 * It avoids these bugs of similar tools:
 * - The complete member list cannot be declared, so a manually added member is not detected.
 * - A duplicate GID, or the deletion of a primary group, only fails in the middle of a run.
 * - Changing the GID orphans files without a warning.
 * - The GID cannot be changed on BusyBox hosts.
 *
 * See ansible/ansible#29808, #85565.
 */

import {
  type AccountDatabase,
  allAccounts,
  asAbsent,
  asRefusal,
  buildAccountsScript,
  buildSectionsScript,
  type CheckRequest,
  claimParts,
  type Desired,
  type Diagnostic,
  defineStep,
  definiteValue,
  dependingOn,
  errorAt,
  type FactQuery,
  type FollowUpHooks,
  findGroupById,
  findUsersByPrimaryGroup,
  type Group,
  isDesiredAbsent,
  isSameSet,
  listPartNames,
  lockoutWarning,
  markPersistent,
  nameImport,
  type Operation,
  type Ownership,
  type PartialValues,
  type PlanContext,
  type Planned,
  type Problems,
  parseAccounts,
  parseSections,
  type ReadRequest,
  reachAccount,
  requireAccounts,
  type Stored,
  subtractStrings,
  tidy,
} from "../../framework/index.ts";
import { accountsLock, buildAccountOperations } from "../shared/accounts/account-script-builder.ts";
import { claimAccount } from "../shared/accounts/claims.ts";
import {
  explainKeptMembership,
  type GroupAccess,
  groupAccessQuery,
  parseGroupAccess,
  selectRevocable,
} from "../shared/accounts/group-access.ts";
import {
  isDeletedByRun,
  planHostAssignedValues,
  predictAccountFacts,
  refuseUnreadableAccount,
  selectAccountTools,
} from "../shared/accounts/hooks.ts";
import {
  type AccountReferences,
  buildReferencesQuery,
  checkOverrides,
  describeReferences,
  parseReferences,
} from "../shared/accounts/references.ts";
import { renewAccountLogins } from "../shared/accounts/renew-logins.ts";
import { type GroupSettings, groupSettings } from "./schema.ts";

export interface GroupFacts {
  readonly database: AccountDatabase;
  readonly group: Group | undefined;
  /** It is only read for a removal that keeps the group. */
  readonly access?: GroupAccess;
  /** The files that refer to the group. They are only read before a deletion. */
  readonly references?: AccountReferences;
}

/** `needsAccess` is true for a removal that keeps the group and revokes its memberships. */
type GroupQueryKey = readonly [name: string, needsAccess: boolean];

const groupFacts: FactQuery<GroupFacts, GroupQueryKey, Planned<GroupSettings>> = {
  // On old systems, /etc/passwd and /etc/group may contain password hashes.
  hidesResponse: true,
  subject: ({ name, on_remove, members }, isRemoval = false) => [
    name,
    isRemoval && on_remove !== "delete" && members !== null,
  ],
  buildScript(subjects) {
    const names = subjects.map(([name]) => name);
    const accessQuery = subjects.some(([, needsAccess]) => needsAccess) ? [groupAccessQuery] : [];
    return tidy(buildSectionsScript(buildAccountsScript([], names), ...accessQuery));
  },
  parse(stdout, subjects) {
    const sections = parseSections(stdout);
    const database = parseAccounts(sections);
    const access = parseGroupAccess(sections);
    return subjects.map(([name, needsAccess]) => {
      const group = database.groups.get(name);
      return { state: "present", facts: { database, group, ...(needsAccess && group && { access }) } };
    });
  },
};

const groupFollowUp: FollowUpHooks<GroupSettings, GroupFacts> = {
  buildProbe({ settings, facts, purpose, isRemoval }) {
    if (facts.group === undefined || purpose === "refresh" || purpose === "verify") return undefined;
    const isDeleted = isRemoval ? settings.on_remove === "delete" : isDesiredAbsent(settings);
    // The plan checks a deletion with the settings of an absent group.
    if (!isDeleted || purpose === "plan_removal") return undefined;
    return { type: "script", script: buildSectionsScript(buildReferencesQuery({ group: settings.name })) };
  },
  parse: ({ response, facts }) => ({ ...facts, references: parseReferences(parseSections(response.stdout)) }),
};

export const groupKind = defineStep({
  name: "group",
  description: "Manages a local group. It supports shadow-utils and BusyBox.",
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
    reach: reachAccount,
    claims: ({ settings }) => [
      ...claimAccount("group", {
        ...settings,
        number: settings.gid,
        listed: settings.members,
        isComplete: true,
      }),
      ...(settings.members === null || isDesiredAbsent(settings)
        ? []
        : [claimParts([`group:${settings.name}`], "name")]),
      ...requireAccounts(settings, "members", "user"),
    ],
  },
  read: {
    query: groupFacts,
    followUp: groupFollowUp,
    exists: ({ settings, facts }) => facts.group !== undefined || isDesiredAbsent(settings),
    values: readValues,
    onFailure: refuseUnreadableAccount("group"),
  },
  plan: {
    modify: ({ diff }) => planHostAssignedValues(diff, ["gid"]),
    check: checkGroupPlan,
    sideEffects: ({ planned, facts }) => ({ text: describeSideEffects(planned, facts) }),
  },
  apply: ({ desired, facts }) => applyGroup(desired, facts),
  delete({ prior, facts, ownership }) {
    if (isDesiredAbsent(prior)) return [];
    if (prior.on_remove === "delete") return applyGroup(asAbsent(prior), facts);
    const { leaving } = planRevocation({ prior, facts, ownership });
    const members = subtractStrings(facts.group?.members ?? [], leaving);
    return leaving.length === 0 ? [] : applyGroup({ ...prior, gid: null, members }, facts);
  },
  removal: {
    asSettings: ({ prior }) =>
      prior.on_remove === "delete" ? { state: "absent" as const } : { members: null },
    revokes: ({ prior }) => (prior.members ?? []).length > 0,
    forecast: true,
    describe: (removal) => describeLeaving(planRevocation(removal).leaving),
    leavesAccess: (removal) =>
      planRevocation(removal).staying.map(
        (user) => `The user ${user} stays in the group, ${explainKeptMembership(removal.facts.access!)}.`,
      ),
  },
  import: nameImport,
  execution: {
    batch: {
      group: ({ config }) => (isDesiredAbsent(config) ? undefined : "groups"),
      predict: predictAccountFacts,
    },
  },
});

function readValues({
  settings,
  facts: { group },
}: ReadRequest<GroupSettings, GroupFacts>): PartialValues<GroupSettings> {
  if (group === undefined) return {};
  if (isDesiredAbsent(settings)) return { state: "present" };
  const differs = settings.members !== null && !isSameSet(settings.members, group.members);
  return { gid: group.gid, members: differs ? group.members : undefined };
}

const getChangedGid = ({ gid }: Planned<GroupSettings>, group: Group | undefined): number | undefined =>
  gid === group?.gid ? undefined : definiteValue(gid);

function diffMembers(planned: Planned<GroupSettings>, group: Group | undefined) {
  const currentMembers = group?.members ?? [];
  const desiredMembers = isDesiredAbsent(planned) ? [] : (definiteValue(planned.members) ?? currentMembers);
  return {
    joining: subtractStrings(desiredMembers, currentMembers),
    leaving: subtractStrings(currentMembers, desiredMembers),
  };
}

function checkGidIsFree(
  planned: Planned<GroupSettings>,
  { database, group }: GroupFacts,
  context?: PlanContext,
): Diagnostic | undefined {
  const gid = isDesiredAbsent(planned) ? undefined : getChangedGid(planned, group);
  const holder = gid === undefined ? undefined : findGroupById(database, gid);
  if (holder && isDeletedByRun(holder.name, context)) return undefined;
  return (
    holder &&
    dependingOn(
      allAccounts,
      errorAt(
        "gid",
        "gid-in-use",
        "GID is already in use",
        `The group ${holder.name} already has the GID ${gid} on the host. Choose a different GID, or change the GID of ${holder.name} in an earlier step.`,
      ),
    )
  );
}

function checkNotPrimary(
  planned: Planned<GroupSettings>,
  { database, group }: GroupFacts,
): Diagnostic | undefined {
  const [user] = group && isDesiredAbsent(planned) ? findUsersByPrimaryGroup(database, group.gid) : [];
  return (
    user &&
    dependingOn(
      allAccounts,
      errorAt(
        "name",
        "group-in-use",
        "Group is in use",
        `The group ${planned.name} cannot be deleted, because it is the primary group of ${user.name}. Delete that user or change its primary group first.`,
      ),
    )
  );
}

function checkGroupPlan({ planned, facts, context }: CheckRequest<GroupSettings, GroupFacts>): Problems {
  const user = context?.login?.user;
  const leaves = user !== undefined && diffMembers(planned, facts.group).leaving.includes(user);
  // When the group is being destroyed, do not check whether it is a user's primary group. That user is usually
  // destroyed first, so the check would report a false positive.
  const primary =
    planned.on_remove === "delete" || context?.hasOtherChanges ? undefined : checkNotPrimary(planned, facts);
  const conflict = checkGidIsFree(planned, facts, context) ?? checkOverrides(planned.name, facts.references);
  return [
    ...(conflict ? [markPersistent(conflict)] : []),
    ...(primary ? [primary] : []),
    ...(leaves
      ? [
          lockoutWarning(
            "members",
            `Conn3x logs in as ${user}, and this step removes that user from the group ${planned.name}. The user will lose any sudo or SSH access that is granted through the group.`,
          ),
        ]
      : []),
  ];
}

interface GroupRemoval {
  readonly prior: Stored<GroupSettings>;
  readonly facts: GroupFacts;
  readonly ownership: Ownership;
}

/** Returns the listed members that leave a kept group, and those that should but cannot. Other steps keep theirs. */
function planRevocation({ prior, facts: { database, group, access }, ownership }: GroupRemoval) {
  if (access === undefined || ownership.keepsAccess) return { leaving: [], staying: [] };
  const listed = subtractStrings(prior.members ?? [], listPartNames(ownership.kept, "member"));
  const members = listed.filter((user) => group?.members.includes(user));
  const leaving = members.filter((user) => selectRevocable(user, [prior.name], database, access).length > 0);
  return { leaving, staying: subtractStrings(members, leaving) };
}

const describeLeaving = (users: readonly string[]): readonly string[] =>
  users.length === 0 ? [] : [`removes ${users.join(", ")} from the group`];

function describeSideEffects(
  planned: Planned<GroupSettings>,
  { group, references }: GroupFacts,
): readonly string[] {
  if (group === undefined || isDesiredAbsent(planned)) return describeReferences(planned.name, references);
  const { leaving } = diffMembers(planned, group);
  return [
    ...describeLeaving(leaving),
    ...(getChangedGid(planned, group) === undefined
      ? []
      : [`leaves existing files with the old GID ${group.gid}`]),
  ];
}

function applyGroup(desired: Desired<GroupSettings>, facts: GroupFacts): readonly Operation[] {
  const { name } = desired;
  const problem =
    checkGidIsFree(desired, facts) ??
    checkNotPrimary(desired, facts) ??
    checkOverrides(name, facts.references);
  if (problem !== undefined) return [asRefusal(problem)];
  const { database, group } = facts;
  const tools = selectAccountTools(database);
  const { joining, leaving } = diffMembers(desired, group);
  const renewals = [...joining, ...leaving].map((user) => renewAccountLogins(user));
  if (isDesiredAbsent(desired))
    return group
      ? [...buildAccountOperations(tools, `delete the group ${name}`, [tools.deleteGroup(name)]), ...renewals]
      : [];
  const gid = getChangedGid(desired, group);
  const isRenumbered = group !== undefined && gid !== undefined;
  const changes = buildAccountOperations(tools, `${group ? "change" : "create"} the group ${name}`, [
    ...(group ? [] : [tools.addGroup(name, gid, desired.system === true)]),
    ...(isRenumbered ? [tools.changeGroupId(group, gid, database)] : []),
    ...joining.map((user) => tools.setMember(name, user, true)),
    ...leaving.map((user) => tools.setMember(name, user, false)),
  ]);
  return isRenumbered ? [...changes, renewAccountLogins()] : [...changes, ...renewals];
}
