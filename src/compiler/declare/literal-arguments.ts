/** @module Reads arguments that must be literals because they are needed before any expression is evaluated. */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Attribute } from "../../lang/hcl/syntax-tree.ts";
import { literalString } from "../hosts/literal-expressions.ts";

/**
 * Reads an argument that must be a string literal, and reports an error if it is not. Returns an empty string if the
 * argument is unset or invalid.
 */
export function readLiteralString(attribute: Attribute | undefined, report: DiagnosticCallback): string {
  if (attribute === undefined) return "";
  const text = literalString(attribute.expression);
  if (text === undefined) reportNotLiteral(attribute, "a quoted string without ${…}", report);
  return text ?? "";
}

/**
 * Reads a literal boolean argument, and reports any other expression.
 *
 * @param defaultValue the result if the argument is not set
 * @param valueIfInvalid the result if the argument is invalid. It defaults to the result for an unset argument.
 */
export function readLiteralBoolean(
  attribute: Attribute | undefined,
  defaultValue: boolean,
  report: DiagnosticCallback,
  valueIfInvalid = defaultValue,
): boolean {
  if (attribute === undefined) return defaultValue;
  const { expression } = attribute;
  if (expression.kind === "keyword" && expression.value !== null) return expression.value;
  const text = literalString(expression);
  if (text === "true" || text === "false") return text === "true";
  reportNotLiteral(attribute, "true or false", report);
  return valueIfInvalid;
}

const reportNotLiteral = (attribute: Attribute, expected: string, report: DiagnosticCallback): void =>
  report(
    errorDiagnostic(
      "literal-required",
      `"${attribute.name}" must be a literal value`,
      `This argument is read before any expression is evaluated. Use ${expected}.`,
      {
        range: attribute.expression,
      },
    ),
  );
