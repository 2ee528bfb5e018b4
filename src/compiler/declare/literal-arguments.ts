/**
 * @module Arguments that are needed before anything is evaluated, and so have to be literals.
 */

import type { Report } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Attribute } from "../../lang/hcl/tree.ts";
import { literalString } from "../hosts/literal.ts";

/** The string of an argument; empty without one, and for anything else, which is reported. */
export function readLiteralString(attribute: Attribute | undefined, report: Report): string {
  if (attribute === undefined) return "";
  const text = literalString(attribute.expression);
  if (text === undefined) reportNotLiteral(attribute, "a quoted string without ${…}", report);
  return text ?? "";
}

/**
 * The value of an argument that is `true` or `false`.
 *
 * @param defaultValue the value without the argument
 * @param valueIfInvalid the value for anything else, which is reported; default: `otherwise`
 */
export function readLiteralBoolean(
  attribute: Attribute | undefined,
  defaultValue: boolean,
  report: Report,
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

const reportNotLiteral = (attribute: Attribute, expected: string, report: Report): void =>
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
