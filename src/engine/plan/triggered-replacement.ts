/**
 * @module Evaluates `replace_triggered_by`. A trigger fires if the plan updates or replaces the referenced instance
 * and, for a reference to an attribute, that attribute changes.
 */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { evaluate } from "../../lang/eval/evaluate.ts";
import type { Scope } from "../../lang/eval/scope.ts";
import type { Reason } from "../../revision/plan-decision.ts";
import { type InstanceKey, inModule, instanceAddress } from "../../values/address.ts";
import type { BigFloat } from "../../values/big-float.ts";
import { unmark } from "../../values/marks.ts";
import { getPath } from "../../values/nested-values.ts";
import { compareText } from "../../values/set-order.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import type { LoadedResource } from "../evaluate/load-configuration.ts";
import type { InstanceBindings } from "../evaluate/names/instance-bindings.ts";
import type { ReplaceTrigger } from "../evaluate/resources/replace-triggers.ts";
import { listFleetInstances } from "./foreign-instances.ts";
import type { PlannedInstance } from "./planned-instance.ts";
import type { PlannerWorkingState } from "./planning-state.ts";

/**
 * Returns the reason for replacing an instance if a resource in its `replace_triggered_by` list changes, and undefined
 * otherwise.
 * @param self the values of `each` and `count` for the instance
 */
export function evaluateReplaceTriggers(
  { lifecycle, module }: Pick<LoadedResource, "lifecycle" | "module">,
  self: InstanceBindings,
  planning: Pick<PlannerWorkingState, "planned" | "scopes" | "shard" | "expansions">,
  report: DiagnosticCallback,
): Reason | undefined {
  const found = lifecycle.replaceTriggeredBy.flatMap((trigger) => {
    const named = evaluateTriggerKey(trigger, planning.scopes.scope(self, undefined, module), report);
    const resource = inModule(module.address, trigger.resource);
    if (named === undefined) return [];
    const isOnThisShard = planning.expansions.get(resource)?.owned?.keys.has(named.key) ?? true;
    const instances = listFleetInstances(planning, resource, !isOnThisShard);
    return findTriggeringInstances(trigger, instanceAddress(resource, named.key), instances, report);
  });
  if (found.length === 0) return undefined;
  const isReplaced = found.some(({ decision }) => decision.action === "replace");
  return {
    kind: isReplaced ? "dependency_replaced" : "dependency_updated",
    dependencies: [...new Set(found.map(({ subject }) => subject.address))].sort(compareText),
  };
}

/**
 * Returns the instances that a `replace_triggered_by` entry refers to and whose planned changes force the replacement.
 */
function findTriggeringInstances(
  { path, expression, key: written }: ReplaceTrigger,
  address: string,
  instances: readonly PlannedInstance[],
  report: DiagnosticCallback,
): readonly PlannedInstance[] {
  const isOne = written !== undefined || path.length > 0;
  const referenced = isOne ? instances.filter(({ subject }) => subject.address === address) : instances;
  if (isOne && referenced.length === 0) {
    report(unknownInstanceError(address, expression));
    return [];
  }
  return referenced.filter(({ decision: { action }, existing, planned }) => {
    if (action !== "update" && action !== "replace") return false;
    if (path.length === 0) return true;
    const [before, after] = [getPath(existing!.object, path), getPath(planned, path)];
    return before === undefined || after === undefined ? before !== after : !valuesEqual(before, after);
  });
}

/**
 * Evaluates the instance key in a `replace_triggered_by` reference, such as `each.key` in `a.b[each.key]`. Reports an
 * error and returns undefined if the key is invalid or unknown.
 */
function evaluateTriggerKey(
  { key, expression }: ReplaceTrigger,
  scope: Scope,
  report: DiagnosticCallback,
): { readonly key: InstanceKey } | undefined {
  if (key === undefined) return { key };
  const { value, diagnostics } = evaluate(key, scope);
  for (const diagnostic of diagnostics) report(diagnostic);
  if (hasErrors(diagnostics)) return undefined;
  const { data } = unmark(value);
  const known = typeof data === "string" ? data : (data as BigFloat | null)?.toNumber?.();
  if (known !== undefined) return { key: known };
  report(invalidKeyError(expression));
  return undefined;
}

const unknownInstanceError = (address: string, range: ReplaceTrigger["expression"]): Diagnostic =>
  errorDiagnostic(
    "unknown-instance-key",
    "Unknown instance in replace_triggered_by",
    `replace_triggered_by refers to ${address}, which is not in this plan. If the resource has multiple instances, select one by its key.`,
    { range },
  );

const invalidKeyError = (range: ReplaceTrigger["expression"]): Diagnostic =>
  errorDiagnostic(
    "instance-key-not-yet-known",
    "Invalid instance key in replace_triggered_by",
    "The key in replace_triggered_by must be a string or a number that is known during planning.",
    { range },
  );
