/**
 * @module Warns about number literals that lose digits when converted to a string. For example, `version = 1.10`
 * becomes "1.1".
 */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { BigFloat } from "../../values/big-float.ts";
import { hasRedundantZeros } from "../../values/lexical-rules.ts";
import type { Type } from "../../values/type.ts";

/**
 * Warns about each number literal that would lose digits in a setting whose type is a string or a collection of
 * strings.
 *
 * @param type the type of the setting
 * @param isSecret whether the warning must omit the value
 */
export function checkNumberStrings(
  expression: Expression,
  type: Type,
  isSecret: boolean,
  report: DiagnosticCallback,
): void {
  if ("element" in type) {
    for (const element of getElements(expression))
      checkNumberStrings(element, type.element, isSecret, report);
    return;
  }
  if (type.kind !== "string" || expression.kind !== "number" || !hasRedundantZeros(expression.text)) return;
  const { text } = expression;
  const detail = isSecret
    ? "This setting takes a string, and converting the number to a string drops its leading or trailing zeros. Put the value in quotes."
    : `This setting takes a string, and the number ${text} becomes the string "${BigFloat.parse(text)}". Write "${text}" in quotes to keep every digit.`;
  report(
    warningDiagnostic("number-loses-digits", "Number loses digits as a string", detail, {
      range: expression,
      replacement: `"${text}"`,
    }),
  );
}

function getElements(expression: Expression): readonly Expression[] {
  if (expression.kind === "tuple") return expression.items;
  return expression.kind === "object" ? expression.items.map(({ value }) => value) : [];
}
