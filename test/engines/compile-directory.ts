/**
 * @module Compiles the circuits of a directory, as `conn3x compile` does.
 */
import { emitHcl } from "../../src/compiler/emit/hcl.ts";
import { emitTree } from "../../src/compiler/emit/module-tree-files.ts";
import { writeOutputs } from "../../src/compiler/outputs/write-generated-files.ts";
import { loadConfiguration } from "../../src/compiler/source/load-configuration.ts";
import { hasErrors } from "../../src/diagnostics/diagnostic.ts";
import { kinds } from "../../src/resources/index.ts";

/**
 * Compiles the circuits in a directory and writes the generated files next to them.
 * @throws Error if the configuration has errors
 */
export async function compileDirectory(directory: string): Promise<void> {
  const configuration = await loadConfiguration(directory, { kinds });
  const { diagnostics } = await writeOutputs(directory, emitTree(configuration, emitHcl)[0]!.outputs);
  const all = [...configuration.diagnostics, ...diagnostics];
  if (hasErrors(all)) throw new Error(JSON.stringify(all.map(({ summary, detail }) => [summary, detail])));
}
