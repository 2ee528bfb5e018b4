/**
 * @module Evaluates and caches local values, module variables and module outputs. Each is evaluated once for the plan
 * and once for the apply, or only once if it does not depend on any resource. A partly unknown value is re-evaluated as
 * more instances become known, because a rolling update applies a resource to one batch of hosts at a time.
 */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { evaluate } from "../../../lang/eval/evaluate.ts";
import type { Scope } from "../../../lang/eval/scope.ts";
import type { Expression } from "../../../lang/hcl/syntax-tree.ts";
import { isWhollyKnown } from "../../../values/nested-values.ts";
import type { Value } from "../../../values/value.ts";
import type { ModuleInstance } from "../modules/module-instance.ts";
import type { RecordedResourceReference, ResourceValueReader } from "../resources/resource-values.ts";
import type { CachedExpressionValue, EvaluationContext } from "./evaluation-context.ts";
import type { InstanceBindings } from "./instance-bindings.ts";

/** Evaluates locals, module variables and module outputs, and caches them for one phase (plan or apply). */
export interface NamedValueResolver {
  readonly evalContext: EvaluationContext;
  scope(self: InstanceBindings, accesses?: RecordedResourceReference[], module?: ModuleInstance): Scope;
  report(diagnostic: Diagnostic): void;
  /**
   * Returns a local value, variable or output from the cache, computing it first if necessary.
   *
   * @param accesses receives the resources that the value depends on, even on a cache hit
   * @param find computes the value. It is passed an array for recording resource reads, and the cache that will store
   *   the result.
   * @param key the key in the cache, if `find` computes only a part of the named value
   */
  named(
    name: string,
    accesses: RecordedResourceReference[] | undefined,
    find: (accesses: RecordedResourceReference[], cache: Map<string, CachedExpressionValue>) => Value,
    key?: string,
  ): Value;
  /** Checks whether a local, variable or output is already cached. */
  isFound(name: string): boolean;
}

/** Creates a resolver for locals, module variables and module outputs. Its cache lasts for one plan or one apply. */
export function createValueResolver(
  { evalContext, ...rest }: Pick<NamedValueResolver, "evalContext" | "scope" | "report">,
  resources: ResourceValueReader,
): NamedValueResolver {
  const sumVersions = (accesses: readonly RecordedResourceReference[]): number =>
    accesses.reduce((sum, { resource }) => sum + resources.version(resource), 0);
  const phaseCache = new Map<string, CachedExpressionValue>();
  return {
    ...rest,
    evalContext,
    named(name, accesses, find, key = name) {
      const cache = evalContext.isFixed(name) ? evalContext.fixed : phaseCache;
      if (evalContext.precomputed?.has(key)) cache.set(key, evalContext.precomputed.get(key)!);
      let found = cache.get(key);
      if (
        found === undefined ||
        (found.version !== undefined && found.version !== sumVersions(found.accesses))
      ) {
        const own: RecordedResourceReference[] = [];
        const value = find(own, cache);
        found = { value, accesses: uniqueAccesses(own) };
        if (own.length > 0 && !isWhollyKnown(value))
          found = { ...found, version: sumVersions(found.accesses) };
        cache.set(key, found);
      }
      for (const access of found.accesses) accesses?.push(access);
      return found.value;
    },
    isFound: (name) => phaseCache.has(name) || evalContext.fixed.has(name),
  };
}

/** Evaluates an expression in the scope of a module and reports its diagnostics. */
export function evaluateInModule(
  { scope, report }: NamedValueResolver,
  expression: Expression,
  module: ModuleInstance,
  self: InstanceBindings,
  accesses: RecordedResourceReference[],
): Value {
  const { value, diagnostics } = evaluate(expression, scope(self, accesses, module));
  for (const diagnostic of diagnostics) report(diagnostic);
  return value;
}

/**
 * Deduplicates the list of resource reads. Otherwise it could grow exponentially along a chain of locals that each use
 * the previous one twice.
 */
function uniqueAccesses(
  accesses: readonly RecordedResourceReference[],
): readonly RecordedResourceReference[] {
  if (accesses.length < 2) return accesses;
  const byText = new Map(accesses.map((access) => [JSON.stringify(access), access]));
  return byText.size === accesses.length ? accesses : [...byText.values()];
}
