/** @module The remote backend types that the embedded engine supports. */
import type { DiagnosticCallback } from "../../../diagnostics/diagnostic.ts";
import type { StateBackend } from "../state-backend.ts";
import { createHttpBackend } from "./http-backend.ts";
import { httpSpec, parseHttpSettings } from "./http-settings.ts";
import { createPgBackend } from "./pg-backend.ts";
import { parsePgSettings, pgSpec } from "./pg-settings.ts";
import type { BackendSettingsSchema, BackendSettingValues } from "./settings.ts";

/**
 * A remote backend type such as `http` or `pg`, with the schema of its settings and a function that creates the
 * backend.
 */
export interface BackendType {
  readonly spec: BackendSettingsSchema;
  /**
   * Creates the backend without connecting to it. If the settings are invalid, reports the errors and returns
   * undefined.
   */
  readonly backend: (
    settings: BackendSettingValues,
    environment: NodeJS.ProcessEnv,
    report: DiagnosticCallback,
  ) => StateBackend | undefined;
}

const http: BackendType = {
  spec: httpSpec,
  backend(settings, _environment, report) {
    const read = parseHttpSettings(settings, report);
    return read && createHttpBackend(read);
  },
};

const pg: BackendType = {
  spec: pgSpec,
  backend(settings, environment, report) {
    const read = parsePgSettings(settings, environment, report);
    return read && createPgBackend(read);
  },
};

/** The supported remote backends, keyed by the type label of the `backend` block. */
export const remoteBackends: ReadonlyMap<string, BackendType> = new Map([
  ["http", http],
  ["pg", pg],
]);

/** Checks whether the embedded engine supports a backend type. */
export const isSupportedBackend = (type: string): boolean => type === "local" || remoteBackends.has(type);
