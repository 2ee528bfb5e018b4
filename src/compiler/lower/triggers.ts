/**
 * @module Builds the `triggers` and `when` arguments of a handler. `triggers` holds the `revision` attribute of each
 * notifying step on the same host, so the handler runs when one of those steps changes (rule C7). `when` skips the
 * handler on hosts where all of those steps are skipped.
 */
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { combineWithCallerCondition } from "../calls/module-interface-names.ts";
import { buildCallChanges } from "../calls/notify-triggers.ts";
import type { CircuitDeclaration, HandlerDeclaration, StepOrModuleCall } from "../declare/declaration.ts";
import { buildStepTriggers, type TriggerExpressions } from "./step-instances.ts";
import { buildAt } from "./syntax-builder.ts";

/**
 * Builds one element of a handler's `triggers` list, such as `conn3x_file.web__config[each.key].revision`. The handler
 * runs when this value changes. The element is a map for a step with `for_each`, and a list for a module.
 * @returns undefined if the step's resource type is invalid
 */
export function buildTriggerEntry(
  circuit: CircuitDeclaration,
  step: StepOrModuleCall,
  handler: HandlerDeclaration,
): Expression | undefined {
  return buildTriggers(circuit, step, handler)?.revisions;
}

/**
 * Builds a handler's `when` condition, which is true if any notifying step applies to the host or previously applied to
 * it.
 *
 * A step whose `when` has become false still notifies, because removing its file or package is a change. However, the
 * condition is false if the module that contains the handler is disabled, since the service that the handler would
 * restart may have been removed too.
 *
 * @returns undefined if the condition is always true because a notifying step runs unconditionally on every host
 */
export function buildHandlerCondition(
  circuit: CircuitDeclaration,
  steps: readonly StepOrModuleCall[],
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
  step: StepOrModuleCall,
  handler: HandlerDeclaration,
): Expression | undefined {
  const triggers = buildTriggers(circuit, step, handler);
  return step.when === undefined ? (triggers?.present ?? triggers?.applied) : triggers?.applied;
}

/**
 * Checks whether a step runs exactly once on every host, which means that it does not use `when`, `for_each` or
 * `run_once`.
 */
const runsOnEveryHost = (step: StepOrModuleCall): boolean =>
  !("call" in step) && step.when === undefined && step.forEach === undefined && !step.runOnce;

function buildTriggers(
  circuit: CircuitDeclaration,
  step: StepOrModuleCall,
  handler: HandlerDeclaration,
): TriggerExpressions | undefined {
  const build = buildAt(findNotificationRange(step, handler));
  return "call" in step
    ? { ...buildCallChanges(build.path("each", "key"), step, circuit, build), present: undefined }
    : buildStepTriggers(step, { circuit }, build);
}

const findNotificationRange = (step: StepOrModuleCall, handler: HandlerDeclaration) =>
  step.notify.find((one) => one.handler === handler.name)?.range ?? step.nameRange;
