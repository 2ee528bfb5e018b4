/**
 * @module Enforces the analyzers that are selected with `-analyzer`. The configuration may come from an untrusted pull
 * request, so it may make their rules stricter but never weaker.
 */
import { type Diagnostic, warningDiagnostic } from "../diagnostics/diagnostic.ts";
import type { RuleDescription } from "./analyzer.ts";
import type { SelectedAnalyzer } from "./analyzer-selection.ts";
import type { PlanAnalysisResult } from "./finding.ts";
import type { AnalyzablePlan } from "./input/analyzer-input.ts";
import type { LoadedAnalyzer } from "./loaded-analyzer.ts";
import type { AnalyzerSettings } from "./settings.ts";

const strictness = { off: 0, warning: 1, error: 2 } as const;

/**
 * Removes the analyzer settings that would relax a rule, such as waived findings (`exceptions`) and lowered severities.
 */
export function removeWeakeningSettings(
  settings: AnalyzerSettings,
  rules: readonly RuleDescription[],
): AnalyzerSettings {
  const raised = rules.flatMap(({ id, severity: defaultSeverity = "error" }) => {
    const configured = settings.severity[id];
    return configured !== undefined && strictness[configured] > strictness[defaultSeverity]
      ? [[id, configured]]
      : [];
  });
  return {
    ...settings,
    severity: Object.fromEntries(raised),
    exceptions: {},
    undecided: settings.undecided === "off" ? "warning" : settings.undecided,
  };
}

/**
 * Wraps an analyzer so that its rules run twice: once with the configured settings and once with the defaults.
 * Violations from both runs are reported, so the configuration cannot use a setting to relax a rule.
 */
export const withDefaultSettingsRun = (analyzer: LoadedAnalyzer): LoadedAnalyzer => ({
  rules: analyzer.rules,
  async analyze(request) {
    const configured = await analyzer.analyze(request);
    if (Object.keys(request.settings).length === 0) return configured;
    return [...configured, ...(await analyzer.analyze({ ...request, settings: {} }))];
  },
});

/**
 * Returns a warning that the configuration cannot override an analyzer that `-analyzer` enforces. The warning appears
 * only if the configuration contains such overrides and the analyzer reported a problem.
 */
export function warnAboutIgnoredOverrides(
  { name, block }: SelectedAnalyzer,
  { findings, problems }: PlanAnalysisResult,
  { declarations }: AnalyzablePlan,
): readonly Diagnostic[] {
  const allowance = declarations.allowances.find(({ rule }) => findings.some((one) => one.rule.id === rule));
  const isConfigured =
    block !== undefined && block.settings.size > 0 && findings.length + problems.length > 0;
  const range = allowance?.range ?? (isConfigured ? block.range : undefined);
  if (range === undefined) return [];
  return [
    warningDiagnostic(
      "analyzer-override-not-allowed",
      `Configuration cannot override analyzer "${name}"`,
      "The analyzer was selected with -analyzer, so allow_findings, exceptions and lowered severities are ignored. The analyzer runs once with the settings in its analyzer block and once without them, and both runs must pass. If you trust this configuration, add -allow-analyzer-overrides.",
      { range },
    ),
  ];
}
