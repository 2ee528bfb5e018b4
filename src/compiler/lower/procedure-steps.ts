/** @module Adapts a circuit to a procedure run, which has no prior state. */
import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { type CircuitDeclaration, followsHandlers, type StepDeclaration } from "../declare/declaration.ts";
import { getMemberAddress } from "./dependencies.ts";
import { findWatchedMembers } from "./watched-revisions.ts";

/**
 * Prepares a procedure, or a circuit that a procedure calls, for compilation. In an apply, a `before` action runs when
 * its instance is deleted. A procedure deletes nothing, so its maintenance actions become steps that the engine runs in
 * their phase. The blocks nest as in a circuit: the first block's `after` actions run last.
 */
export function adaptToProcedure(
  circuit: CircuitDeclaration,
  report: DiagnosticCallback,
): CircuitDeclaration {
  const ordinary = circuit.steps.filter((step) => !followsHandlers(step));
  const blocks = circuit.maintenance.map((block) => {
    const watched = findWatchedMembers(block, { ...circuit, steps: ordinary }, report);
    const watch = watched && [...watched].flatMap((member) => getMemberAddress(circuit, member));
    const toSteps = (phase: "before" | "after"): readonly StepDeclaration[] =>
      block[phase].map((action) => ({ ...action, procedure: { phase, maintenance: block.name, watch } }));
    return { before: toSteps("before"), after: toSteps("after") };
  });
  const steps = [
    ...blocks.flatMap(({ before }) => before),
    ...ordinary,
    ...blocks.toReversed().flatMap(({ after }) => after),
    ...circuit.steps.filter(followsHandlers),
  ];
  return { ...circuit, steps, maintenance: [], isInProcedure: true };
}
