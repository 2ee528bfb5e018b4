/** @module Writes analyzer findings as JSON or SARIF, for standard output or for the `-findings` file. */
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import type { PlanAnalysisResult } from "../../analyzers/finding.ts";
import { findingsJson } from "../../analyzers/report/findings-json.ts";
import { buildSarifLog } from "../../analyzers/report/sarif.ts";
import type { Configuration } from "../../compiler/index.ts";
import { version } from "../../core/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { replaceFile } from "../../platform/files/replace-file.ts";

/** Formats the findings of an analysis as a JSON or SARIF document. */
export function formatFindings(
  analysis: PlanAnalysisResult,
  format: "json" | "sarif",
  { circuits, files: [file] }: Configuration,
): string {
  const fallback = circuits[0]?.range ?? (file && { file, start: 0, end: 0 });
  const document =
    format === "json"
      ? findingsJson(analysis)
      : buildSarifLog(analysis, { version, root: findRepositoryRoot(), fallback });
  return `${JSON.stringify(document, undefined, 2)}\n`;
}

/**
 * Writes the findings to `file`, unless it is undefined. The file extension selects SARIF or JSON.
 * @returns an error if the file could not be written, and otherwise an empty list
 */
export async function writeFindings(
  file: string | undefined,
  analysis: PlanAnalysisResult,
  configuration: Configuration,
): Promise<readonly Diagnostic[]> {
  if (file === undefined) return [];
  const text = formatFindings(analysis, /\.sarif(?:\.json)?$/i.test(file) ? "sarif" : "json", configuration);
  try {
    await replaceFile(file, text);
    return [];
  } catch (error) {
    return [
      errorDiagnostic(
        "findings-write-failed",
        "Failed to write findings",
        `Could not write ${file}: ${systemErrorSentence(error)}`,
      ),
    ];
  }
}

/** Returns the root of the enclosing Git repository, or the working directory if it is not in a repository. */
function findRepositoryRoot(directory = process.cwd()): string {
  if (existsSync(join(directory, ".git"))) return directory;
  return dirname(directory) === directory ? process.cwd() : findRepositoryRoot(dirname(directory));
}
