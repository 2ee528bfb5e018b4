/** @module Runs the checks of `validate` and `lint` that need no plug-in, secret or program. */
import { dirname, join } from "node:path";
import { isBuiltInBlock } from "../../../analyzers/analyzer-selection.ts";
import { analysisDiagnostics } from "../../../analyzers/report/diagnostics.ts";
import { type Diagnostic, hasErrors } from "../../../diagnostics/diagnostic.ts";
import { findModuleCalls } from "../../../diagnostics/module-calls.ts";
import type { SourceFile, SourceRange } from "../../../diagnostics/source.ts";
import { embeddedEngine } from "../../../engine/index.ts";
import { readSettings, resourcePrefix } from "../../../plugins/settings-file.ts";
import { lint } from "../../analysis/lint.ts";
import type { ConfigurationWithVariables } from "../../configuration/configuration.ts";
import { withoutRepetitions } from "../../configuration/procedures.ts";
import { validateWorkingDirectory } from "../../configuration/validate-working-directory.ts";
import { type FileProblems, type Problem, toProblem } from "./problem.ts";

/** The problems of a directory by the names of its files. */
export type DirectoryProblems = ReadonlyMap<string, FileProblems>;

/**
 * Checks the configuration in the working directory. The caller must have applied the limits of `-untrusted`.
 *
 * @param isSuperseded returns whether the result will be discarded, in which case the lint rules are skipped
 */
export async function checkWorkingDirectory(isSuperseded: () => boolean): Promise<DirectoryProblems> {
  const validated = await validateWorkingDirectory(embeddedEngine, refuseConnection, []);
  const findings =
    hasErrors(validated.diagnostics) || isSuperseded() ? [] : await lintWithBuiltInRules(validated);
  const ignored = ["variables-file-not-decrypted"];
  if (mayUsePluginKinds(process.cwd())) ignored.push("unknown-kind", "unknown-resource-type");
  const result = new Map<string, { readonly text: string; readonly problems: Problem[] }>();
  for (const diagnostic of [
    ...validated.diagnostics,
    ...withoutRepetitions(findings, validated.diagnostics),
  ]) {
    if (ignored.includes(diagnostic.code)) continue;
    for (const place of findPlaces(diagnostic, validated.configuration.files)) {
      const { name, text } = place.file;
      const { problems } = result.getOrInsert(name, { text, problems: [] });
      problems.push(softenRefusal(toProblem(diagnostic, place)));
    }
  }
  return result;
}

function refuseConnection(): never {
  throw new Error("The language server does not connect to hosts.");
}

async function lintWithBuiltInRules(source: ConfigurationWithVariables): Promise<readonly Diagnostic[]> {
  const analysis = await lint(source, { names: [], onlyBuiltIn: true });
  // The command omits the range of a finding whose source may hold a secret. An editor shows no excerpt.
  const findings = analysis.findings.map((finding) => ({ ...finding, isQuotable: true }));
  // A waiver may name a rule of an analyzer that was skipped.
  return analysisDiagnostics({ ...analysis, findings }).filter(
    ({ code }) => code !== "unknown-rule" || source.configuration.analyzers.every(isBuiltInBlock),
  );
}

/** Only a running plug-in can list its kinds. A module uses those of its callers, which are usually above it. */
function mayUsePluginKinds(directory: string): boolean {
  const settings = readSettings(directory);
  if (!("plugins" in settings)) return false;
  if (settings.plugins.length > 0) return true;
  if (Object.keys(settings.programs).some((name) => name.startsWith(resourcePrefix))) return true;
  return dirname(directory) !== directory && mayUsePluginKinds(join(directory, ".."));
}

/**
 * Returns where to show a diagnostic. A problem in a called module is shown at the call, and one that has no place in
 * this directory is shown at the start of its first file.
 */
function findPlaces({ range, address }: Diagnostic, files: readonly SourceFile[]): readonly SourceRange[] {
  if (
    range !== undefined &&
    dirname(range.file.name) === "." &&
    /\.(?:hcl|tf|tofu|tfvars|json)$/.test(range.file.name)
  )
    return [range];
  const calls = range === undefined ? [] : findModuleCalls(range.file, address);
  return calls.length > 0 ? calls : files.slice(0, 1).map((file) => ({ file, start: 0, end: 0 }));
}

/** A configuration may well read a file such as `~/.ssh/id_ed25519.pub`. Only the server must not. */
const softenRefusal = (problem: Problem): Problem =>
  /which -untrusted does not allow|with -untrusted|which a configuration is not allowed to read/.test(
    problem.message,
  )
    ? {
        ...problem,
        severity: "information",
        message: `Not checked in the editor, which has the limits of -untrusted. Run "conn3x validate".\n${problem.message}`,
      }
    : problem;
