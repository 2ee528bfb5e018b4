/**
 * @module Evaluates the preconditions and postconditions of resource instances. A condition that is unknown during
 * planning is evaluated again during apply, where a failure stops all dependent work.
 */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { Value } from "../../../values/value.ts";
import type { LoadedResource } from "../../evaluate/load-configuration.ts";
import type { InstanceBindings } from "../../evaluate/names/instance-bindings.ts";
import type { ScopeFactory } from "../../evaluate/names/scope-factory.ts";
import type { CheckResult } from "../../state/check-results.ts";
import {
  type ConditionDiagnosticTitles,
  findUnmetConditions,
  toCheckResult,
  type UnmetCondition,
} from "./conditions.ts";

const conditionTitles = (blockType: string): ConditionDiagnosticTitles => ({
  failed: { code: "condition-failed", summary: `Resource ${blockType} failed` },
  unclear: { code: "invalid-condition-result", summary: `Invalid ${blockType} result` },
  later: { code: "condition-deferred", summary: `Resource ${blockType} deferred until apply` },
});

const preconditionTitles = conditionTitles("precondition");
const postconditionTitles = conditionTitles("postcondition");

/** Returns an error for each precondition of an instance that fails. */
export const failedPreconditions = (
  loaded: LoadedResource,
  self: InstanceBindings,
  scopes: ScopeFactory,
): readonly Diagnostic[] => conditionErrors(unmetPreconditions(loaded, self, scopes));

/**
 * Evaluates an instance's postconditions and returns an error for each failure.
 * @param object the value of `self`, which may contain sensitive or unknown values
 */
export const failedPostconditions = (
  loaded: LoadedResource,
  self: InstanceBindings,
  object: Value,
  scopes: ScopeFactory,
): readonly Diagnostic[] => conditionErrors(unmetPostconditions(loaded, self, object, scopes));

/**
 * Evaluates all conditions of an instance and returns the check result to store in the state, or undefined if the
 * resource has no conditions.
 */
export function conditionResult(
  loaded: LoadedResource,
  self: InstanceBindings,
  { address, object }: { readonly address: string; readonly object: Value },
  scopes: ScopeFactory,
): (CheckResult & { readonly diagnostics: readonly Diagnostic[] }) | undefined {
  const found = [
    ...unmetPreconditions(loaded, self, scopes),
    ...unmetPostconditions(loaded, self, object, scopes),
  ];
  const result = plannedCheckResult(loaded, address, found);
  return result && { ...result, diagnostics: conditionErrors(found) };
}

/**
 * Builds the check result that a plan records for an instance, or returns undefined if the resource has no conditions.
 */
export const plannedCheckResult = (
  { lifecycle: { preconditions, postconditions } }: LoadedResource,
  address: string,
  found: readonly UnmetCondition[],
): CheckResult | undefined =>
  preconditions.length + postconditions.length === 0 ? undefined : toCheckResult("resource", address, found);

export const unmetPreconditions = (
  { lifecycle, module }: LoadedResource,
  self: InstanceBindings,
  scopes: ScopeFactory,
): readonly UnmetCondition[] =>
  lifecycle.preconditions.length === 0
    ? []
    : findUnmetConditions(lifecycle.preconditions, scopes.scope(self, [], module), preconditionTitles);

export const unmetPostconditions = (
  { lifecycle, module }: LoadedResource,
  self: InstanceBindings,
  object: Value,
  scopes: ScopeFactory,
): readonly UnmetCondition[] =>
  lifecycle.postconditions.length === 0
    ? []
    : findUnmetConditions(
        lifecycle.postconditions,
        scopes.scope({ ...self, object }, [], module),
        postconditionTitles,
      );

/** Returns the errors of the conditions that have definitely failed, omitting those whose result is still unknown. */
export const conditionErrors = (found: readonly UnmetCondition[]): readonly Diagnostic[] =>
  found.flatMap(({ status, diagnostic }) => (status === "unknown" ? [] : [diagnostic]));
