/**
 * @module Reads `allow_findings`, which exempts a block from specific lint or policy rules and gives a reason for each
 * exemption.
 */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import type { Attribute } from "../../lang/hcl/syntax-tree.ts";
import { isInvalidExpression } from "../../lang/hcl/syntax-tree.ts";
import { literalKey, literalString } from "../hosts/literal-expressions.ts";
import type { AllowedFinding } from "../model.ts";

const advice =
  'Each key must have the form ANALYZER/RULE, and each value must be a literal string that gives the reason. For example: allow_findings = { "security/world-writable" = "Scanners drop files here." }.';

/**
 * Reads an `allow_findings` argument, or returns undefined if it is not set. Invalid entries are reported and omitted.
 */
export function declareAllowances(
  attribute: Attribute | undefined,
  report: DiagnosticCallback,
): readonly AllowedFinding[] | undefined {
  if (attribute === undefined || isInvalidExpression(attribute.expression)) return undefined;
  const fail = (code: string, summary: string, range: SourceRange): readonly AllowedFinding[] => {
    report(errorDiagnostic(code, summary, advice, { range }));
    return [];
  };
  const { expression } = attribute;
  if (expression.kind !== "object")
    return fail("literal-required", '"allow_findings" must be a literal map', expression);
  return expression.items.flatMap(({ key, value }) => {
    const [rule = "", reason = ""] = [literalKey(key), literalString(value)?.trim()];
    if (!/^[^\s/*]+\/[^\s/*]+$/.test(rule)) return fail("invalid-rule-id", "Invalid rule ID", key);
    if (reason === "") return fail("missing-allowance-reason", "Missing reason for allowed finding", value);
    return [{ rule, reason, range: key }];
  });
}
