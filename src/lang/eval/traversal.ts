/**
 * @module Evaluates traversals, which are names followed by attribute and index accesses, such as
 * `var.network[0].name`.
 */

import { didYouMean } from "../../diagnostics/suggestions.ts";
import { BigFloat } from "../../values/big-float.ts";
import type { PathStep } from "../../values/path.ts";
import type { Value } from "../../values/value.ts";
import type { AttributeAccess, Expression, IndexAccess, VariableExpression } from "../hcl/syntax-tree.ts";
import { getAttribute, getElement } from "./attribute-and-index-access.ts";
import { type Evaluator, reportFailure } from "./evaluator.ts";
import { evaluateOperand } from "./unevaluated-operands.ts";

type AttributeOrIndexAccess = AttributeAccess | IndexAccess;

/** One attribute or index access in a reference, such as `.network` or `[0]` in `var.network[0]`. */
interface TraversalAccessStep {
  readonly access: AttributeOrIndexAccess;
  /** The evaluated key of an index access, or undefined for an attribute access. */
  readonly key: Value | undefined;
}

export function evaluateTraversal(
  expression: VariableExpression | AttributeOrIndexAccess,
  evaluator: Evaluator,
): Value {
  const accesses: AttributeOrIndexAccess[] = [];
  let base: Expression = expression;
  while (base.kind === "attributeAccess" || base.kind === "index") {
    accesses.unshift(base);
    base = base.kind === "index" ? base.collection : base.object;
  }
  const steps = accesses.map((access): TraversalAccessStep => {
    return { access, key: access.kind === "index" ? evaluateOperand(access.key, evaluator) : undefined };
  });
  const start =
    base.kind === "variable"
      ? resolve(base, steps, evaluator)
      : { value: evaluator.evaluate(base), consumed: 0 };
  if (start === undefined) return reportUnknownVariable(base as VariableExpression, evaluator);
  return steps.slice(start.consumed).reduce((value, { access, key }) => {
    if (access.kind === "attributeAccess")
      return getAttribute(value, access.name, access.nameRange, evaluator);
    return getElement(value, key!, access.key, evaluator);
  }, start.value);
}

function resolve(
  variable: VariableExpression,
  steps: readonly TraversalAccessStep[],
  evaluator: Evaluator,
): { readonly value: Value; readonly consumed: number } | undefined {
  const { scope } = evaluator;
  const resolution = scope.resolve?.(variable.name, staticSteps(steps));
  if (resolution === undefined) {
    const value = scope.lookup(variable.name);
    return value === undefined ? undefined : { value, consumed: 0 };
  }
  if ("value" in resolution) return resolution;
  const last = steps.at(-1)?.access ?? variable;
  const value = reportFailure(
    evaluator,
    { ...variable, end: last.end },
    resolution.code,
    resolution.summary,
    resolution.detail,
  );
  return { value, consumed: steps.length };
}

/**
 * Converts the attribute and index accesses of a reference to a path. It stops at the first key that is unknown,
 * sensitive or ephemeral, because a path can hold only plain values.
 */
function staticSteps(steps: readonly TraversalAccessStep[]): readonly PathStep[] {
  const found: PathStep[] = [];
  for (const { access, key } of steps) {
    const step = access.kind === "attributeAccess" ? { attribute: access.name } : keyStep(key!);
    if (step === undefined) break;
    found.push(step);
  }
  return found;
}

function keyStep({ data, marks }: Value): PathStep | undefined {
  if (marks !== undefined && marks.size > 0) return undefined;
  if (typeof data === "string") return { key: data };
  return data instanceof BigFloat && data.isInteger ? { index: data.toNumber() } : undefined;
}

function reportUnknownVariable(variable: VariableExpression, evaluator: Evaluator): Value {
  const { name } = variable;
  const hint = didYouMean(name, evaluator.scope.names());
  return reportFailure(
    evaluator,
    variable,
    "undeclared-reference",
    "Unknown variable",
    `There is no variable named ${JSON.stringify(name)}.${hint}`,
  );
}
