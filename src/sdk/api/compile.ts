/** @module Compiles a Conn3x configuration to OpenTofu or Terraform files, without writing them to disk. */
import { join } from "node:path";
import { emitHcl, emitJson, emitTree, loadConfiguration } from "../../compiler/index.ts";
import { type Diagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { loadPlugins } from "../../plugins/load-plugins.ts";
import { kinds } from "../../resources/index.ts";

export interface CompileOptions {
  /** The configuration directory. Defaults to the current directory. */
  readonly directory?: string;
  /** The syntax of the generated files. Defaults to `hcl`. */
  readonly format?: "hcl" | "json";
}

export interface CompileResult {
  /**
   * The contents of the generated files, keyed by path relative to the configuration directory. The map is empty if
   * there were errors.
   */
  readonly files: ReadonlyMap<string, string>;
  /** The errors and warnings that can be detected without access to hosts, state or variable values. */
  readonly diagnostics: readonly Diagnostic[];
}

/**
 * Compiles the Conn3x configuration in a directory and returns the generated files without writing them to disk.
 * Configuration errors are returned as diagnostics instead of being thrown.
 */
export async function compile({
  directory = ".",
  format = "hcl",
}: CompileOptions = {}): Promise<CompileResult> {
  await using plugins = await loadPlugins(directory, process.env);
  if (hasErrors(plugins.problems)) return { files: new Map(), diagnostics: plugins.problems };
  return await compileDirectory(directory, format);
}

async function compileDirectory(directory: string, format: CompileOptions["format"]): Promise<CompileResult> {
  const configuration = await loadConfiguration(directory, { kinds });
  const { diagnostics } = configuration;
  if (hasErrors(diagnostics)) return { files: new Map(), diagnostics };
  const outputs = emitTree(configuration, format === "json" ? emitJson : emitHcl);
  const files = outputs.flatMap((one) =>
    [...one.outputs].map(([name, text]) => [join(one.directory, name), text] as const),
  );
  return { files: new Map(files), diagnostics };
}
