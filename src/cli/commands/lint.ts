/** @module Implements `conn3x lint`, which runs the analyzers without connecting to hosts. */
import type { PlanAnalysisResult } from "../../analyzers/finding.ts";
import { analysisDiagnostics } from "../../analyzers/report/diagnostics.ts";
import { countFindings } from "../../analyzers/report/findings-json.ts";
import { hasErrors } from "../../diagnostics/diagnostic.ts";
import { formatFindings, writeFindings } from "../analysis/findings-file.ts";
import { lint } from "../analysis/lint.ts";
import { lintPlan } from "../analysis/lint-plan.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import { type AnalyzerOption, getSelectedAnalyzers } from "../command-line/analyzer-options.ts";
import type { BooleanOptionSpec, SingleValueOptionSpec } from "../command-line/option.ts";
import { readConfigurationWithOptionalSecrets } from "../configuration/configuration.ts";
import { formatCount } from "../render/format-count.ts";

type LintOption = AnalyzerOption | SingleValueOptionSpec<"plan"> | BooleanOptionSpec<"json" | "strict">;

export async function runLint(context: CommandContext<LintOption>): Promise<ExitCode> {
  const { terminal, options } = context;
  const source = await readConfigurationWithOptionalSecrets(options);
  const [plan, selection] = [options.value("plan"), getSelectedAnalyzers(options)];
  const analysis = await (plan === undefined
    ? lint(source, selection)
    : lintPlan(plan, source, selection, context));
  const diagnostics = analysisDiagnostics(analysis);
  if (options.flag("json")) terminal.json(formatFindings(analysis, "json", source.configuration));
  else {
    terminal.report(diagnostics);
    if (!hasErrors(analysis.problems))
      terminal.out(`${diagnostics.length === 0 ? "" : "\n"}${formatSummary(analysis)}\n`);
  }
  const unwritten = await writeFindings(options.value("findings"), analysis, source.configuration);
  terminal.report(unwritten);
  return hasErrors([...diagnostics, ...unwritten]) || (options.flag("strict") && diagnostics.length > 0)
    ? 1
    : 0;
}

function formatSummary(analysis: PlanAnalysisResult): string {
  const { error_count: errors, warning_count: warnings, allowed_count: allowed } = countFindings(analysis);
  const found =
    errors + warnings === 0
      ? "no findings"
      : `${formatCount(errors, "error")}, ${formatCount(warnings, "warning")}`;
  return `Checked ${formatCount(analysis.rules.length, "rule")}: ${found}${allowed === 0 ? "" : `; ${allowed} allowed`}.`;
}
