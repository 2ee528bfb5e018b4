/** @module Detects the hosts that a `-target` option of OpenTofu or Terraform excludes from their first apply. */
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { whenVariable } from "../calls/module-interface-names.ts";
import type { CircuitNameScope } from "../lower/scope.ts";
import { buildInstancesOnHost } from "../lower/step-instances.ts";
import type { SyntaxNodeBuilder } from "../lower/syntax-builder.ts";
import { findHostDependencies } from "./host-dependencies.ts";
import { buildCanEvaluate } from "./host-map.ts";

/**
 * Builds a condition that is false only if the facts or steps that the expressions need do not exist for the current
 * host. An error in an expression never makes it false, so it is safe for filtering the hosts of a `for_each`.
 *
 * @param expressions the expressions as the user wrote them
 * @returns undefined if the expressions can be evaluated for every host
 */
export function buildRunCondition(
  expressions: readonly Expression[],
  scope: CircuitNameScope,
  build: SyntaxNodeBuilder,
): Expression | undefined {
  const { circuit, facts } = scope;
  const { isPerHost, usesFacts, steps } = findHostDependencies(build.tuple(expressions), circuit);
  const host = scope.hostName(build);
  const entries = [
    ...(usesFacts && !("summary" in facts) ? [build.index(facts(build), host)] : []),
    ...[...steps]
      .flatMap((name) => scope.steps.get(name) ?? [])
      .filter(({ forEach, runOnce }) => forEach === undefined && !runOnce)
      .sort((a, b) => a.block.start - b.block.start)
      .map((step) => buildInstancesOnHost(step, scope, build)),
    // The caller omits a host from this map if the arguments cannot be evaluated for it.
    ...(isPerHost && circuit.hostValues ? [build.index(build.path("var", whenVariable), host)] : []),
  ];
  return entries.length === 0 ? undefined : buildCanEvaluate(entries, build);
}
