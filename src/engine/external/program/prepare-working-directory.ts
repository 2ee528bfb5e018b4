/**
 * @module Prepares the working directory for OpenTofu or Terraform by generating the `.tf` files and running `init`.
 */

import { join } from "node:path";
import {
  type Configuration,
  collectConfigurations,
  emitHcl,
  emitTree,
  writeOutputs,
} from "../../../compiler/index.ts";
import { providerSchema } from "../../../core/index.ts";
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../../diagnostics/diagnostic.ts";
import type { VariableCollector } from "../../encryption/static-scope.ts";
import type { VariableInput } from "../../evaluate/variables/input-value.ts";
import { validateHosts } from "../../validate.ts";
import { mergeJournal } from "../state/external-state.ts";
import type { EngineCommandRunner } from "./engine-command-runner.ts";
import { findUnevaluatedUses } from "./unevaluated-uses.ts";

const provider = { schema: providerSchema };

/**
 * Generates `.tf` files from the `.circuit.hcl` files in the root module and all local modules, skipping files that are
 * up to date. Nothing is written if the configuration has errors, because incomplete output would overwrite valid
 * files.
 *
 * @param inputs the variable values for a plan. If they are given, the `hosts` arguments are validated first, because
 *   OpenTofu and Terraform treat them as untyped maps.
 * @returns the diagnostics from validating the configuration and writing the files
 */
export async function writeCompiledFiles(
  configuration: Configuration,
  inputs?: readonly VariableInput[],
): Promise<readonly Diagnostic[]> {
  const all = collectConfigurations(configuration);
  const errors = all.flatMap((each) => each.diagnostics).filter((found) => hasErrors([found]));
  if (errors.length > 0) return [...new Set(errors)];
  const diagnostics: Diagnostic[] = [];
  if (inputs !== undefined)
    diagnostics.push(...validateHosts({ configuration, variables: inputs, provider }));
  if (inputs !== undefined && !hasErrors(diagnostics))
    diagnostics.push(...findUnevaluatedUses(configuration, inputs));
  if (hasErrors(diagnostics)) return diagnostics;
  for (const { directory, outputs } of emitTree(configuration, emitHcl)) {
    diagnostics.push(...(await writeOutputs(join(configuration.directory, directory), outputs)).diagnostics);
  }
  return diagnostics;
}

/**
 * Returns a function that prepares the working directory. It generates the `.tf` files and, if an earlier apply was
 * killed, recovers its unsaved state changes from the journal file.
 */
export const createPrepareStep =
  ({ configuration, inputs, loadVariables, statePath, lockTimeout }: WorkingDirectoryOptions) =>
  async (): Promise<readonly Diagnostic[]> => [
    ...(await writeCompiledFiles(configuration, inputs)),
    ...(await mergeJournal({ configuration, variables: loadVariables ?? [], statePath }, lockTimeout)),
  ];

interface WorkingDirectoryOptions {
  readonly configuration: Configuration;
  /** The variable values, which are provided before a plan so that the hosts can be validated. */
  readonly inputs?: readonly VariableInput[];
  /** Collects the values of all variables, in case an encrypted journal has to be recovered. */
  readonly loadVariables?: VariableCollector;
  readonly statePath: string | undefined;
  /** The time to wait for the state lock, in milliseconds. */
  readonly lockTimeout: number;
}

/**
 * Checks whether `init` must run, which is the case if the configuration uses other providers, modules or a backend.
 * The Conn3x provider runs in this process and needs no installation.
 */
export const needsInitialising = ({ unsupportedBlocks, modules, backend }: Configuration): boolean =>
  unsupportedBlocks.length > 0 || modules.size > 0 || backend !== undefined;

/**
 * Runs the engine's `init` to install other providers and modules and to configure the backend. Returns errors if it
 * fails.
 */
export async function initialise(
  engine: EngineCommandRunner,
  initOptions: readonly string[] = [],
): Promise<readonly Diagnostic[]> {
  const command = ["init", "-input=false", "-json", ...initOptions];
  const { status, diagnostics } = await engine.stream(command, () => undefined);
  if (status === 0) return [];
  const { product, path } = engine.program;
  const failed = errorDiagnostic(
    "engine-init-failed",
    `Failed to initialise ${product}`,
    `Conn3x ran "${path} init" to set up providers, modules and the backend, but the command failed. Its errors follow.`,
  );
  return hasErrors(diagnostics) ? [failed, ...diagnostics] : [failed];
}
