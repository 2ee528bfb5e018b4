/** @module Opens the backend and the Temporal service that the configuration in the working directory names. */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { diagnosticJson } from "../../diagnostics/json.ts";
import {
  BackendError,
  connectToTemporal,
  type FleetStorage,
  openFleetStorage,
  readTemporalSettings,
  type TemporalClient,
  type TrustError,
} from "../../engine/fleet/index.ts";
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

/** Connects to Temporal for the duration of `callback`. Reports a `BackendError`, and then returns 1. */
export async function withTemporal(
  { options, terminal }: CommandContext,
  callback: (temporal: TemporalClient, directory: ConfigurationWithVariables) => Promise<ExitCode>,
): Promise<ExitCode> {
  try {
    const directory = await readConfigurationWithOptionalSecrets(options);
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
