/**
 * @module Findings for programs: on standard output, or in the file that `-findings` names.
 */
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Analysis } from "../../analyzers/finding.ts";
import { findingsJson } from "../../analyzers/report/findings-json.ts";
import { buildSarifLog } from "../../analyzers/report/sarif.ts";
import type { Configuration } from "../../compiler/index.ts";
import { version } from "../../core/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { replaceFile } from "../../platform/files/replace-file.ts";

export function formatFindings(
  analysis: Analysis,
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

/** @returns what went wrong */
export async function writeFindings(
  file: string | undefined,
  analysis: Analysis,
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

/** The working directory where there is no repository. */
function findRepositoryRoot(directory = process.cwd()): string {
  if (existsSync(join(directory, ".git"))) return directory;
  return dirname(directory) === directory ? process.cwd() : findRepositoryRoot(dirname(directory));
}
