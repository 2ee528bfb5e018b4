/** @module Evaluates expressions before planning, when the attributes of all resources are unknown. */
import { unknownResources } from "../resources/resource-values.ts";
import type { EvaluationContext } from "./evaluation-context.ts";
import { createScopeFactory, type ScopeFactory } from "./scope-factory.ts";

const latest = new WeakMap<EvaluationContext, { readonly opened: number; readonly scopes: ScopeFactory }>();

/**
 * Returns the scopes for evaluation before planning. They ignore errors in named values, which the plan reports later.
 *
 * All callers share one cache, so that a large map of hosts is evaluated only once. The cache is replaced when another
 * ephemeral resource has been opened, because it may hold values that were unknown before.
 */
export function getEarlyScopes(evalContext: EvaluationContext): ScopeFactory {
  const opened = evalContext.ephemeralValues.size;
  const known = latest.get(evalContext);
  if (known?.opened === opened) return known.scopes;
  const scopes = createScopeFactory({ ...evalContext, fixed: new Map() }, unknownResources, () => undefined);
  latest.set(evalContext, { opened, scopes });
  return scopes;
}
