/**
 * @module Implements the console's `type` function. As in OpenTofu, it is valid only as the outermost call of an
 * expression.
 */
import { visitExpression } from "../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Expression, FunctionCall } from "../../lang/hcl/syntax-tree.ts";

export interface TypeFunctionArgument {
  /** The expression to evaluate, without the enclosing `type` calls. */
  readonly operand: Expression;
  /** The number of nested `type()` calls around the expression: 0 for `x`, and 2 for `type(type(x))`. */
  readonly depth: number;
  readonly problems: readonly Diagnostic[];
}

/** Removes the outer `type` calls from a console expression, and reports any other call of `type` as an error. */
export function unwrapTypeCalls(expression: Expression): TypeFunctionArgument {
  let operand = stripWrappers(expression);
  let depth = 0;
  while (isTypeCall(operand) && operand.args.length === 1 && !operand.expandFinal) {
    operand = stripWrappers(operand.args[0]!);
    depth++;
  }
  const problems: Diagnostic[] = [];
  visitExpression(operand, (node) => {
    if (isTypeCall(node)) problems.push(invalidTypeCallError(node));
  });
  return { operand: depth === 0 ? expression : operand, depth, problems };
}

/** Removes enclosing parentheses, and unwraps templates that consist of a single interpolation. */
function stripWrappers(expression: Expression): Expression {
  if (expression.kind === "parentheses") return stripWrappers(expression.inner);
  const [part, more] = expression.kind === "template" ? expression.parts : [];
  return part?.kind === "interpolation" && more === undefined ? stripWrappers(part.expression) : expression;
}

const isTypeCall = (expression: Expression): expression is FunctionCall =>
  expression.kind === "call" && expression.name === "type";

const invalidTypeCallError = ({ args, nameRange }: FunctionCall): Diagnostic =>
  args.length === 1
    ? errorDiagnostic(
        "invalid-type-function-use",
        "Invalid use of type function",
        "The type function can only be used as the outermost call of a console expression. Enter type(VALUE) on its own.",
        { range: nameRange },
      )
    : errorDiagnostic(
        "invalid-type-function-use",
        "Invalid number of arguments for type function",
        "The type function requires exactly one argument, as in type(VALUE).",
        { range: nameRange },
      );
