/**
 * @module Analyzes a configuration without a state and without hosts.
 */
import { openAnalyzers } from "../../analyzers/analyze.ts";
import type { AnalyzerSelection } from "../../analyzers/choose.ts";
import { type Analysis, notAnalyzed } from "../../analyzers/finding.ts";
import { shippedAnalyzers } from "../../analyzers/forms/shipped.ts";
import { createProvider } from "../../core/index.ts";
import { type Diagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { configuredPlan } from "../../engine/index.ts";
import { createSessionPool } from "../../ssh/index.ts";
import type { ReadConfiguration } from "../configuration/configuration.ts";

/** @param selection analyzers besides the shipped ones and those of the configuration */
export async function lint(source: ReadConfiguration, selection: AnalyzerSelection): Promise<Analysis> {
  if (hasErrors(source.diagnostics)) return invalid(source.diagnostics);
  // Sessions that nobody asks anything open no connection.
  const { plan, diagnostics } = configuredPlan({
    ...source,
    provider: createProvider({ sessions: createSessionPool() }),
  });
  if (hasErrors(diagnostics)) return invalid(diagnostics);
  const analyzers = await openAnalyzers(
    { ...source, mode: "lint" },
    { ...selection, defaults: [...shippedAnalyzers.keys()] },
  );
  try {
    const analysis = await analyzers.analyze(plan);
    return { ...analysis, problems: [...analyzers.problems, ...analysis.problems] };
  } finally {
    await analyzers.close();
  }
}

/** Warnings about the configuration are `validate`'s. */
const invalid = (diagnostics: readonly Diagnostic[]): Analysis =>
  notAnalyzed(diagnostics.filter(({ severity }) => severity === "error"));
