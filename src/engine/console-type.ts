/**
 * @module Implements the console's `type` function. As in OpenTofu, it is valid only as the outermost call of an
 * expression.
 */
import { visitExpression } from "../compiler/index.ts";
import { type Diagnostic, errorDiagnostic } from "../diagnostics/diagnostic.ts";
import type { Expression, FunctionCall } from "../lang/hcl/tree.ts";

export interface TypeQuestion {
  /** The expression to evaluate, without the enclosing `type` calls. */
  readonly asked: Expression;
  /** The number of `type` calls that enclose the expression, which may be 0. */
  readonly depth: number;
  readonly problems: readonly Diagnostic[];
}

/** Removes the outer `type` calls from a console expression, and reports any other call of `type` as an error. */
export function typeQuestion(expression: Expression): TypeQuestion {
  let asked = bare(expression);
  let depth = 0;
  while (isTypeCall(asked) && asked.args.length === 1 && !asked.expandFinal) {
    asked = bare(asked.args[0]!);
    depth++;
  }
  const problems: Diagnostic[] = [];
  visitExpression(asked, (node) => {
    if (isTypeCall(node)) problems.push(misplaced(node));
  });
  return { asked: depth === 0 ? expression : asked, depth, problems };
}

/** Removes enclosing parentheses, and unwraps templates that consist of a single interpolation. */
function bare(expression: Expression): Expression {
  if (expression.kind === "parentheses") return bare(expression.inner);
  const [part, more] = expression.kind === "template" ? expression.parts : [];
  return part?.kind === "interpolation" && more === undefined ? bare(part.expression) : expression;
}

const isTypeCall = (expression: Expression): expression is FunctionCall =>
  expression.kind === "call" && expression.name === "type";

const misplaced = ({ args, nameRange }: FunctionCall): Diagnostic =>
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
