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
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../../diagnostics/diagnostic.ts";
import { readRegularSync } from "../../../platform/files/read-regular.ts";
import type { VariableCollector } from "../../encryption/static-scope.ts";
import type { VariableInput } from "../../evaluate/variables/input-value.ts";
import { findProblemsHiddenFromEngine } from "../early-evaluation.ts";
import { mergeJournal } from "../state/external-state.ts";
import type { EngineCommandRunner } from "./engine-command-runner.ts";

/** Changes the working directory. Resolves to any warnings, and to the errors that abort the command. */
export type DirectoryUpdate = () => Promise<readonly Diagnostic[]>;

/**
 * Generates `.tf` files in memory from the `.circuit.hcl` files in the root module and all local modules.
 *
 * @param inputs the variable values for a plan. If they are given, the hosts and inventory variables are checked first.
 * @returns the update that writes the outdated files. It writes nothing if the configuration has errors, because
 *   incomplete output would overwrite valid files.
 */
export function compileFiles(
  configuration: Configuration,
  inputs?: readonly VariableInput[],
  changesHosts = false,
): DirectoryUpdate {
  const all = collectConfigurations(configuration);
  const errors = all.flatMap((each) => each.diagnostics).filter((found) => hasErrors([found]));
  if (errors.length > 0) return async () => [...new Set(errors)];
  const problems =
    inputs === undefined ? [] : findProblemsHiddenFromEngine(configuration, inputs, changesHosts);
  const generated = hasErrors(problems) ? [] : emitTree(configuration, emitWithExistingFiles);
  return async () => {
    const diagnostics = [...problems];
    for (const { directory, outputs } of generated)
      diagnostics.push(
        ...(await writeOutputs(join(configuration.directory, directory), outputs)).diagnostics,
      );
    return diagnostics;
  };
}

const emitWithExistingFiles: typeof emitHcl = (configuration, options) =>
  emitHcl(configuration, {
    ...options,
    readExisting(name) {
      try {
        return String(readRegularSync(join(configuration.directory, name)));
      } catch {
        // `writeOutputs` creates a missing file, and reports any other error.
        return undefined;
      }
    },
  });

/**
 * Returns a function that prepares the working directory. It generates the `.tf` files and, if an earlier apply was
 * killed, recovers its unsaved state changes from the journal file.
 */
export const createPrepareStep =
  (
    { configuration, inputs, loadVariables, statePath, lockTimeout }: WorkingDirectoryOptions,
    changesHosts = false,
  ) =>
  (): DirectoryUpdate => {
    const writeFiles = compileFiles(configuration, inputs, changesHosts);
    return async () => [
      ...(await writeFiles()),
      ...(await mergeJournal({ configuration, variables: loadVariables ?? [], statePath }, lockTimeout)),
    ];
  };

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
