/** @module Determines the order in which the steps, modules and handlers in a `circuit` block run (rules C6, C8). */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import {
  type CircuitDeclaration,
  followsHandlers,
  type HandlerDeclaration,
  listStepsAndCalls,
  type ModuleCallDeclaration,
  type StepDeclaration,
  type StepOrModuleCall,
} from "../declare/declaration.ts";
import { getReferencePath } from "../declare/reference-list.ts";

export type ExecutionOrderEntry =
  | { readonly role: "step"; readonly member: StepDeclaration }
  | { readonly role: "module"; readonly member: ModuleCallDeclaration }
  | { readonly role: "handler"; readonly member: HandlerDeclaration };

/**
 * Returns the steps, module calls and handlers of a circuit in execution order.
 *
 * Steps and modules run in source order. Handlers run at the end, also in source order. However, if a step or module
 * lists a handler in `depends_on`, the handler runs immediately before the first such step or module.
 */
export function orderMembers(circuit: CircuitDeclaration): readonly ExecutionOrderEntry[] {
  const { handlers } = circuit;
  const steps = listStepsAndCalls(circuit).filter((step) => !followsHandlers(step));
  const waiting = findFirstDependents(steps);
  const byDependent = Map.groupBy(handlers, ({ name }) => waiting.get(name));
  const handlersBefore = (step: StepOrModuleCall | undefined): ExecutionOrderEntry[] =>
    (byDependent.get(step) ?? []).map((member) => ({ role: "handler", member }));
  return [
    ...steps.flatMap((step): ExecutionOrderEntry[] => [
      ...handlersBefore(step),
      "call" in step ? { role: "module", member: step } : { role: "step", member: step },
    ]),
    ...handlersBefore(undefined),
    ...circuit.steps.filter(followsHandlers).map((member): ExecutionOrderEntry => ({ role: "step", member })),
  ];
}

/** Maps each handler name to the first step or module that depends on the handler. */
function findFirstDependents(steps: readonly StepOrModuleCall[]): ReadonlyMap<string, StepOrModuleCall> {
  const waiting = new Map<string, StepOrModuleCall>();
  for (const step of steps) {
    for (const item of step.dependsOn) {
      const [root, name] = getReferencePath(item)!;
      if (root === "handler" && name !== undefined && !waiting.has(name)) waiting.set(name, step);
    }
  }
  return waiting;
}

/** Reports notifications that would be lost because the handler runs before the notifying step. */
export function checkLateNotifications(circuit: CircuitDeclaration, report: DiagnosticCallback): void {
  const steps = listStepsAndCalls(circuit);
  for (const [name, waiting] of findFirstDependents(steps)) {
    if (!circuit.handlers.some((handler) => handler.name === name)) continue;
    for (const step of steps.slice(steps.indexOf(waiting))) {
      const range = step.notify.find(({ handler, isForwarded }) => handler === name && !isForwarded)?.range;
      if (range === undefined) continue;
      report(
        step === waiting
          ? errorDiagnostic(
              "dependency-cycle",
              `Dependency cycle between "${step.name}" and handler "${name}"`,
              "A handler runs after the steps that notify it and before the steps that list it in depends_on, so a step cannot both notify a handler and depend on it. Remove one of the two references, or notify a second handler instead.",
              { range },
            )
          : errorDiagnostic(
              "handler-notified-too-late",
              `Handler "${name}" is notified after it has run`,
              `The handler runs only once, and must run before "${waiting.name}" because "${waiting.name}" depends on it. Move "${step.name}" before "${waiting.name}", or notify a second handler instead.`,
              { range },
            ),
      );
    }
  }
}
