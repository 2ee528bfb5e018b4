/**
 * @module Optimizes references to a step's instances on the current host. The compiler emits them as `for` expressions
 * that filter the instances of all hosts, which takes quadratic time overall. It also attaches an equivalent direct
 * lookup (the `meaning` property), which the embedded engine evaluates instead.
 */
import {
  instancesOnHostRoot,
  rewriteBody,
  rewriteExpression,
  runOnceInstancesRoot,
} from "../../../compiler/index.ts";
import type { ReferenceResolution } from "../../../lang/eval/scope.ts";
import type { Expression, HclBody } from "../../../lang/hcl/syntax-tree.ts";
import { inModule } from "../../../values/address.ts";
import type { PathStep } from "../../../values/path.ts";
import type { ModuleInstance } from "../modules/module-instance.ts";
import type { ResourceAccess, ResourceValues } from "../resources/resource-values.ts";

/**
 * Returns a copy of the body in which each compiler-generated expression is replaced by its equivalent direct lookup.
 */
export const withDirectLookups = (body: HclBody): HclBody => rewriteBody(body, toDirectLookups);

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
 * Checks whether a reference starts with one of the internal names that the compiler uses to look up a step's instances
 * by host.
 */
export const isDirectLookupRoot = (root: string): boolean =>
  root === instancesOnHostRoot || root === runOnceInstancesRoot;

/**
 * Looks up a step's instances on one host, and records the dependency in `accesses`.
 *
 * @param steps the parts of the reference: the resource address, then the host name if it is known
 */
export function resolveDirectLookup(
  resources: ResourceValues,
  root: string,
  steps: readonly PathStep[],
  module: ModuleInstance,
  accesses: ResourceAccess[] | undefined,
): ReferenceResolution {
  const [local, host] = steps.map((step) => ("key" in step ? step.key : undefined));
  const address = inModule(module.address, local!);
  if (root === runOnceInstancesRoot) {
    accesses?.push({ resource: address, of: "all", key: undefined });
    return { value: resources.byOwnKey(address), consumed: 1 };
  }
  accesses?.push({ resource: address, of: "all", key: undefined, ...(host === undefined ? {} : { host }) });
  return { value: resources.onHost(address, host), consumed: 2 };
}
