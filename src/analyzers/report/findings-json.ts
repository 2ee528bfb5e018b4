/**
 * @module Formats analyzer findings as a JSON document. Ranges and diagnostics have the same format as in
 * `validate -json`.
 */
import { hasErrors } from "../../diagnostics/diagnostic.ts";
import { diagnosticJson, rangeJson } from "../../diagnostics/json.ts";
import { getUnallowedFindings, type PlanAnalysisResult } from "../finding.ts";

export function countFindings(analysis: PlanAnalysisResult) {
  const open = getUnallowedFindings(analysis);
  const errors = open.filter(({ severity }) => severity === "error").length;
  return {
    error_count: errors,
    warning_count: open.length - errors,
    allowed_count: analysis.findings.length - open.length,
  };
}

export const findingsJson = (analysis: PlanAnalysisResult) => ({
  format_version: "1.0",
  complete: !hasErrors(analysis.problems),
  ...countFindings(analysis),
  rules: analysis.rules.map(({ id }) => id),
  findings: analysis.findings.map(
    ({ rule, severity, undecided, message, instances, path, range, allowed }) => ({
      rule: rule.id,
      description: rule.description,
      severity,
      undecided,
      message,
      instances,
      path,
      range: range === undefined ? null : rangeJson(range),
      allowed: allowed ?? null,
    }),
  ),
  diagnostics: analysis.problems.map(diagnosticJson),
});
