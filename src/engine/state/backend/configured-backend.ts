/**
 * @module Resolves the backend that a configuration declares. As in OpenTofu, a new or changed backend is rejected
 * until `init` has run. Otherwise a plan would find an empty state and create every object again.
 */

import { existsSync } from "node:fs";
import type { BackendBlock, Configuration } from "../../../compiler/index.ts";
import type { DiagnosticCallback } from "../../../diagnostics/diagnostic.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { quoted } from "../../../diagnostics/quote-names.ts";
import { systemErrorText } from "../../../diagnostics/system-error.ts";
import {
  checkConfiguredPath,
  type FileAccessMode,
  isCheckoutUntrusted,
} from "../../../platform/files/file-access-boundary.ts";
import { defaultStatePath, fileBackend } from "../file-backend.ts";
import { BackendError, type StateBackend } from "../state-backend.ts";
import { remoteBackends } from "./backends.ts";
import { readRecord, type SavedBackendConfig } from "./saved-backend-config.ts";
import {
  type BackendSettingsSchema,
  type BackendSettingValues,
  readBlockSettings,
  withEnvironment,
} from "./settings.ts";

export type BackendResolution =
  | { readonly usable: StateBackend; readonly problems?: undefined }
  | { readonly usable?: undefined; readonly problems: readonly Diagnostic[] };

/** The backend type and the settings that a configuration's `backend` block declares. */
export interface BackendDeclaration {
  readonly type: string;
  readonly block: BackendSettingValues;
}

/** The settings of OpenTofu's `local` backend, without those for workspaces. */
const localSpec: BackendSettingsSchema = { path: { type: { kind: "string" } } };

/**
 * Returns the configured backend. Returns errors instead if its settings are invalid or have changed since
 * `conn3x init` was run.
 */
export async function resolveConfiguredBackend(
  configuration: Pick<Configuration, "backend" | "incomplete">,
  environment: NodeJS.ProcessEnv,
): Promise<BackendResolution> {
  const problems: Diagnostic[] = [];
  const report: DiagnosticCallback = (diagnostic) => problems.push(diagnostic);
  const { record, problem } = await readRecord();
  if (problem !== undefined) return { problems: [problem] };
  const { backend, incomplete } = configuration;
  // The `backend` block may be in a file that failed to parse, so fall back to the settings that `conn3x init` saved.
  const declaration =
    incomplete && backend === undefined && record !== undefined
      ? record
      : readBackendDeclaration(backend, report);
  if (problems.length > 0) return { problems };
  if (isCheckoutUntrusted() && remoteBackends.has(declaration.type))
    return { problems: [untrustedBackendError] };
  const change = detectBackendChange(record, declaration);
  if (change !== undefined) return { problems: [initRequiredError(change, declaration)] };
  const usable = createBackend(declaration, record?.given ?? {}, environment, report);
  return usable === undefined ? { problems } : { usable: usable };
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
 * Creates a backend from its block, the `-backend-config` overrides and the environment.
 *
 * @returns undefined after reporting invalid settings
 */
export function createBackend(
  { type, block }: BackendDeclaration,
  overrides: BackendSettingValues,
  environment: NodeJS.ProcessEnv,
  report: DiagnosticCallback,
): StateBackend | undefined {
  const backend = remoteBackends.get(type);
  if (backend === undefined) return localBackend(String(block.path ?? defaultStatePath));
  if (isCheckoutUntrusted()) return createFailingBackend(untrustedBackendError);
  let isValid = true;
  const trackErrors: DiagnosticCallback = (diagnostic) => {
    isValid = false;
    report(diagnostic);
  };
  const settings = withEnvironment({ ...block, ...overrides }, backend.spec, environment, trackErrors);
  return isValid ? backend.backend(settings, environment, trackErrors) : undefined;
}

/**
 * Returns the local backend for a configured state path. If the path is outside the directories that Conn3x may write
 * to, acquiring the lock fails, which prevents any write.
 */
function localBackend(path: string): StateBackend {
  const backend = fileBackend(path);
  const unreadable = checkStatePath(path, "read");
  if (unreadable !== undefined) return createFailingBackend(unreadable);
  // Reject a state file in an untrusted checkout. It could be malicious, because state values are not validated and a
  // refresh passes them to scripts on hosts.
  if (isCheckoutUntrusted() && [path, backend.journal.name].some((file) => existsSync(file)))
    return createFailingBackend(untrustedStateError(path));
  const problem = checkStatePath(path, "write");
  return problem === undefined ? backend : { ...backend, lock: async () => ({ problem }) };
}

function checkStatePath(path: string, access: FileAccessMode): Diagnostic | undefined {
  try {
    checkConfiguredPath(path, access);
    return undefined;
  } catch (error) {
    const detail = `${path}: ${systemErrorText(error)}. If you trust this state file, pass its resolved path with -state=PATH.`;
    return errorDiagnostic("untrusted-state-path", "Unsafe state path", detail);
  }
}

const trustedCopyAdvice =
  'Run "conn3x state pull" in a trusted checkout, save the output to a file outside the untrusted checkout, and pass that file with -state=PATH.';

const untrustedBackendError = errorDiagnostic(
  "untrusted-remote-backend",
  "Remote backend not allowed with -untrusted",
  `The untrusted checkout controls the backend address, so it could send the credentials in your environment to any server. ${trustedCopyAdvice}`,
);

const untrustedStateError = (path: string): Diagnostic =>
  errorDiagnostic(
    "untrusted-state-in-checkout",
    "State in the checkout not allowed with -untrusted",
    `${path} or its journal may have been committed by the checkout's author, so it cannot be trusted. ${trustedCopyAdvice}`,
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

/** Returns a placeholder backend on which every operation fails with the given error. */
export const createFailingBackend = (problem: Diagnostic): StateBackend => {
  const refuse = (): never => {
    throw new BackendError(problem.code, problem.summary, problem.detail);
  };
  return {
    ...fileBackend(""),
    lock: async () => ({ problem }),
    forceUnlock: async () => problem,
    read: async () => ({ problem }),
    readCurrentHash: refuse,
    write: refuse,
  };
};
