/** @module Evaluates the hosts of all circuits once, for all shards and phases of a run. */
import { hostsLocalName } from "../../../compiler/index.ts";
import { isWhollyKnown } from "../../../values/nested-values.ts";
import type { ModuleInstance } from "../modules/module-instance.ts";
import type { CachedExpressionValue, EvaluationContext } from "../names/evaluation-context.ts";
import { createScopeFactory } from "../names/scope-factory.ts";
import { unknownResources } from "../resources/resource-values.ts";

/**
 * Returns the local values that hold the hosts, and the named values that they use. It omits every value that could
 * change later in the run. After any diagnostic the result is empty, so that each phase still reports its own.
 */
export function precomputeHosts(
  modules: readonly ModuleInstance[],
  evalContext: EvaluationContext,
): ReadonlyMap<string, CachedExpressionValue> {
  const fixed = new Map<string, CachedExpressionValue>();
  let hasDiagnostics = false;
  const scopes = createScopeFactory({ ...evalContext, fixed }, unknownResources, () => {
    hasDiagnostics = true;
  });
  for (const module of modules)
    for (const { name } of module.configuration.circuits)
      scopes.scope({}, undefined, module).resolve!("local", [{ attribute: hostsLocalName(name) }]);
  return new Map(hasDiagnostics ? [] : [...fixed].filter(([, { value }]) => isWhollyKnown(value)));
}
