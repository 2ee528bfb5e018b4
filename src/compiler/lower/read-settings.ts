/** @module Builds the settings that connect reads, such as `stat`, with the steps that use their results. */

import { type Attribute, type Expression, findAttribute } from "../../lang/hcl/syntax-tree.ts";
import { isLiveRead } from "../../resources/framework/kind.ts";
import { memoize } from "../../values/memoize.ts";
import { combineWithCallerCondition } from "../calls/module-interface-names.ts";
import type { CircuitDeclaration, StepDeclaration } from "../declare/declaration.ts";
import { findHostDependencies } from "../per-host/host-dependencies.ts";
import { collectBodyExpressions } from "./expressions.ts";
import type { CircuitNameScope } from "./scope.ts";
import { buildAt } from "./syntax-builder.ts";

/** Returns `known_in_plan` for a read that a `for_each` needs, and `live_when` for a step whose `when` uses a read. */
export function buildReadSetting(
  step: StepDeclaration,
  scope: CircuitNameScope,
  circuit: CircuitDeclaration,
): Attribute | undefined {
  const build = buildAt(step.nameRange);
  if (!isLiveRead(step.kind)) {
    if (step.when === undefined || listUsedReads(step.when.expression, circuit).length === 0)
      return undefined;
    if (findAttribute(step.settings!.body, "live_when")) return undefined;
    // The condition of a module call is not live, so a disabled module removes its objects.
    const isLive = circuit.isCalled
      ? combineWithCallerCondition(build.keyword(true), scope.hostName(build), build)
      : build.keyword(true);
    return build.attribute("live_when", isLive);
  }
  return findInstanceDecidingReads(circuit).has(step) && !findAttribute(step.settings!.body, "known_in_plan")
    ? build.attribute("known_in_plan", build.keyword(true))
    : undefined;
}

function listUsedReads(expression: Expression, circuit: CircuitDeclaration): readonly StepDeclaration[] {
  const { steps } = findHostDependencies(expression, circuit);
  return steps.size === 0
    ? []
    : circuit.steps.filter(({ name, kind }) => steps.has(name) && isLiveRead(kind));
}

/** Returns the reads that a `for_each` uses, and the reads that their settings and conditions use in turn. */
const findInstanceDecidingReads = memoize((circuit: CircuitDeclaration): ReadonlySet<StepDeclaration> => {
  const reads = new Set(
    circuit.steps.flatMap(({ forEach }) => (forEach ? listUsedReads(forEach, circuit) : [])),
  );
  for (const { block } of reads)
    for (const expression of collectBodyExpressions(block.body))
      for (const read of listUsedReads(expression, circuit)) reads.add(read);
  return reads;
});
