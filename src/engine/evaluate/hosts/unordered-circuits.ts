/** @module Refuses circuits whose order only the embedded engine would enforce (rule X13). */

import { needsOrder } from "../../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { formatNameList } from "../../../diagnostics/name-list.ts";
import { suggestDependency } from "../circuit-order.ts";
import type { LoadedConfiguration } from "../load-configuration.ts";
import { listCircuitSequences } from "./circuit-sequences.ts";

/** Returns an error for each block that does not depend on the circuit that precedes it on one of its hosts. */
export function checkUnorderedCircuits(loaded: LoadedConfiguration): readonly Diagnostic[] {
  const { ranks, dependencies } = loaded.circuitOrder;
  const missing = listCircuitSequences(loaded)
    .map((names) => names.filter((name) => needsOrder(loaded.circuits.get(name)!.circuit)))
    .flatMap((names) =>
      names.slice(1).flatMap((name, i) => {
        const previous = names[i]!;
        if (ranks.get(name) === ranks.get(previous) || dependencies.get(name)!.has(previous)) return [];
        const { range } = loaded.circuits.get(name)!.circuit;
        const suggestion = suggestDependency(loaded, name, previous);
        return { block: `circuit "${name}"`, range, reference: previous, ...suggestion, suggestion };
      }),
    );
  return [...Map.groupBy(missing, ({ range }) => range)].map(([range, entries]) => {
    const { block, suggestion } = entries[0]!;
    const references = [...new Set(entries.map(({ reference }) => reference))];
    const advice = suggestion
      ? `Add depends_on = [${references.join(", ")}] to ${block}.`
      : "A module cannot depend on this circuit, so declare both circuits in the same module and add depends_on.";
    return errorDiagnostic(
      "unordered-circuits",
      "Circuits on the same host have no order",
      `The embedded engine runs ${block} after ${formatNameList(references)} on the hosts that they share, but OpenTofu and Terraform would run them at the same time. ${advice} If the order does not matter, set concurrent = true in either circuit.`,
      { range },
    );
  });
}
