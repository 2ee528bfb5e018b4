/**
 * @module Runs the analyzers (policy checks) on a plan before it is saved or applied. This works the same way for the
 * embedded engine, OpenTofu and Terraform.
 */

import { type LoadedAnalyzers, openAnalyzers } from "../../analyzers/analyze.ts";
import type { AnalyzerSelection } from "../../analyzers/analyzer-selection.ts";
import {
  createFailedAnalysis,
  getUnallowedFindings,
  type PlanAnalysisResult,
} from "../../analyzers/finding.ts";
import type { AnalyzedConfiguration } from "../../analyzers/input/analyzer-input.ts";
import { analysisDiagnostics } from "../../analyzers/report/diagnostics.ts";
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import type { Plan } from "../../engine/index.ts";
import type { ExitCode } from "../command.ts";
import { type AnalyzerOption, getSelectedAnalyzers } from "../command-line/analyzer-options.ts";
import type { ParsedOptions } from "../command-line/option.ts";
import type { ConfigurationWithVariables } from "../configuration/configuration.ts";
import type { InterruptController } from "../terminal/interrupts.ts";
import type { RunOutputView } from "../terminal/run-view.ts";
import { writeFindings } from "./findings-file.ts";

/**
 * Opens the selected analyzers, calls `run`, and closes the analyzers afterwards.
 * @param run creates the plan. Before saving or applying the plan, it must call the `accepts` callback, which reports
 *   any policy errors and returns false if the plan is rejected.
 */
export async function withAnalyzers(
  options: ParsedOptions<AnalyzerOption>,
  source: AnalyzedConfiguration & ConfigurationWithVariables,
  view: RunOutputView,
  run: (
    accepts: (planned: { readonly plan: Plan; readonly interrupts: InterruptController }) => Promise<boolean>,
    onPlanned: LoadedAnalyzers["onPlanned"],
  ) => Promise<ExitCode>,
): Promise<ExitCode> {
  const { configuration } = source;
  const selection = getSelectedAnalyzers(options);
  const write = (analysis: PlanAnalysisResult) =>
    writeFindings(options.value("findings"), analysis, configuration);
  // Overwrite the findings file first, so that a failed run does not leave the findings of an earlier run in place.
  const refusals = [...(await write(createFailedAnalysis([noPlanError])))];
  if (hasErrors(source.diagnostics)) return 1;
  await using analyzers = await openAnalyzers(source, selection);
  refusals.push(
    ...(selection.names.length + configuration.analyzers.length === 0
      ? [missingAnalyzerError]
      : analyzers.problems),
  );
  view.report(refusals);
  if (hasErrors(refusals)) return 1;
  return await run(async ({ plan, interrupts: { signal } }) => {
    const analysis = await analyzers.analyze(plan, signal);
    await analyzers.close();
    if (signal.aborted) return false;
    const diagnostics = [...analysisDiagnostics(analysis), ...(await write(analysis))];
    if (hasErrors(diagnostics) && !revealsSecret(analysis)) view.planned(plan);
    view.report(hasErrors(diagnostics) ? [...diagnostics, planRejectedError(selection)] : diagnostics);
    return !hasErrors(diagnostics);
  }, analyzers.onPlanned);
}

/** Checks whether the analysis found a plaintext secret. Printing such a plan would leak the secret into logs. */
const revealsSecret = (analysis: PlanAnalysisResult): boolean =>
  getUnallowedFindings(analysis).some(({ rule }) => rule.id === "security/plain-secret");

const noPlanError = errorDiagnostic(
  "analysis-skipped",
  "Analysis skipped",
  "The run ended before a plan was created.",
);

const missingAnalyzerError = errorDiagnostic(
  "missing-analyzer",
  "Missing analyzer",
  "The -findings option requires at least one analyzer. Pass -analyzer=NAME, or add an analyzer block to the configuration.",
);

function planRejectedError({ names, allowsOverrides }: AnalyzerSelection): Diagnostic {
  const enforced =
    names.length > 0 && !allowsOverrides
      ? " If the analyzer was selected with -analyzer, also pass -allow-analyzer-overrides."
      : "";
  return errorDiagnostic(
    "plan-rejected-by-analyzers",
    "Plan rejected by analyzers",
    `Nothing was changed or saved. Fix the errors above, or accept a finding by adding allow_findings = { "ANALYZER/RULE" = "the reason" } to its step.${enforced}`,
  );
}
