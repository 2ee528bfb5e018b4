/**
 * @module Speeds up references from one step to another step on the same host. For OpenTofu, such a reference compiles
 * to a `for` expression that scans the instances on all hosts, which is quadratic overall. The embedded engine
 * evaluates an equivalent lookup by host name instead, which the compiler stores in the `meaning` property.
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
import type { RecordedResourceReference, ResourceValueReader } from "../resources/resource-values.ts";

/**
 * Returns a copy of a block body in which references to other steps look up their instances by host name. This is
 * faster than the generated `for` expressions, which scan all hosts.
 */
export const withDirectLookups = (body: HclBody): HclBody => rewriteBody(body, toDirectLookups);

/** Caches rewritten expressions, because module inputs and outputs are evaluated once per instance or host. */
const rewrittenExpressions = new WeakMap<Expression, Expression>();

/**
 * Replaces the generated `for` expressions that scan a step's instances on all hosts with faster lookups by host name.
 */
export function toDirectLookups(expression: Expression): Expression {
  return rewrittenExpressions.getOrInsertComputed(expression, () =>
    rewriteExpression(expression, (inner) =>
      inner.kind === "meant" ? toDirectLookups(inner.meaning) : undefined,
    ),
  );
}

/**
 * Checks whether a reference starts with one of the internal names that the compiler uses to look up a step's instances
 * by host.
 */
export const isDirectLookupRoot = (root: string): boolean =>
  root === instancesOnHostRoot || root === runOnceInstancesRoot;

/**
 * Looks up a step's resource instances on one host, and records the dependency in `accesses`.
 *
 * @param steps the segments of the reference: the resource address, followed by the host name if it is known
 */
export function resolveDirectLookup(
  resources: ResourceValueReader,
  root: string,
  steps: readonly PathStep[],
  module: ModuleInstance,
  accesses: RecordedResourceReference[] | undefined,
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
