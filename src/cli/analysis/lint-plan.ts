/** @module Analyzes a plan that OpenTofu or Terraform has already created. */
import { openAnalyzers } from "../../analyzers/analyze.ts";
import type { AnalyzerSelection } from "../../analyzers/analyzer-selection.ts";
import { createFailedAnalysis, type PlanAnalysisResult } from "../../analyzers/finding.ts";
import { builtInAnalyzers } from "../../analyzers/loaders/built-in-analyzers.ts";
import { errorDiagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { createUrnResolver } from "../../values/urn.ts";
import type { CommandContext } from "../command.ts";
import type { ConfigurationWithVariables } from "../configuration/configuration.ts";
import { createConnector } from "../engine-requests.ts";
import { failWithErrors } from "./lint.ts";

/**
 * Runs the same analyzers as `lint` on a plan file, including the rules that need a plan.
 *
 * @param source the configuration, which provides the source locations, the analyzer blocks and the allowed findings
 */
export async function lintPlan(
  path: string,
  source: ConfigurationWithVariables,
  selection: AnalyzerSelection,
  { engine, terminal }: Pick<CommandContext, "engine" | "terminal">,
): Promise<PlanAnalysisResult> {
  if (hasErrors(source.diagnostics)) return failWithErrors(source.diagnostics);
  const { plan, problems } = await engine.inspectPlan({
    path,
    project: source,
    connect: createConnector(terminal),
  });
  if (plan === undefined) return createFailedAnalysis(problems.length > 0 ? problems : [interruptedError]);
  await using analyzers = await openAnalyzers(
    { ...source, urnOf: createUrnResolver(engine.workspace()) },
    // A plain engine changes all hosts at once, so the limits for rollouts would reject most of its plans.
    { ...selection, defaults: [...builtInAnalyzers.keys()].filter((name) => name !== "rollout") },
  );
  const analysis = await analyzers.analyze(plan);
  return { ...analysis, problems: [...analyzers.problems, ...analysis.problems] };
}

const interruptedError = errorDiagnostic(
  "analysis-skipped",
  "Analysis skipped",
  "The command was interrupted before the plan was read.",
);
