/** @module Converts analyzer findings to warning and error diagnostics. */
import { formatFileAndLine } from "../../compiler/index.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { appendAffectedHosts } from "../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import { subjectFromAddress } from "../../engine/index.ts";
import { stepName } from "../../values/step-name.ts";
import { type Finding, getUnallowedFindings, type PlanAnalysisResult } from "../finding.ts";

export const analysisDiagnostics = (analysis: PlanAnalysisResult): readonly Diagnostic[] => [
  ...analysis.problems,
  ...getUnallowedFindings(analysis).map(findingToDiagnostic),
];

function findingToDiagnostic({
  rule,
  severity,
  undecided,
  message,
  instances,
  range,
  isQuotable,
}: Finding): Diagnostic {
  const [host, ...others] = new Set(instances.flatMap((one) => one.host ?? []));
  const text = range === undefined || isQuotable ? message : prefixWithLocation(range, message);
  const name = instances[0] && stepName(subjectFromAddress(instances[0].address));
  return {
    severity,
    code: "analyzer-finding",
    summary: `${undecided ? "Rule could not be evaluated" : rule.description} [${rule.id}]`,
    detail: others.length === 0 ? text : appendAffectedHosts(text, others),
    ...(instances[0] !== undefined && { address: instances[0].address }),
    ...(name !== undefined && { stepName: name }),
    ...(host !== undefined && { host }),
    ...(range !== undefined && isQuotable && { range }),
  };
}

const prefixWithLocation = (range: SourceRange, message: string): string =>
  `${formatFileAndLine(range)}: ${message}`;
