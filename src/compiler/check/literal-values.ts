/** @module Reports invalid literal values of settings. Computed values are checked later, during evaluation. */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { parseHostCount } from "../../host/rollout/host-batches.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { durationHint, parseDuration } from "../../values/duration.ts";
import { isNullLiteral, literalString } from "../hosts/literal-expressions.ts";

type LiteralTypeName = "null" | "true or false" | "a number" | "a string" | "a list" | "an object";

/**
 * Describes the type of a literal for messages, for example as `null` or `a string`. Returns undefined for other
 * expressions.
 */
export function describeLiteral(expression: Expression): LiteralTypeName | undefined {
  switch (expression.kind) {
    case "parentheses":
      return describeLiteral(expression.inner);
    case "number":
      return "a number";
    case "unary":
      return expression.operator === "-" && describeLiteral(expression.operand) === "a number"
        ? "a number"
        : undefined;
    case "keyword":
      return isNullLiteral(expression) ? "null" : "true or false";
    case "tuple":
      return "a list";
    case "object":
      return "an object";
    default:
      return literalString(expression) === undefined ? undefined : "a string";
  }
}

/**
 * Reports an error if a literal is not a scalar, or if `isValid` rejects its string form. Expressions that are not
 * literals are skipped.
 */
function checkLiteral(
  expression: Expression | undefined,
  isValid: (text: string) => boolean,
  { code, summary, detail }: Pick<Diagnostic, "code" | "summary" | "detail">,
  report: DiagnosticCallback,
): void {
  if (expression === undefined || describeLiteral(expression) === undefined) return;
  const text = literalToString(expression);
  if (text === undefined || !isValid(text))
    report(errorDiagnostic(code, summary, detail, { range: expression }));
}

/** Returns the string form of a literal string, number or boolean, or undefined for any other expression. */
function literalToString(expression: Expression): string | undefined {
  if (expression.kind === "parentheses") return literalToString(expression.inner);
  if (expression.kind === "number") return expression.text;
  if (expression.kind === "unary") return `-${literalToString(expression.operand)}`;
  if (expression.kind === "keyword") return expression.value === null ? undefined : String(expression.value);
  return literalString(expression);
}

/** Reports a literal that is not a boolean. The strings `"true"` and `"false"` are rejected as well. */
export function checkBoolean(
  name: string,
  expression: Expression | undefined,
  report: DiagnosticCallback,
): void {
  const kind = expression && describeLiteral(expression);
  if (expression === undefined || kind === undefined || kind === "true or false") return;
  report(
    errorDiagnostic(
      "invalid-boolean",
      `Invalid value for "${name}"`,
      `The value must be true or false, but it is ${kind}.`,
      {
        range: expression,
      },
    ),
  );
}

const isCount = (minimum: number) => (text: string) =>
  text !== "" && Number.isInteger(Number(text)) && Number(text) >= minimum;

/** Reports an error if `retries.attempts` is a literal other than a positive integer. */
export const checkAttempts = (expression: Expression | undefined, report: DiagnosticCallback): void =>
  checkLiteral(
    expression,
    isCount(1),
    {
      code: "invalid-retry-attempts",
      summary: "Invalid number of attempts",
      detail: "The number of attempts must be a whole number that is at least 1.",
    },
    report,
  );

/** Reports a literal that is neither a duration (`"30s"`, `"5m"`, `"1h"`) nor a number of seconds. */
export const checkDuration = (expression: Expression | undefined, report: DiagnosticCallback): void =>
  checkLiteral(
    expression,
    (text) => parseDuration(text) !== undefined,
    {
      code: "invalid-duration",
      summary: "Invalid duration",
      detail: durationHint,
    },
    report,
  );

/**
 * Validates a literal host count, such as a batch size. It must be a percentage, or a whole number of at least
 * `minimum`.
 */
export const checkHostCount = (
  expression: Expression | undefined,
  minimum: number,
  report: DiagnosticCallback,
): void =>
  checkLiteral(
    expression,
    (text) => parseHostCount(text, 0, minimum) !== undefined,
    {
      code: "invalid-rollout-setting",
      summary: "Invalid rollout setting",
      detail: `The value must be a whole number of hosts (at least ${minimum}) or a percentage such as "25%".`,
    },
    report,
  );
