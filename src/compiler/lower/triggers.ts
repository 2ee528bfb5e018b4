/**
 * @module Builds the `triggers` and `when` arguments of a handler. `triggers` holds the `revision` attribute of each
 * notifying step on the same host, so the handler runs when one of those steps changes (rule C7). `when` skips the
 * handler on hosts where all of those steps are skipped.
 */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import type { Attribute, Expression } from "../../lang/hcl/syntax-tree.ts";
import { buildCallerChanges } from "../calls/exposed-handlers.ts";
import { combineWithCallerCondition } from "../calls/module-interface-names.ts";
import { buildCallChanges } from "../calls/notify-triggers.ts";
import type { CircuitDeclaration, HandlerDeclaration, StepOrModuleCall } from "../declare/declaration.ts";
import { resolveExpression } from "./resolve-references.ts";
import type { CircuitNameScope } from "./scope.ts";
import { buildStepTriggers, type TriggerExpressions } from "./step-instances.ts";
import { buildAt } from "./syntax-builder.ts";
import { forTargetInstance } from "./target-instances.ts";

/** The generated arguments that decide whether a handler runs. */
export interface HandlerTriggers {
  /** The elements of `triggers`. */
  readonly entries: readonly Expression[];
  /** A list of further elements, if the caller of the module can notify the handler. */
  readonly callerEntries?: Expression | undefined;
  /** The condition that a notifying step applies to the host. Undefined if it is always true. */
  readonly condition: Expression | undefined;
  /** The condition that the module which contains the handler is disabled. Undefined outside a module. */
  readonly isModuleDisabled?: Expression | undefined;
}

/** Builds the triggers of a handler that has one instance for each host. */
export function buildHandlerTriggers(
  circuit: CircuitDeclaration,
  steps: readonly StepOrModuleCall[],
  handler: HandlerDeclaration,
): HandlerTriggers {
  const isExposed = handler.isExposed && circuit.isCalled;
  const build = buildAt(handler.nameRange);
  const caller = isExposed ? buildCallerChanges(circuit, handler, build) : undefined;
  const entries = steps.flatMap((step) => buildTriggerEntry(circuit, step, handler) ?? []);
  const condition = buildHandlerCondition(circuit, steps, handler, caller?.applied);
  const isEnabled = combineWithCallerCondition(undefined, build.path("each", "key"), build);
  const adapt = handler.targets ? forTargetInstance : (expression: Expression) => expression;
  return {
    entries: entries.map(adapt),
    callerEntries: caller?.entries,
    condition: condition && adapt(condition),
    isModuleDisabled: circuit.isCalled ? adapt(build.equal(isEnabled, build.keyword(false))) : undefined,
  };
}

/**
 * Builds a handler's `when` and `suppressed` arguments.
 *
 * @param notified the generated condition from {@link HandlerTriggers}, which is combined with the user's `when`
 */
export function buildConditionArguments(
  { when, kind, nameRange }: HandlerDeclaration,
  notified: Expression | undefined,
  scope: CircuitNameScope,
  report: DiagnosticCallback,
): readonly Attribute[] {
  const build = buildAt(when ?? nameRange);
  if (when === undefined) return notified === undefined ? [] : [build.attribute("when", notified)];
  const own = resolveExpression(when, scope, report);
  // As in a step, a null condition is the same as none. The result of an operator is never null.
  const isOperation = own.kind === "binary" || own.kind === "unary";
  const compare = (operator: "==" | "!=") =>
    build.binary(build.call("tobool", own), operator, build.keyword(false));
  const [isEnabled, isSuppressed] = isOperation ? [own, build.not(own)] : [compare("!="), compare("==")];
  return [
    build.attribute(
      "when",
      notified ? build.conditional(isEnabled, notified, build.keyword(false)) : isEnabled,
    ),
    ...("suppressed" in kind!.schema.attributes ? [build.attribute("suppressed", isSuppressed)] : []),
  ];
}

/**
 * Builds one element of a handler's `triggers` list, such as `conn3x_file.web__config[each.key].revision`. The handler
 * runs when this value changes. The element is a map for a step with `for_each`, and a list for a module.
 * @returns undefined if the step's resource type is invalid
 */
function buildTriggerEntry(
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
 * condition is false if the module that contains the handler is disabled, which leaves it at most a final run (rule C22).
 *
 * @param callerApplied the same condition for the steps of the module's caller, if the handler is exposed
 * @returns undefined if the condition is always true because a notifying step runs unconditionally on every host
 */
function buildHandlerCondition(
  circuit: CircuitDeclaration,
  steps: readonly StepOrModuleCall[],
  handler: HandlerDeclaration,
  callerApplied: Expression | undefined,
): Expression | undefined {
  const build = buildAt(handler.nameRange);
  if (steps.length === 0 && callerApplied === undefined) return build.keyword(false);
  const conditions = steps.some(runsOnEveryHost)
    ? []
    : [...steps.map((step) => buildAppliesCondition(circuit, step, handler)), callerApplied].filter(
        (one) => one !== undefined,
      );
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
