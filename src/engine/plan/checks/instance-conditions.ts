/**
 * @module Evaluates the preconditions and postconditions of resource instances. A condition that is unknown during
 * planning is evaluated again during apply, where a failure stops all dependent work.
 */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { Value } from "../../../values/value.ts";
import type { LoadedResource } from "../../evaluate/load.ts";
import type { Self } from "../../evaluate/names/self.ts";
import type { World } from "../../evaluate/names/world.ts";
import type { CheckResult } from "../../state/check-results.ts";
import { type ConditionWords, resultOf, type Unmet, unmet } from "./conditions.ts";

const wordsFor = (what: string): ConditionWords => ({
  failed: { code: "condition-failed", summary: `Resource ${what} failed` },
  unclear: { code: "invalid-condition-result", summary: `Invalid ${what} result` },
  later: { code: "condition-deferred", summary: `Resource ${what} deferred until apply` },
});

const preconditionWords = wordsFor("precondition");
const postconditionWords = wordsFor("postcondition");

/** Returns an error for each precondition of an instance that fails. */
export const failedPreconditions = (
  loaded: LoadedResource,
  self: Self,
  world: World,
): readonly Diagnostic[] => problemsIn(unmetPreconditions(loaded, self, world));

/**
 * Returns an error for each postcondition that fails for the current or planned object of an instance.
 *
 * @param object the marked object, which may contain unknown values
 */
export const failedPostconditions = (
  loaded: LoadedResource,
  self: Self,
  object: Value,
  world: World,
): readonly Diagnostic[] => problemsIn(unmetPostconditions(loaded, self, object, world));

/**
 * Evaluates all conditions of an instance and returns the check result to store in the state, or undefined if the
 * resource has no conditions.
 */
export function conditionResult(
  loaded: LoadedResource,
  self: Self,
  { address, object }: { readonly address: string; readonly object: Value },
  world: World,
): (CheckResult & { readonly diagnostics: readonly Diagnostic[] }) | undefined {
  const found = [
    ...unmetPreconditions(loaded, self, world),
    ...unmetPostconditions(loaded, self, object, world),
  ];
  const result = plannedResult(loaded, address, found);
  return result && { ...result, diagnostics: problemsIn(found) };
}

/**
 * Builds the check result that a plan records for an instance, or returns undefined if the resource has no conditions.
 */
export const plannedResult = (
  { lifecycle: { preconditions, postconditions } }: LoadedResource,
  address: string,
  found: readonly Unmet[],
): CheckResult | undefined =>
  preconditions.length + postconditions.length === 0 ? undefined : resultOf("resource", address, found);

export const unmetPreconditions = (
  { lifecycle, module }: LoadedResource,
  self: Self,
  world: World,
): readonly Unmet[] =>
  lifecycle.preconditions.length === 0
    ? []
    : unmet(lifecycle.preconditions, world.scope(self, [], module), preconditionWords);

export const unmetPostconditions = (
  { lifecycle, module }: LoadedResource,
  self: Self,
  object: Value,
  world: World,
): readonly Unmet[] =>
  lifecycle.postconditions.length === 0
    ? []
    : unmet(lifecycle.postconditions, world.scope({ ...self, object }, [], module), postconditionWords);

/** Returns the errors of the conditions that have definitely failed, omitting those whose result is still unknown. */
export const problemsIn = (found: readonly Unmet[]): readonly Diagnostic[] =>
  found.flatMap(({ status, diagnostic }) => (status === "unknown" ? [] : [diagnostic]));
