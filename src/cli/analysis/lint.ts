/** @module Analyzes a configuration without reading the state or connecting to hosts. */
import { existsSync } from "node:fs";
import { openAnalyzers } from "../../analyzers/analyze.ts";
import type { AnalyzerSelection } from "../../analyzers/analyzer-selection.ts";
import { createFailedAnalysis, mergeFindings, type PlanAnalysisResult } from "../../analyzers/finding.ts";
import { builtInAnalyzers } from "../../analyzers/loaders/built-in-analyzers.ts";
import {
  type Configuration,
  collectConfigurations,
  getShadowedName,
  unknownFeatureType,
} from "../../compiler/index.ts";
import { createProvider } from "../../core/index.ts";
import { type Diagnostic, hasErrors, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { isEmbeddedEngineLimit } from "../../diagnostics/embedded-engine-limit.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import { buildStaticPlan } from "../../engine/index.ts";
import { createSessionPool } from "../../host/ssh/index.ts";
import type { ConfigurationWithVariables } from "../configuration/configuration.ts";
import { compileProcedures, withoutRepetitions } from "../configuration/procedures.ts";

/**
 * Runs the built-in analyzers and the analyzers that the configuration declares, on the circuits and the procedures.
 * @param selection additional analyzers from the command line
 */
export async function lint(
  source: ConfigurationWithVariables,
  selection: AnalyzerSelection,
): Promise<PlanAnalysisResult> {
  let result = await lintConfiguration(source, selection);
  for (const procedure of hasErrors(result.problems) ? [] : await compileProcedures(source)) {
    const { findings, problems } = await lintConfiguration(procedure, selection);
    result = {
      rules: result.rules,
      findings: mergeFindings([...result.findings, ...findings]),
      problems: [...result.problems, ...withoutRepetitions(problems, result.problems)],
    };
  }
  return result;
}

async function lintConfiguration(
  source: ConfigurationWithVariables,
  selection: AnalyzerSelection,
): Promise<PlanAnalysisResult> {
  if (hasErrors(source.diagnostics)) return failWithErrors(source.diagnostics);
  // The provider requires an SSH connection pool, but linting never connects to a host.
  const { plan, diagnostics } = buildStaticPlan({
    ...source,
    provider: createProvider({ sessions: createSessionPool() }),
  });
  const invalid = diagnostics.filter((problem) => !isEmbeddedEngineLimit(problem));
  if (hasErrors(invalid)) return failWithErrors(invalid);
  const unevaluated = diagnostics.filter(isEmbeddedEngineLimit).map(warnAboutSkippedExpression);
  await using analyzers = await openAnalyzers(
    { ...source, mode: "lint" },
    { ...selection, defaults: [...builtInAnalyzers.keys()] },
  );
  const analysis = await analyzers.analyze(plan);
  const isEnforced = selection.names.length > 0 && selection.allowsOverrides !== true;
  const skipped = isEnforced ? warnAboutSkippedBlocks(source.configuration) : [];
  const shadowed = warnAboutShadowedFiles(source.configuration);
  return {
    ...analysis,
    problems: [...analyzers.problems, ...analysis.problems, ...unevaluated, ...skipped, ...shadowed],
  };
}

const warnAboutSkippedExpression = ({ range }: Diagnostic): Diagnostic =>
  warningDiagnostic(
    "analysis-skipped",
    "An expression was not analyzed",
    "The embedded engine cannot evaluate this expression, so lint cannot check its value. Check a saved plan of OpenTofu or Terraform with -plan.",
    range && { range },
  );

/** Returns a warning for each `.tf` file that Terraform reads, but that Conn3x and OpenTofu skip for a `.tofu` file. */
const warnAboutShadowedFiles = (root: Configuration): readonly Diagnostic[] =>
  collectConfigurations(root)
    .flatMap(({ files }) => files)
    .flatMap(({ name }) => {
      const shadowed = getShadowedName(name);
      if (shadowed === undefined || !existsSync(shadowed)) return [];
      return warningDiagnostic(
        "analysis-skipped",
        `${shadowed} was not analyzed`,
        `Conn3x and OpenTofu read ${name} instead, but Terraform reads ${shadowed}. Remove one of the two files, or check a Terraform plan with "conn3x lint -engine=terraform -plan=FILE".`,
      );
    });

/**
 * Returns a warning for each module, Conn3x resource or unknown feature that `conn3x lint` cannot check because only OpenTofu or
 * Terraform can evaluate it.
 */
function warnAboutSkippedBlocks(root: Configuration): readonly Diagnostic[] {
  const warn = (subject: string, range: SourceRange): Diagnostic =>
    warningDiagnostic(
      "analysis-skipped",
      `${subject} was not analyzed`,
      'The embedded engine does not support this block, so lint cannot check it. Run "conn3x plan -engine=tofu" with the same -analyzer option, or check a saved plan with -plan.',
      { range },
    );
  // Child modules are added to this set during the loop below, so nested modules are visited as well.
  const configurations = new Set([root]);
  const warnings: Diagnostic[] = [];
  for (const { unsupportedBlocks, modules } of configurations) {
    for (const { block } of unsupportedBlocks) {
      const [type, name] = block.labels.map(({ value }) => value);
      if (block.type === unknownFeatureType)
        warnings.push(warn("An unknown argument or block", block.header));
      if (block.type === "resource" && type?.startsWith("conn3x_"))
        warnings.push(warn(`Resource "${type}.${name}"`, block.header));
    }
    for (const { name, configuration, range } of modules.values()) {
      if (configuration === undefined) warnings.push(warn(`Module "${name}"`, range));
      else configurations.add(configuration);
    }
  }
  return warnings;
}

/** Creates the result for an invalid configuration. Warnings are omitted, because `conn3x validate` reports them. */
export const failWithErrors = (diagnostics: readonly Diagnostic[]): PlanAnalysisResult =>
  createFailedAnalysis(diagnostics.filter(({ severity }) => severity === "error"));
