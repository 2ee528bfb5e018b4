/** @module Checks the removals that a change of the inventory causes, because a wrong group name selects no host. */

import { removesObject } from "../../../core/index.ts";
import { type Diagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { checkGroupsExist } from "../../../host/inventory/check-groups-exist.ts";
import { evaluate } from "../../../lang/eval/evaluate.ts";
import { isSkipped } from "../../../revision/skipped-instances.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import { isPlainObject, type Plain, toPlain } from "../../../values/plain-data.ts";
import { getInventory } from "../../evaluate/hosts/inventory.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import { getEarlyScopes } from "../../evaluate/names/early-scopes.ts";
import type { Plan, PlannedChange } from "../../plan.ts";

/**
 * Returns an error for each group that is missing from a static inventory, if its circuit removes objects from a host
 * that it has lost, or of a step whose `when` has become false. Otherwise, it warns about a circuit that loses all hosts,
 * unless it has `hosts = {}` or selects a group that is declared and empty. The plan may come from any engine.
 */
export function checkEmptiedCircuits(
  { mode, changes, isPartial }: Plan,
  loaded: LoadedConfiguration,
): readonly Diagnostic[] {
  if (mode !== "normal") return [];
  const isEmpty = (name: string): boolean => {
    const listed = getInventory(loaded).circuits.get(name);
    if (listed !== undefined) return listed.size === 0;
    // If `hosts` depends on a resource, only a complete plan shows that no host is left.
    const own = changes.filter(({ circuit }) => circuit === name);
    return !isPartial && own.every(({ decision }) => decision.action === "delete") && own.some(losesHost);
  };
  const removals = changes.filter((change) => removesObject(change) === "yes" && !change.decision.keeps);
  return [...Map.groupBy(removals, ({ circuit }) => circuit)].flatMap(([name = "", own]) => {
    const block = loaded.circuits.get(name);
    if (block === undefined) return [];
    const { hosts, groupUsage } = block.circuit;
    const scope = getEarlyScopes(loaded.evalContext).scope({}, undefined, block.module);
    const usage = groupUsage ? toPlain(unmarkDeep(evaluate(groupUsage, scope).value).value) : null;
    const steps = own.filter(({ role }) => role !== "handler");
    const errors = [
      ...(steps.some(losesHost) ? checkGroupsExist(name, usage, "hosts") : []),
      ...(steps.some(({ after }) => isSkipped(after)) ? checkGroupsExist(name, usage, "when") : []),
    ];
    if (errors.length > 0) return errors.map((error): Diagnostic => ({ ...error, range: hosts }));
    if (hosts.kind === "object" || selectsEmptyGroup(usage) || !isEmpty(name)) return [];
    return warningDiagnostic(
      "circuit-emptied",
      `Circuit "${name}" no longer has any hosts`,
      "This plan deletes the circuit's objects from its previous hosts. If you did not intend that, correct the hosts argument or the inventory, such as the name of a group.",
      { range: hosts },
    );
  });
}

const losesHost = ({ decision }: PlannedChange): boolean => decision.reasons[0]?.kind === "host_removed";

function selectsEmptyGroup(usage: Plain): boolean {
  const { hosts, empty } = isPlainObject(usage) ? usage : {};
  return Array.isArray(hosts) && Array.isArray(empty) && hosts.some((group) => empty.includes(group));
}
