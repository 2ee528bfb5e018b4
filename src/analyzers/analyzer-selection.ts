/** @module Selects the analyzers for a run and loads each as a built-in analyzer, CEL policy, script or executable. */
import { basename, resolve } from "node:path";
import type { AnalyzerBlock } from "../compiler/index.ts";
import { systemErrorSentence } from "../diagnostics/system-error.ts";
import { readRegular } from "../platform/files/read-regular.ts";
import { mayStartPrograms } from "../platform/process/start.ts";
import { checkPluginsAllowed } from "../plugins/plugin-opt-in.ts";
import { AnalyzerError, type LoadedAnalyzer } from "./loaded-analyzer.ts";
import { builtInAnalyzers, loadBuiltInAnalyzer } from "./loaders/built-in-analyzers.ts";
import { loadCelAnalyzer } from "./loaders/cel.ts";
import { loadScriptAnalyzer } from "./loaders/script.ts";

/** An analyzer that is selected for a run but not yet loaded. */
export interface SelectedAnalyzer {
  readonly name: string;
  /** The path of the analyzer's file. It is undefined for built-in and executable analyzers. */
  readonly source: string | undefined;
  readonly block: AnalyzerBlock | undefined;
  /**
   * Whether the user passed the analyzer's file on the command line. Files that are named only in the configuration are
   * not trusted, because the configuration may come from an untrusted checkout.
   */
  readonly isTrusted: boolean;
  /** Whether the analyzer is mandatory. If so, the configuration cannot waive its findings or lower their severity. */
  readonly isEnforced: boolean;
}

/**
 * The analyzers to run in addition to the ones declared in `analyzer` blocks, for example from the `-analyzer` option.
 */
export interface AnalyzerSelection {
  /** The names of analyzers, or the paths of analyzer files. */
  readonly names: readonly string[];
  /** Whether the configuration may waive findings or lower severities for the analyzers in `names`. */
  readonly allowsOverrides?: boolean;
  /** The built-in analyzers that run by default. The configuration may waive their findings or lower their severity. */
  readonly defaults?: readonly string[];
  /** Whether to skip the `analyzer` blocks of CEL policies, scripts and executables. */
  readonly onlyBuiltIn?: boolean;
}

export const isBuiltInBlock = ({ name, source }: AnalyzerBlock): boolean =>
  source === undefined && builtInAnalyzers.has(name);

/**
 * Returns the analyzers to run: first those with an `analyzer` block in the configuration, then the default analyzers
 * and those named on the command line.
 */
export function chooseAnalyzers(
  blocks: readonly AnalyzerBlock[],
  { names, allowsOverrides = false, defaults = [], onlyBuiltIn = false }: AnalyzerSelection,
): readonly SelectedAnalyzer[] {
  const usable = onlyBuiltIn ? blocks.filter(isBuiltInBlock) : blocks;
  const chosen: SelectedAnalyzer[] = usable.map((block) => ({
    name: block.name,
    source: block.source,
    block,
    isTrusted: false,
    isEnforced: false,
  }));
  const select = (text: string, isEnforced: boolean): void => {
    const isFile = /[./]/.test(text);
    // When `-analyzer=NAME` makes an analyzer mandatory, do not match it to an `analyzer` block that sets `source`.
    // Otherwise, an untrusted configuration could replace the real analyzer with its own file.
    const index = chosen.findIndex(({ name, source }) =>
      isFile
        ? source !== undefined && resolve(source) === resolve(text)
        : name === text && (source === undefined || !isEnforced),
    );
    const name = basename(text).replace(/(?<=.)\..*/, "");
    const known = chosen[index] ?? { name, source: undefined, block: undefined, isTrusted: false };
    chosen[index === -1 ? chosen.length : index] = {
      ...known,
      // Prefer the path from the command line to prevent a symlink attack. The configured path (`link/../policy.yaml`)
      // can look identical after `resolve` but lead to a different file.
      source: isFile ? text : known.source,
      isTrusted: known.isTrusted || isFile,
      isEnforced,
    };
  };
  for (const name of defaults) select(name, false);
  for (const text of names) select(text, !allowsOverrides);
  return chosen;
}

/**
 * Loads an analyzer, which may be built in, a CEL policy file, a script or an executable.
 *
 * @param signal an abort signal that stops the analyzer's process
 * @throws AnalyzerError if the analyzer is invalid, missing or not allowed to run
 */
export async function loadAnalyzer(
  { name, source, isTrusted }: SelectedAnalyzer,
  signal: AbortSignal,
): Promise<LoadedAnalyzer> {
  const shipped = builtInAnalyzers.get(name);
  if (shipped !== undefined && source === undefined) return loadBuiltInAnalyzer(shipped);
  if (shipped !== undefined)
    throw new AnalyzerError(
      `A built-in analyzer already uses this name. Declare ${source} in an analyzer block with a different name.`,
    );
  const refused = mayStartPrograms() ? undefined : "-no-exec is set";
  const context = { directory: ".", environment: process.env, refused };
  if (source === undefined)
    return (await import("./loaders/executable-analyzer.ts")).loadProgramAnalyzer(name, context, signal);
  const isPolicy = /\.ya?ml$/.test(source);
  if (!isPolicy && !/\.(?:m?ts|[mc]?js)$/.test(source))
    throw new AnalyzerError(
      `The file ${source} has an unsupported extension. Use .yaml or .yml for CEL policies, and .ts, .mts, .js, .mjs or .cjs for code.`,
    );
  const bytes = await readRegular(source).catch((error: unknown) => {
    throw new AnalyzerError(`Could not read ${source}: ${systemErrorSentence(error)}`);
  });
  if (isPolicy) return loadCelAnalyzer(bytes.toString("utf8"));
  const refusal = isTrusted && refused === undefined ? undefined : checkPluginsAllowed([source], context);
  if (refusal !== undefined) throw new AnalyzerError(refusal.detail);
  return loadScriptAnalyzer(source, signal);
}
