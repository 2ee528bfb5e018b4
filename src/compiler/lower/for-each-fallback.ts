/** @module Adds fallback values for the `for_each` of a step, and for the settings that other steps copy (rule L4). */

import type { Expression, FunctionCall } from "../../lang/hcl/syntax-tree.ts";
import { combineWithCallerCondition } from "../calls/module-interface-names.ts";
import type { StepDeclaration } from "../declare/declaration.ts";
import { literalKeys } from "../hosts/literal-expressions.ts";
import { resolveExpression } from "./resolve-references.ts";
import { visitExpression } from "./rewrite-expression.ts";
import type { CircuitNameScope } from "./scope.ts";
import { buildAt } from "./syntax-builder.ts";

/**
 * Builds a condition that is false for a host on which the step is skipped and its `for_each` is invalid or null. A
 * valid `for_each` keeps its instances, which are then skipped one by one.
 *
 * @param collection the resolved `for_each`
 * @returns undefined if the step has no suitable condition, or if its keys are literal
 */
export function buildForEachFallback(
  { when, forEach }: StepDeclaration,
  collection: Expression,
  scope: CircuitNameScope,
): Expression | undefined {
  if (literalKeys(forEach!) !== undefined) return undefined;
  const build = buildAt(forEach!);
  // Errors in the condition are reported when the step's body is compiled.
  const own = (when === undefined ? [] : listOperands(when.expression))
    .filter((operand) => !usesEach(operand))
    .map((operand) => resolveExpression(operand, scope, () => undefined))
    .reduceRight<Expression | undefined>(
      (rest, operand) => (rest ? build.conditional(operand, rest, build.keyword(false)) : operand),
      undefined,
    );
  const condition = scope.circuit.isCalled
    ? combineWithCallerCondition(own, scope.hostName(build), build)
    : own;
  if (condition === undefined) return undefined;
  const isValid = build.binary(build.call("length", collection), ">=", build.number(0));
  // If the condition fails too, the host stays in the loop, which then reports the error of the `for_each`.
  const mayApply = build.binary(condition, "!=", build.keyword(false));
  return buildFallbackCall(isValid, mayApply, build.keyword(true));
}

/** Builds a call of `try` that also catches the use of an unevaluated inventory value. */
const buildFallbackCall = (first: Expression, ...fallbacks: Expression[]): FunctionCall => ({
  ...(buildAt(first).call("try", first, ...fallbacks) as FunctionCall),
  catchesUnevaluated: true,
});

/** Splits `a && b && c` into its operands. */
function listOperands(node: Expression): readonly Expression[] {
  if (node.kind === "parentheses") return listOperands(node.inner);
  return node.kind === "binary" && node.operator === "&&"
    ? [node.left, node.right].flatMap(listOperands)
    : [node];
}

/** Checks whether an expression refers to `each`. */
export function usesEach(expression: Expression): boolean {
  let found = false;
  visitExpression(expression, (node, bound) => {
    found ||= node.kind === "variable" && node.name === "each" && !bound.has("each");
  });
  return found;
}

/**
 * Adds a fallback to a list that is built from the settings of another step. If that step has a condition, a list that fails is
 * empty. The step itself reports the error unless it is skipped.
 */
export function addListFallback({ when }: StepDeclaration, list: Expression): Expression {
  const build = buildAt(list);
  return when === undefined ? list : buildFallbackCall(list, build.tuple([]));
}
