/**
 * @module What a handler watches (C7): the revisions of the steps that notify it on the same host,
 * and whether any of them is there.
 */
import type { Expression } from "../../lang/hcl/tree.ts";
import { buildCallChanges } from "../calls/changes.ts";
import { combineWithCallerCondition } from "../calls/interface.ts";
import type { CircuitDeclaration, HandlerDeclaration, StepOrCall } from "../declare/declaration.ts";
import { buildAt } from "./build.ts";
import { buildStepTriggers, type TriggerExpressions } from "./step-instances.ts";

/**
 * `conn3x_file.web__config[each.key].revision`; for a step with keys of its own a map of its instances' revisions by
 * instance key; for a module a list of those of its steps.
 *
 * @returns undefined when the step has no usable kind
 */
export function buildTriggerEntry(
  circuit: CircuitDeclaration,
  step: StepOrCall,
  handler: HandlerDeclaration,
): Expression | undefined {
  return buildTriggers(circuit, step, handler)?.revisions;
}

/**
 * Whether any of the steps is, or has been, in effect on the host `each.key`: otherwise nothing notifies the handler
 * there. One whose `when` has turned false counts, since what it had made was removed by then. Not so when
 * that of its whole module has: as when the module is taken out, what the handler acts on may be gone with the rest.
 *
 * @returns undefined when that is certain: one of them is on every host, without a `when`
 */
export function buildHandlerCondition(
  circuit: CircuitDeclaration,
  steps: readonly StepOrCall[],
  handler: HandlerDeclaration,
): Expression | undefined {
  const build = buildAt(handler.nameRange);
  if (steps.length === 0) return build.keyword(false);
  const conditions = steps.some(runsOnEveryHost)
    ? []
    : steps.flatMap((step) => buildAppliesCondition(circuit, step, handler) ?? []);
  const own = conditions.length > 1 ? build.call("anytrue", build.tuple(conditions)) : conditions[0];
  return circuit.isCalled ? combineWithCallerCondition(own, build.path("each", "key"), build) : own;
}

function buildAppliesCondition(
  circuit: CircuitDeclaration,
  step: StepOrCall,
  handler: HandlerDeclaration,
): Expression | undefined {
  const triggers = buildTriggers(circuit, step, handler);
  return step.when === undefined ? (triggers?.present ?? triggers?.applied) : triggers?.applied;
}

/** Whether it is in effect on every host of its circuit. */
const runsOnEveryHost = (step: StepOrCall): boolean =>
  !("call" in step) && step.when === undefined && step.forEach === undefined && !step.runOnce;

function buildTriggers(
  circuit: CircuitDeclaration,
  step: StepOrCall,
  handler: HandlerDeclaration,
): TriggerExpressions | undefined {
  const build = buildAt(findNotificationRange(step, handler));
  return "call" in step
    ? { ...buildCallChanges(build.path("each", "key"), step, circuit, build), present: undefined }
    : buildStepTriggers(step, { circuit }, build);
}

const findNotificationRange = (step: StepOrCall, handler: HandlerDeclaration) =>
  step.notify.find((one) => one.handler === handler.name)?.range ?? step.nameRange;
