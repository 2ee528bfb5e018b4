/**
 * @module `conn3x_group`: a local group.
 *
 * Faults of its peers that it avoids: members cannot be stated as a whole, so one added by hand goes unseen; a gid that is taken,
 * or the deletion of a primary group, fails only in the middle of a run; a new gid orphans files without a word; on BusyBox a gid
 * cannot be changed.
 *
 * Reported in ansible/ansible#29808, #85565.
 */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { tidy } from "../../../host/shell/script.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { lockoutWarning } from "../../framework/accounts/connection.ts";
import {
  askDatabase,
  type Database,
  type Group,
  groupWithId,
  parseDatabase,
  usersWithGroup,
} from "../../framework/accounts/database.ts";
import { asAbsent, needsNamed, wantsAbsent } from "../../framework/accounts/settings.ts";
import type { PlanContext, SideEffects, StepKind } from "../../framework/kind.ts";
import { importName, nameId } from "../../framework/name-id.ts";
import { asRefusal, cannotRead, lasting, obstacle } from "../../framework/obstacles.ts";
import type { Operation } from "../../framework/operation.ts";
import { areKnown, stringsOf } from "../../framework/plain-settings.ts";
import type { Found } from "../../framework/reading.ts";
import { askSections, parseSections } from "../../framework/sections.ts";
import { sameSet, without } from "../../framework/string-sets.ts";
import { toolsFor } from "../shared/accounts/choose-tools.ts";
import { planPicked } from "../shared/accounts/plan-presence.ts";
import { accountOperations, accountsLock } from "../shared/accounts/tools.ts";
import { groupSchema } from "./schema.ts";

export interface GroupFacts {
  readonly database: Database;
  readonly group: Group | undefined;
}

export const groupKind: StepKind<GroupFacts> = {
  role: "step",
  name: "group",
  type: "conn3x_group",
  example: `step "operators" {
  group {
    name = "operators"
    gid  = 2000
  }
}`,
  schema: groupSchema,
  id: nameId,
  imported: importName,
  plan: planPicked("gid"),
  facts: {
    // Old systems have passwords' hashes in passwd and group.
    hidesAnswer: true,
    subject: nameId.of,
    ask: (names) => tidy(askSections(askDatabase([], names))),
    parse(stdout, names) {
      const database = parseDatabase(parseSections(stdout));
      return names.map((name) => ({
        state: "present",
        facts: { database, group: database.groups.get(name) },
      }));
    },
  },
  isOurs: ({ group }, object) => group !== undefined || wantsAbsent(object),
  observe: observeGroup,
  needs: (object) => needsNamed(object, "members", "user"),
  provides: (object) => (wantsAbsent(object) ? [] : [nameId.of(object)]),
  planCheck: checkGroupPlan,
  besides: besidesGroup,
  gone: asAbsent,
  keepsUnlessAsked: true,
  asFound: ["state"],
  exclusive: accountsLock,
  operate: operateGroup,
  remove: (prior, found) => (wantsAbsent(prior) ? [] : operateGroup(asAbsent(prior), found)),
};

function observeGroup({ group }: GroupFacts, object: PlainObject): PlainObject {
  if (group === undefined) return object;
  if (wantsAbsent(object)) return { ...object, state: "present" };
  const differs = object.members !== null && !sameSet(stringsOf(object.members), group.members);
  return { ...object, gid: group.gid, ...(differs && { members: [...group.members] }) };
}

const newGid = ({ gid }: PlainObject, group: Group | undefined): number | undefined =>
  typeof gid === "number" && gid !== group?.gid ? gid : undefined;

function memberChanges(want: PlainObject, group: Group | undefined) {
  const now = group?.members ?? [];
  const isSet = want.members !== null && areKnown(want, ["members"]);
  const wanted = wantsAbsent(want) ? [] : isSet ? stringsOf(want.members) : now;
  return { joining: without(wanted, now), leaving: without(now, wanted) };
}

function gidTaken(want: PlainObject, { database, group }: GroupFacts): Diagnostic | undefined {
  const gid = wantsAbsent(want) ? undefined : newGid(want, group);
  const holder = gid === undefined ? undefined : groupWithId(database, gid);
  return (
    holder &&
    obstacle(
      "gid",
      "gid-in-use",
      "The gid is taken",
      `On the host the group ${holder.name} has the gid ${gid}. Choose another.`,
    )
  );
}

function stillPrimary(want: PlainObject, { database, group }: GroupFacts): Diagnostic | undefined {
  const [user] = group && wantsAbsent(want) ? usersWithGroup(database, group.gid) : [];
  return (
    user &&
    obstacle(
      "name",
      "group-in-use",
      "The group is in use",
      `${want.name} is the primary group of ${user.name}. Delete that user or give it another group first.`,
    )
  );
}

function checkGroupPlan(
  object: PlainObject,
  found: Found<GroupFacts>,
  around?: PlanContext,
): readonly Diagnostic[] {
  if (found.state !== "present") return [];
  const user = around?.login?.user;
  const leaves = user !== undefined && memberChanges(object, found.facts.group).leaving.includes(user);
  // When the step itself is removed, the step of its user is usually removed before it.
  const primary =
    object.on_remove === "delete" || around?.others ? undefined : stillPrimary(object, found.facts);
  const taken = gidTaken(object, found.facts);
  return [
    ...(taken ? [lasting(taken)] : []),
    ...(primary ? [primary] : []),
    ...(leaves
      ? [
          lockoutWarning(
            "members",
            `This run logs in as ${user}, who leaves the group ${object.name}. What sudo or sshd allow that group no longer applies to the user.`,
          ),
        ]
      : []),
  ];
}

function besidesGroup({ group }: GroupFacts, object: PlainObject): SideEffects | undefined {
  if (group === undefined || wantsAbsent(object)) return undefined;
  const { leaving } = memberChanges(object, group);
  const text = [
    ...(leaving.length === 0 ? [] : [`takes ${leaving.join(", ")} out of the group`]),
    ...(newGid(object, group) === undefined ? [] : [`files keep the old gid ${group.gid}`]),
  ];
  return text.length === 0 ? undefined : { text, removes: [] };
}

function operateGroup(want: PlainObject, found: Found<GroupFacts>): readonly Operation[] {
  const name = nameId.of(want);
  if (found.state !== "present") return [cannotRead(`The group ${name}`, found)];
  const problem = gidTaken(want, found.facts) ?? stillPrimary(want, found.facts);
  if (problem !== undefined) return [asRefusal(problem)];
  const { database, group } = found.facts;
  const tools = toolsFor(database);
  const { joining, leaving } = memberChanges(want, group);
  const renewals = [...joining, ...leaving].map((user): Operation => ({ do: "renew_logins", user }));
  if (wantsAbsent(want))
    return group
      ? [...accountOperations(tools, `delete the group ${name}`, [tools.deleteGroup(name)]), ...renewals]
      : [];
  const gid = newGid(want, group);
  const isRenumbered = group !== undefined && gid !== undefined;
  const changes = accountOperations(tools, `${group ? "change" : "create"} the group ${name}`, [
    ...(group ? [] : [tools.addGroup(name, gid, want.system === true, database)]),
    ...(isRenumbered ? [tools.changeGroupId(group, gid, database)] : []),
    ...joining.map((user) => tools.setMember(name, user, true)),
    ...leaving.map((user) => tools.setMember(name, user, false)),
  ]);
  return isRenumbered ? [...changes, { do: "renew_logins" }] : [...changes, ...renewals];
}
