/**
 * @module Rewrites or visits the nodes of an expression while tracking the names that enclosing `for` expressions bind.
 */
import {
  addBoundNames,
  forEachSubexpression,
  type LoopVariableNames,
  noBoundNames,
} from "../../lang/hcl/subexpressions.ts";
import type {
  Block,
  Expression,
  ForExpression,
  HclBody,
  ObjectItem,
  SplatAccessStep,
  TemplatePart,
} from "../../lang/hcl/syntax-tree.ts";

/**
 * A callback that may replace a node. It is called for every subexpression, outermost first.
 *
 * @param bound the names that enclosing `for` expressions bind at this node
 * @returns the replacement, which is not traversed, or undefined to continue with the node's children
 */
export type ExpressionReplacer = (expression: Expression, bound: LoopVariableNames) => Expression | undefined;

/** Returns a copy of an expression in which nodes are replaced by the results of the callback. */
export function rewriteExpression(
  expression: Expression,
  replace: ExpressionReplacer,
  bound: LoopVariableNames = noBoundNames,
): Expression {
  const replaced = replace(expression, bound);
  if (replaced !== undefined) return replaced;
  const rewriteChild = (part: Expression): Expression => rewriteExpression(part, replace, bound);
  switch (expression.kind) {
    case "number":
    case "keyword":
    case "variable":
      return expression;
    case "template":
      return { ...expression, parts: rewriteParts(expression.parts, replace, bound) };
    case "attributeAccess":
      return { ...expression, object: rewriteChild(expression.object) };
    case "index":
      return {
        ...expression,
        collection: rewriteChild(expression.collection),
        key: rewriteChild(expression.key),
      };
    case "splat":
      return {
        ...expression,
        source: rewriteChild(expression.source),
        steps: rewriteSteps(expression.steps, rewriteChild),
      };
    case "call":
      return { ...expression, args: expression.args.map(rewriteChild) };
    case "unary":
      return { ...expression, operand: rewriteChild(expression.operand) };
    case "binary":
      return { ...expression, left: rewriteChild(expression.left), right: rewriteChild(expression.right) };
    case "conditional":
      return {
        ...expression,
        condition: rewriteChild(expression.condition),
        then: rewriteChild(expression.then),
        otherwise: rewriteChild(expression.otherwise),
      };
    case "parentheses":
      return { ...expression, inner: rewriteChild(expression.inner) };
    case "tuple":
      return { ...expression, items: expression.items.map(rewriteChild) };
    case "object":
      return { ...expression, items: expression.items.map((item) => rewriteItem(item, rewriteChild)) };
    case "for":
      return rewriteFor(expression, replace, bound);
    case "meant":
      return {
        ...expression,
        meaning: rewriteChild(expression.meaning),
        written: rewriteChild(expression.written),
      };
  }
}

/**
 * Rewrites one key-value pair of an object expression. An unquoted key is a literal string rather than a reference, so
 * it is left unchanged.
 */
const rewriteItem = (
  { key, value }: ObjectItem,
  rewriteChild: (part: Expression) => Expression,
): ObjectItem => ({
  key: key.kind === "variable" ? key : rewriteChild(key),
  value: rewriteChild(value),
});

const rewriteSteps = (
  steps: readonly SplatAccessStep[],
  rewriteChild: (part: Expression) => Expression,
): readonly SplatAccessStep[] =>
  steps.map((step): SplatAccessStep => {
    if (step.kind === "index") return { ...step, key: rewriteChild(step.key) };
    return step.kind === "splat" ? { ...step, steps: rewriteSteps(step.steps, rewriteChild) } : step;
  });

function rewriteFor(
  expression: ForExpression,
  replace: ExpressionReplacer,
  bound: LoopVariableNames,
): ForExpression {
  const inner = addBoundNames(bound, expression);
  const rewriteChild = (part: Expression): Expression => rewriteExpression(part, replace, inner);
  return {
    ...expression,
    collection: rewriteExpression(expression.collection, replace, bound),
    key: expression.key === undefined ? undefined : rewriteChild(expression.key),
    value: rewriteChild(expression.value),
    condition: expression.condition === undefined ? undefined : rewriteChild(expression.condition),
  };
}

function rewriteParts(
  parts: readonly TemplatePart[],
  replace: ExpressionReplacer,
  bound: LoopVariableNames,
): readonly TemplatePart[] {
  return parts.map((part) => rewritePart(part, replace, bound));
}

function rewritePart(
  part: TemplatePart,
  replace: ExpressionReplacer,
  bound: LoopVariableNames,
): TemplatePart {
  switch (part.kind) {
    case "literal":
      return part;
    case "interpolation":
      return { ...part, expression: rewriteExpression(part.expression, replace, bound) };
    case "if":
      return {
        ...part,
        condition: rewriteExpression(part.condition, replace, bound),
        then: rewriteParts(part.then, replace, bound),
        otherwise: part.otherwise === undefined ? undefined : rewriteParts(part.otherwise, replace, bound),
      };
    case "for":
      return {
        ...part,
        collection: rewriteExpression(part.collection, replace, bound),
        body: rewriteParts(part.body, replace, addBoundNames(bound, part)),
      };
  }
}

/**
 * Returns a copy of a body with `rewrite` applied to the expression of every argument, including those in nested
 * blocks.
 */
export function rewriteBody(body: HclBody, rewrite: (expression: Expression) => Expression): HclBody {
  return {
    ...body,
    items: body.items.map((item) =>
      item.kind === "attribute"
        ? { ...item, expression: rewrite(item.expression) }
        : ({ ...item, body: rewriteBody(item.body, rewrite) } satisfies Block),
    ),
  };
}

/**
 * Calls `visit` for an expression and each subexpression, outermost first, with the `for` variables that are in scope.
 */
export function visitExpression(
  expression: Expression,
  visit: (expression: Expression, bound: LoopVariableNames) => void,
  bound: LoopVariableNames = noBoundNames,
): void {
  visit(expression, bound);
  forEachSubexpression(expression, bound, (part, inner) => visitExpression(part, visit, inner));
}
