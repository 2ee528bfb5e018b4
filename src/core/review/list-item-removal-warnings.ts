import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatEndpoint, getHostIdentity } from "../../host/login/index.ts";
import { getPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import type { Value } from "../../values/value.ts";
import { memberNames } from "../members/track-list-items.ts";
import type { PlannedObjectChange } from "../objects/object-removal.ts";

/**
 * Returns a function to call for each change in a plan, in any order. It warns if one instance removes a list entry,
 * such as an authorized key, that an unchanged instance declares. The warning is attached to the instance that is
 * planned second.
 */
export function createMemberCheck(): (change: PlannedObjectChange) => readonly Diagnostic[] {
  const [kept, dropped] = [new Set<string>(), new Set<string>()];
  return ({ type, decision, before, after }) => {
    const declared = membersOnHost(type, after);
    if (decision.action === "none") return recordAndFindConflicts(declared, kept, dropped);
    // Collect the entries, such as authorized keys, that the resource had before this change. If its new entries are
    // unknown at plan time, treat all the old ones as removed.
    const former = decision.keeps === undefined ? membersOnHost(type, before) : [];
    return recordAndFindConflicts(
      former.filter((member) => !declared.includes(member)),
      dropped,
      kept,
    );
  };
}

function membersOnHost(type: string, object: Value): readonly string[] {
  const host = formatEndpoint(getHostIdentity(getPath(object, at("ssh"))) ?? "the provider's host");
  return memberNames(type, object).map((name) => `${type} "${name}" on ${host}`);
}

function recordAndFindConflicts(
  members: readonly string[],
  own: Set<string>,
  opposite: ReadonlySet<string>,
): Diagnostic[] {
  for (const member of members) own.add(member);
  return members
    .filter((member) => opposite.has(member))
    .map((member) =>
      warningDiagnostic(
        "declared-entry-may-be-deleted",
        "Entry that is still declared may be deleted",
        `One resource instance no longer declares ${member}, but another instance still does. If this plan is applied, the entry may be missing until the next apply. To keep the entry, run "conn3x apply -engine=tofu" (or -engine=terraform) instead, and do not use a saved plan.`,
      ),
    );
}
