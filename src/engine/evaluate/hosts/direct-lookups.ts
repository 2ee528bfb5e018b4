/**
 * @module Resolves references to the instances of a step on one host. For external engines, the compiler emits such a
 * reference as a `for` expression over the instances on all hosts. Evaluating that for every host would take quadratic
 * time, so the embedded engine uses the equivalent direct lookup that the compiler attaches as the expression's
 * `meaning`.
 */
import {
  instancesOnHostRoot,
  rewriteBody,
  rewriteExpression,
  runOnceInstancesRoot,
} from "../../../compiler/index.ts";
import type { Resolution } from "../../../lang/eval/scope.ts";
import type { Body, Expression } from "../../../lang/hcl/tree.ts";
import { inModule } from "../../../values/address.ts";
import type { PathStep } from "../../../values/path.ts";
import type { ModuleInstance } from "../modules/module-instance.ts";
import type { ResourceAccess, ResourceValues } from "../resources/resource-values.ts";

/**
 * Returns a copy of the body in which each compiler-generated expression is replaced by its equivalent direct lookup.
 */
export const withDirectLookups = (body: Body): Body => rewriteBody(body, toDirectLookups);

/** Caches rewritten expressions, because module inputs and outputs are evaluated once per instance or host. */
const rewrittenExpressions = new WeakMap<Expression, Expression>();

/** Returns the expression with each compiler-generated part replaced by its equivalent direct lookup. */
export function toDirectLookups(expression: Expression): Expression {
  const found =
    rewrittenExpressions.get(expression) ??
    rewriteExpression(expression, (inner) =>
      inner.kind === "meant" ? toDirectLookups(inner.meaning) : undefined,
    );
  rewrittenExpressions.set(expression, found);
  return found;
}

/**
 * Checks whether a root name is one of the internal names used by direct lookups. Such a name is followed by a resource
 * address.
 */
export const isDirectLookupRoot = (root: string): boolean =>
  root === instancesOnHostRoot || root === runOnceInstancesRoot;

/**
 * Resolves a direct lookup of a step's instances, and records the access in `accesses`.
 *
 * @param steps the resource address, followed by the host name if it is known
 */
export function resolveDirectLookup(
  resources: ResourceValues,
  root: string,
  steps: readonly PathStep[],
  module: ModuleInstance,
  accesses: ResourceAccess[] | undefined,
): Resolution {
  const [local, host] = steps.map((step) => ("key" in step ? step.key : undefined));
  const address = inModule(module.address, local!);
  if (root === runOnceInstancesRoot) {
    accesses?.push({ resource: address, of: "all", key: undefined });
    return { value: resources.byOwnKey(address), consumed: 1 };
  }
  accesses?.push({ resource: address, of: "all", key: undefined, ...(host === undefined ? {} : { host }) });
  return { value: resources.onHost(address, host), consumed: 2 };
}
