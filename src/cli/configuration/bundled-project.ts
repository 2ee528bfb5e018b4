/** @module Loads the project of a verified bundle on a worker. Import it only with `import()`. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { type Configuration, loadConfiguration } from "../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { SourceFile } from "../../diagnostics/source.ts";
import type { Project, VariableInput } from "../../engine/index.ts";
import { type BundledInputs, type BundledVariable, filterBundleReads } from "../../fleet/index.ts";
import { writeFileSync } from "../../platform/files/write.ts";
import { settingsFile } from "../../plugins/settings-file.ts";
import { kinds } from "../../resources/index.ts";
import { decryptVariables } from "./encrypted-variables.ts";
import { selectProcedure } from "./procedures.ts";
import type { CollectedVariables } from "./variables-syntax.ts";

/**
 * Loads the plug-ins, the configuration and the variables of a bundle. Call it once per process, after changing to the
 * bundle's configuration directory. From then on, the process cannot read the paths that the bundle omits.
 *
 * @param environment the worker's environment. Its `TF_VAR_` variables set only ephemeral variables.
 * @param pluginRefusal the reason why plug-ins are forbidden, if they are
 * @returns the project, which must not be used if the diagnostics contain an error
 */
export async function loadBundledProject(
  { sources, files, scratchDirectory }: BundledInputs,
  environment: NodeJS.ProcessEnv = process.env,
  pluginRefusal?: string,
): Promise<{ readonly project: Project; readonly diagnostics: readonly Diagnostic[] }> {
  filterBundleReads(files);
  const pluginProblems = existsSync(settingsFile)
    ? (await (await import("../../plugins/load-plugins.ts")).loadPlugins(".", environment, pluginRefusal))
        .problems
    : [];
  const configuration = await loadConfiguration(".", { kinds });
  const ephemeral = readEphemeralVariables(configuration, environment);
  const parts = sources.map((bundled, index): CollectedVariables => {
    if (bundled.kind === "encrypted-file") {
      // The sops program, which handles the keys of cloud services, reads the file by its path.
      const path = join(scratchDirectory, String(index));
      writeFileSync(path, bundled.text, { mode: 0o600 });
      return decryptVariables(bundled.source, Buffer.from(bundled.text), configuration.variables, path);
    }
    const input =
      bundled.kind === "value" ? restoreInput(bundled) : ephemeral.find(({ name }) => name === bundled.name);
    return { inputs: input === undefined ? [] : [input], diagnostics: [], incomplete: false };
  });
  const variables = [...ephemeral, ...parts.flatMap(({ inputs }) => inputs)];
  const unset = sources
    .flatMap((bundled) => (bundled.kind === "ephemeral" ? bundled.name : []))
    .filter((name) => !variables.some((input) => input.name === name));
  return {
    project: { configuration, variables, variableOptions: [], statePath: undefined },
    diagnostics: [
      ...pluginProblems,
      ...configuration.diagnostics,
      ...parts.flatMap((part) => part.diagnostics),
      ...unset.map(missingEphemeralError),
    ],
  };
}

/** Returns the project of one procedure in a bundle, which must not be used if the diagnostics contain an error. */
export async function selectBundledProcedure(
  root: Project,
  name: string,
): ReturnType<typeof loadBundledProject> {
  const { diagnostics, ...own } = await selectProcedure({ ...root, diagnostics: [] }, name);
  return { project: { ...root, ...own, root }, diagnostics };
}

const readEphemeralVariables = (
  { variables }: Configuration,
  environment: NodeJS.ProcessEnv,
): readonly VariableInput[] =>
  [...variables.values()].flatMap(({ name, ephemeral }) => {
    const source = `TF_VAR_${name}`;
    const text = environment[source];
    return ephemeral && text !== undefined ? { name, text, source } : [];
  });

/** Gives a value from a variables file a location in a file that has only this value, on its original line. */
function restoreInput({ kind, line, ...input }: BundledVariable & { kind: "value" }): VariableInput {
  if (line === undefined) return input;
  const before = `${"\n".repeat(line - 1)}${input.name} = `;
  const file = new SourceFile(input.source, before + input.text, 0, "values");
  return { ...input, range: { file, start: before.length, end: file.text.length } };
}

const missingEphemeralError = (name: string): Diagnostic =>
  errorDiagnostic(
    "missing-variable-value",
    `No value for variable "${name}"`,
    `The variable is ephemeral, so its value is not sent to the workers. Set TF_VAR_${name} in the environment of each worker, or move the value to a sops file and pass it with -var-file.`,
  );
