/** @module Warns about circuits whose order only the embedded engine enforces (rule X13). */

import { type Diagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { formatNameList } from "../../../diagnostics/name-list.ts";
import { groupBy } from "../../../values/group-by.ts";
import { suggestDependency } from "../circuit-order.ts";
import type { LoadedConfiguration } from "../load-configuration.ts";
import { listCircuitSequences } from "./circuit-sequences.ts";

/** Returns a warning for each block that does not depend on the circuit that precedes it on one of its hosts. */
export function checkUnorderedCircuits(loaded: LoadedConfiguration): readonly Diagnostic[] {
  const { ranks, dependencies } = loaded.circuitOrder;
  const missing = listCircuitSequences(loaded)
    .map((names) => names.filter((name) => loaded.circuits.get(name)!.circuit.sequence.length > 0))
    .flatMap((names) =>
      names.slice(1).flatMap((name, i) => {
        const previous = names[i]!;
        const isOrdered = ranks.get(name) === ranks.get(previous) || dependencies.get(name)!.has(previous);
        return (isOrdered ? undefined : suggestDependency(loaded, name, previous)) ?? [];
      }),
    );
  return [...groupBy(missing, ({ range }) => range)].map(([range, entries]) => {
    const references = [...new Set(entries.map(({ reference }) => reference))];
    return warningDiagnostic(
      "unordered-circuits",
      "Circuits on the same host have no order",
      `The embedded engine runs ${entries[0]!.block} after ${formatNameList(references)} on the hosts that they share, but OpenTofu and Terraform run them at the same time. Add depends_on = [${references.join(", ")}] to ${entries[0]!.block}.`,
      { range },
    );
  });
}
