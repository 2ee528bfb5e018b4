/** @module Loads the configuration in the working directory and the values of its variables. */

import { type Configuration, loadConfiguration } from "../../compiler/index.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { VariableInput } from "../../engine/index.ts";
import { kinds } from "../../resources/index.ts";
import type { RepeatableOptionValues } from "../command-line/option.ts";
import { tolerateUndecrypted } from "./encrypted-variables.ts";
import { collectVariables } from "./variables.ts";

/** The configuration directory. `-chdir` has already been applied, so this is always the working directory. */
const directory = ".";

export interface ConfigurationWithVariables {
  readonly configuration: Configuration;
  /** The variable values, ordered from lowest to highest precedence. */
  readonly variables: readonly VariableInput[];
  readonly diagnostics: readonly Diagnostic[];
}

/** Loads the configuration and collects variable values from the environment, variables files and options. */
export async function readConfiguration({
  lists,
}: RepeatableOptionValues): Promise<ConfigurationWithVariables> {
  const configuration = await loadConfiguration(directory, { kinds });
  const variables = collectVariables(directory, process.env, lists, configuration.variables);
  return {
    configuration,
    variables: variables.inputs,
    diagnostics: [...configuration.diagnostics, ...variables.diagnostics],
  };
}

/** Like {@link readConfiguration}, for a command that may succeed without the values in an encrypted variables file. */
export async function readConfigurationWithOptionalSecrets(
  options: RepeatableOptionValues,
): Promise<ConfigurationWithVariables> {
  const read = await readConfiguration(options);
  return { ...read, diagnostics: tolerateUndecrypted(read.diagnostics) };
}
