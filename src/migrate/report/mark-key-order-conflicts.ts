import { list } from "../expression/expr.ts";
import type { Run } from "../frame.ts";
import { listMemberValues } from "../output/print-directory.ts";
import { keyOrderVariable } from "../output/print-expr.ts";
import type { Unit } from "../output/unit.ts";
import { identifyKeys } from "./find-reordered-variables.ts";

/**
 * Adds a difference to the tasks that pass dictionaries to Jinja, if a sorted dictionary of their circuit has the same
 * keys as an unsorted one. Jinja finds the order of a dictionary by its keys, so it cannot distinguish the two.
 */
export function markKeyOrderConflicts({ inventory, outcomes }: Run, units: readonly Unit[]): void {
  const ofHosts = new Set(
    [...(inventory?.hosts.values() ?? [])].flatMap(({ vars }) =>
      ((vars[keyOrderVariable] ?? []) as readonly string[][]).map((keys) => list(keys).source),
    ),
  );
  for (const unit of units) {
    const unsorted = new Set(
      [...unit.keyOrders, ...ofHosts].filter((order) => !unit.sortedKeys.has(order)).map(identifyKeys),
    );
    const conflicts = [...unit.sortedKeys].filter((order) => unsorted.has(identifyKeys(order)));
    if (conflicts.length === 0) continue;
    for (const member of unit.members) {
      if (!listMemberValues(member).some((value) => unit.mentions(value, /\blocal\.key_order\b/))) continue;
      // The call of a role has no outcome of its own.
      outcomes.record(member.task, member.task.source.name, "translated");
      outcomes.differ(member.task, "shared-key-order", `The keys are ${conflicts.join(" and ")}.`);
    }
  }
}
