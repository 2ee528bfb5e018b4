/**
 * @module Resolves the backend that a configuration declares. As in OpenTofu, a new or changed backend is rejected
 * until `init` has run. Otherwise a plan would find an empty state and create every object again.
 */

import type { BackendBlock, Configuration } from "../../../compiler/index.ts";
import type { DiagnosticCallback } from "../../../diagnostics/diagnostic.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { quoted } from "../../../diagnostics/quote-names.ts";
import { isCheckoutUntrusted } from "../../../platform/files/file-access-boundary.ts";
import type { StateBackend } from "../state-backend.ts";
import { remoteBackends } from "./backends.ts";
import { createFailingBackend, trustedCopyAdvice } from "./failing-backend.ts";
import { createLocalBackend, localSpec } from "./local-backend.ts";
import { readRecord, type SavedBackendConfig } from "./saved-backend-config.ts";
import { type BackendSettingValues, readBlockSettings, withEnvironment } from "./settings.ts";
import { selectedWorkspace } from "./workspace.ts";

export type BackendResolution =
  | { readonly usable: StateBackend; readonly problems?: undefined }
  | { readonly usable?: undefined; readonly problems: readonly Diagnostic[] };

/** The backend type and the settings that a configuration's `backend` block declares. */
export interface BackendDeclaration {
  readonly type: string;
  readonly block: BackendSettingValues;
}

/**
 * Returns the configured backend. Returns errors instead if its settings are invalid or have changed since
 * `conn3x init` was run.
 * @param workspace the workspace whose state the backend stores. Defaults to the selected workspace.
 */
export async function resolveConfiguredBackend(
  configuration: Pick<Configuration, "backend" | "incomplete">,
  environment: NodeJS.ProcessEnv,
  workspace = selectedWorkspace(environment),
): Promise<BackendResolution> {
  const problems: Diagnostic[] = [];
  const report: DiagnosticCallback = (diagnostic) => problems.push(diagnostic);
  const found = await readInitializedBackend(configuration, report);
  const usable = found && createBackend(found.declaration, found.overrides, environment, report, workspace);
  return usable === undefined ? { problems } : { usable };
}

/**
 * Returns the declared backend and the `-backend-config` overrides of `conn3x init`.
 * @returns undefined after reporting why the backend cannot be used
 */
export async function readInitializedBackend(
  configuration: Pick<Configuration, "backend" | "incomplete">,
  report: DiagnosticCallback,
): Promise<
  { readonly declaration: BackendDeclaration; readonly overrides: BackendSettingValues } | undefined
> {
  const { record, problem } = await readRecord();
  const problems = problem === undefined ? [] : [problem];
  const refuse = (): undefined => void problems.forEach((one) => void report(one));
  if (problems.length > 0) return refuse();
  const { backend, incomplete } = configuration;
  // The `backend` block may be in a file that failed to parse, so fall back to the settings that `conn3x init` saved.
  const declaration =
    incomplete && backend === undefined && record !== undefined
      ? record
      : readBackendDeclaration(backend, (diagnostic) => problems.push(diagnostic));
  if (problems.length > 0) return refuse();
  const change = detectBackendChange(record, declaration);
  if (isCheckoutUntrusted() && remoteBackends.has(declaration.type)) problems.push(untrustedBackendError);
  else if (change !== undefined) problems.push(initRequiredError(change, declaration));
  return problems.length > 0 ? refuse() : { declaration, overrides: record?.given ?? {} };
}

/** Reads the type and settings of a `backend` block. A missing block means the `local` backend. */
export function readBackendDeclaration(
  backend: BackendBlock | undefined,
  report: DiagnosticCallback,
): BackendDeclaration {
  if (backend === undefined) return { type: "local", block: {} };
  const spec = remoteBackends.get(backend.type)?.spec ?? localSpec;
  return { type: backend.type, block: readBlockSettings(backend, spec, report) };
}

/**
 * Creates the backend for one workspace's state from its block, the `-backend-config` overrides and the environment.
 *
 * @returns undefined after reporting invalid settings
 */
export function createBackend(
  { type, block }: BackendDeclaration,
  overrides: BackendSettingValues,
  environment: NodeJS.ProcessEnv,
  report: DiagnosticCallback,
  workspace: string,
): StateBackend | undefined {
  const backend = remoteBackends.get(type);
  if (backend === undefined) return createLocalBackend(block, workspace);
  if (isCheckoutUntrusted()) return createFailingBackend(untrustedBackendError);
  let isValid = true;
  const trackErrors: DiagnosticCallback = (diagnostic) => {
    isValid = false;
    report(diagnostic);
  };
  const settings = withEnvironment({ ...block, ...overrides }, backend.spec, environment, trackErrors);
  return isValid ? backend.backend(settings, environment, trackErrors, workspace) : undefined;
}

const untrustedBackendError = errorDiagnostic(
  "untrusted-remote-backend",
  "Remote backend not allowed with -untrusted",
  `The untrusted checkout controls the backend address, so it could send the credentials in your environment to any server. ${trustedCopyAdvice}`,
);

/** Whether a backend has never been initialised (`new`) or its settings have changed since `init` (`other`). */
export type BackendReinitReason = "new" | "other";

/** Compares the declared backend with the one that `init` recorded. Returns undefined if they match. */
export function detectBackendChange(
  record: SavedBackendConfig | undefined,
  { type, block }: BackendDeclaration,
): BackendReinitReason | undefined {
  // A local state file can be used without running `init`.
  if (record === undefined) return remoteBackends.has(type) ? "new" : undefined;
  return record.type === type && areSettingsEqual(record.block, block) ? undefined : "other";
}

export const areSettingsEqual = (a: BackendSettingValues, b: BackendSettingValues): boolean =>
  serializeSorted(a) === serializeSorted(b);

const serializeSorted = (settings: BackendSettingValues): string =>
  JSON.stringify(Object.entries(settings).sort(([a], [b]) => (a < b ? -1 : 1)));

const initRequiredError = (change: BackendReinitReason, { type }: BackendDeclaration): Diagnostic =>
  change === "new"
    ? errorDiagnostic(
        "backend-init-required",
        "Backend initialization required",
        `The ${quoted(type)} backend has not been initialised in this directory. Run "conn3x init", and use -backend-config for any settings that are not in the backend block.`,
      )
    : errorDiagnostic(
        "backend-configuration-changed",
        "Backend configuration has changed",
        'The backend configuration has changed since "conn3x init" was last run. Run "conn3x init -migrate-state" to copy the state to the new backend, or "conn3x init -reconfigure" to use the new backend without copying.',
      );
