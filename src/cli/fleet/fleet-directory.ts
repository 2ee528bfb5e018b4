/** @module Opens the backend and the Temporal service that the configuration in the working directory names. */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { diagnosticJson } from "../../diagnostics/json.ts";
import {
  BackendError,
  connectToTemporal,
  type FleetStorage,
  missingFleetBlockError,
  openFleetStorage,
  readTemporalSettings,
  type TemporalClient,
  type TrustError,
  withStorage,
} from "../../fleet/index.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import {
  type ConfigurationWithVariables,
  readConfigurationWithOptionalSecrets,
} from "../configuration/configuration.ts";

/**
 * Opens the storage of a workspace. The caller must close it.
 * @throws BackendError, also if the configuration has an error, which could hide its `encryption` block
 */
export function openDirectoryStorage(
  directory: ConfigurationWithVariables,
  workspace: string,
): Promise<FleetStorage> {
  throwFirstError(directory.diagnostics);
  return openFleetStorage(directory, workspace);
}

/** Opens the storage of the selected workspace for the duration of `callback`. Reports an expected error, and then returns 1. */
export async function withDirectoryStorage(
  { options, terminal }: CommandContext,
  callback: (storage: FleetStorage, directory: ConfigurationWithVariables) => Promise<ExitCode>,
): Promise<ExitCode> {
  const directory = await readConfigurationWithOptionalSecrets(options);
  const errors = directory.diagnostics.filter(({ severity }) => severity === "error");
  if (errors.length === 0 && directory.configuration.fleet === undefined) errors.push(missingFleetBlockError);
  const { result = 1, diagnostics } =
    errors.length > 0
      ? { diagnostics: errors }
      : await withStorage(directory, (storage) => callback(storage, directory));
  terminal.report(diagnostics);
  return result;
}

/**
 * Connects to Temporal for the duration of `callback`. Reports a `BackendError`, and then returns 1.
 * @param loaded the configuration if the caller has read it, because a variables file may be a pipe
 */
export async function withTemporal(
  { options, terminal }: CommandContext,
  callback: (temporal: TemporalClient, directory: ConfigurationWithVariables) => Promise<ExitCode>,
  loaded?: ConfigurationWithVariables,
): Promise<ExitCode> {
  try {
    const directory = loaded ?? (await readConfigurationWithOptionalSecrets(options));
    // An error elsewhere in the configuration must not prevent the cancellation of a run.
    if (directory.configuration.fleet === undefined) throwFirstError(directory.diagnostics);
    const temporal = await connectToTemporal(readTemporalSettings(directory.configuration, process.env));
    return await callback(temporal, directory).finally(temporal.close);
  } catch (error) {
    if (!(error instanceof BackendError)) throw error;
    terminal.report([error.diagnostic]);
    return 1;
  }
}

/**
 * Throws the first error, with its location in the detail.
 * @param ErrorType the class of the error. Workers retry a `BackendError`, but not a `TrustError`.
 */
export function throwFirstError(
  diagnostics: readonly Diagnostic[],
  ErrorType: typeof BackendError | typeof TrustError = BackendError,
): void {
  const error = diagnostics.find(({ severity }) => severity === "error");
  if (error === undefined) return;
  const { summary, detail, range } = diagnosticJson(error);
  const location = range === undefined ? "" : `${range.filename}:${range.start.line}: `;
  throw new ErrorType(error.code, summary, location + detail);
}
