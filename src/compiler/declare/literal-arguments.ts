/**
 * @module Arguments that are needed before anything is evaluated, and so have to be literals.
 */

import type { Report } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Attribute } from "../../lang/hcl/tree.ts";
import { literalString } from "../hosts/literal.ts";

/** The string of an argument; empty without one, and for anything else, which is reported. */
export function literalText(attribute: Attribute | undefined, report: Report): string {
  if (attribute === undefined) return "";
  const text = literalString(attribute.expression);
  if (text === undefined) reportNotLiteral(attribute, "a quoted string without ${…}", report);
  return text ?? "";
}

/**
 * The value of an argument that is `true` or `false`.
 *
 * @param otherwise the value without the argument
 * @param unclear the value for anything else, which is reported; default: `otherwise`
 */
export function literalBool(
  attribute: Attribute | undefined,
  otherwise: boolean,
  report: Report,
  unclear = otherwise,
): boolean {
  if (attribute === undefined) return otherwise;
  const { expression } = attribute;
  if (expression.kind === "keyword" && expression.value !== null) return expression.value;
  const text = literalString(expression);
  if (text === "true" || text === "false") return text === "true";
  reportNotLiteral(attribute, "true or false", report);
  return unclear;
}

const reportNotLiteral = (attribute: Attribute, what: string, report: Report): void =>
  report(
    errorDiagnostic(
      "literal-required",
      `"${attribute.name}" must be a literal value`,
      `This argument is read before any expression is evaluated. Use ${what}.`,
      {
        range: attribute.expression,
      },
    ),
  );
