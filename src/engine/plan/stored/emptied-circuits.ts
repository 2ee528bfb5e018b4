/** @module Warns about a circuit that loses all hosts, because a wrong group name selects no host. */

import { removesObject } from "../../../core/index.ts";
import { type Diagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { getInventory } from "../../evaluate/hosts/inventory.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import type { Plan, PlannedChange } from "../../plan.ts";

/** Returns a warning for each circuit that loses all hosts, unless it has `hosts = {}`. The plan may come from any engine. */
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
  return [...new Set(removals.map(({ circuit }) => circuit))].flatMap((name = "") => {
    const hosts = loaded.circuits.get(name)?.circuit.hosts;
    if (hosts === undefined || hosts.kind === "object" || !isEmpty(name)) return [];
    return warningDiagnostic(
      "circuit-emptied",
      `Circuit "${name}" no longer has any hosts`,
      "This plan deletes the circuit's objects from its previous hosts. If you did not intend that, correct the hosts argument or the inventory, such as the name of a group.",
      { range: hosts },
    );
  });
}

const losesHost = ({ decision }: PlannedChange): boolean => decision.reasons[0]?.kind === "host_removed";
