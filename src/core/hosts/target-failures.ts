/** @module Attributes a failed connection to the target of `run_on`, instead of the host for which the step runs. */
import { appendDetail, type Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Value } from "../../values/value.ts";
import { isDelegated } from "../host-lifecycle/removal-evidence.ts";
import { isConnectionFailure } from "./host-diagnostics.ts";

const skipAdvice =
  'To go on without a target that is down, list several in run_on and set on_unreachable = "skip" next to it. One of them must be reachable.';

/**
 * Returns a response whose connection failures name the target, if the object has `run_on`.
 *
 * @param isDeletion whether the object is being deleted. A target that has left the list is never skipped.
 */
export function withTargetFailures<R extends { readonly diagnostics: readonly Diagnostic[] }>(
  response: R,
  object: Value,
  isDeletion = false,
): R {
  if (!response.diagnostics.some(isConnectionFailure) || !isDelegated(object)) return response;
  return { ...response, diagnostics: response.diagnostics.map((one) => blameTarget(one, isDeletion)) };
}

function blameTarget(diagnostic: Diagnostic, isDeletion: boolean): Diagnostic {
  if (!isConnectionFailure(diagnostic)) return diagnostic;
  const named = { ...diagnostic, summary: `${diagnostic.summary} (run_on target)` };
  const isDown = diagnostic.code === "host-unreachable" && diagnostic.severity === "error";
  return isDown && !isDeletion ? appendDetail(named, skipAdvice) : named;
}
