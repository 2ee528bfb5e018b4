/** @module Detects `depends_on` cycles between `circuit` blocks. */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import type { CircuitDeclaration } from "../declare/declaration.ts";
import { getReferencePath } from "../declare/reference-list.ts";

/**
 * Reports each `depends_on` reference that creates a cycle between `circuit` blocks, and returns the blocks with those
 * references removed.
 */
export function removeCircuitCycles(
  circuits: ReadonlyMap<string, CircuitDeclaration>,
  report: DiagnosticCallback,
): ReadonlyMap<string, CircuitDeclaration> {
  const closing = new Set<Expression>();
  const done = new Set<string>();
  const visit = (circuit: CircuitDeclaration, trail: readonly string[]): void => {
    const path = [...trail, circuit.name];
    for (const item of collectDependsOn(circuit)) {
      const [root, name] = getReferencePath(item)!;
      const other = root === "circuit" && name !== undefined ? circuits.get(name) : undefined;
      if (other === undefined) continue;
      const at = path.indexOf(other.name);
      if (at !== -1) {
        closing.add(item);
        reportCycle([...path.slice(at), other.name], item, report);
      } else if (!done.has(other.name)) visit(other, path);
    }
    done.add(circuit.name);
  };
  for (const circuit of circuits.values()) if (!done.has(circuit.name)) visit(circuit, []);
  const withoutClosing = (items: readonly Expression[]) => items.filter((item) => !closing.has(item));
  return new Map(
    [...circuits].map(([name, circuit]) => [
      name,
      {
        ...circuit,
        dependsOn: withoutClosing(circuit.dependsOn),
        steps: circuit.steps.map((step) => ({ ...step, dependsOn: withoutClosing(step.dependsOn) })),
        calls: circuit.calls.map((call) => ({ ...call, dependsOn: withoutClosing(call.dependsOn) })),
      },
    ]),
  );
}

/** Returns all `depends_on` entries in a `circuit` block, including its nested steps and module calls. */
export const collectDependsOn = (circuit: CircuitDeclaration): readonly Expression[] => [
  ...circuit.dependsOn,
  ...[...circuit.steps, ...circuit.calls].flatMap(({ dependsOn }) => dependsOn),
];

function reportCycle(names: readonly string[], range: Expression, report: DiagnosticCallback): void {
  const detail =
    names.length === 2
      ? `Circuit "${names[0]}" cannot depend on itself. Remove the reference from depends_on.`
      : `These circuits depend on each other: ${names.join(" → ")}. Remove one of the dependencies.`;
  report(errorDiagnostic("dependency-cycle", "Dependency cycle between circuits", detail, { range }));
}
