/**
 * @module Visits the direct subexpressions of an expression and tracks the `for` variables that are in scope for each.
 */
import type {
  Expression,
  ForExpression,
  ObjectExpression,
  SplatAccessStep,
  TemplateExpression,
  TemplatePart,
} from "./syntax-tree.ts";

/** The names of the loop variables that enclosing `for` expressions and directives declare. They shadow outer names. */
export type LoopVariableNames = ReadonlySet<string>;

export const noBoundNames: LoopVariableNames = new Set();

/**
 * Calls `visit` for each direct subexpression in source order. An unquoted object key is a literal string, so it is not
 * visited.
 *
 * @param bound the `for` variables that are in scope for `expression`
 */
export function forEachSubexpression(
  expression: Expression,
  bound: LoopVariableNames,
  visit: (part: Expression, bound: LoopVariableNames) => void,
): void {
  if (expression.kind === "template") forEachTemplateExpression(expression.parts, bound, visit);
  else if (expression.kind === "for") {
    visit(expression.collection, bound);
    const inner = addBoundNames(bound, expression);
    for (const part of [expression.key, expression.value, expression.condition])
      if (part !== undefined) visit(part, inner);
  } else if (expression.kind === "object") {
    // A map of hosts can have thousands of items and is visited many times, so no list of them is built.
    for (const { key, value } of expression.items) {
      if (key.kind !== "variable") visit(key, bound);
      visit(value, bound);
    }
  } else for (const part of listSubexpressions(expression)) visit(part, bound);
}

/**
 * Returns the direct subexpressions of an expression. Objects are handled separately, as are templates and `for`
 * expressions, which can declare loop variables.
 */
function listSubexpressions(
  expression: Exclude<Expression, TemplateExpression | ForExpression | ObjectExpression>,
): readonly Expression[] {
  switch (expression.kind) {
    case "number":
    case "keyword":
    case "variable":
      return [];
    case "attributeAccess":
      return [expression.object];
    case "index":
      return [expression.collection, expression.key];
    case "splat":
      return [expression.source, ...splatKeys(expression.steps)];
    case "call":
      return expression.args;
    case "unary":
      return [expression.operand];
    case "binary":
      return [expression.left, expression.right];
    case "conditional":
      return [expression.condition, expression.then, expression.otherwise];
    case "parentheses":
      return [expression.inner];
    case "meant":
      return [expression.written];
    case "tuple":
      return expression.items;
  }
}

const splatKeys = (steps: readonly SplatAccessStep[]): readonly Expression[] =>
  steps.flatMap((step) =>
    step.kind === "index" ? [step.key] : step.kind === "splat" ? splatKeys(step.steps) : [],
  );

function forEachTemplateExpression(
  parts: readonly TemplatePart[],
  bound: LoopVariableNames,
  visit: (part: Expression, bound: LoopVariableNames) => void,
): void {
  for (const part of parts) {
    if (part.kind === "interpolation") visit(part.expression, bound);
    else if (part.kind === "if") {
      visit(part.condition, bound);
      forEachTemplateExpression(part.then, bound, visit);
      forEachTemplateExpression(part.otherwise ?? [], bound, visit);
    } else if (part.kind === "for") {
      visit(part.collection, bound);
      forEachTemplateExpression(part.body, addBoundNames(bound, part), visit);
    }
  }
}

/** Returns a copy of `bound`, the set of loop variables in scope, with the key and value variables of a `for` added. */
export function addBoundNames(
  bound: LoopVariableNames,
  { keyName, valueName }: { readonly keyName: string | undefined; readonly valueName: string },
): LoopVariableNames {
  const names = new Set(bound).add(valueName);
  return keyName === undefined ? names : names.add(keyName);
}
