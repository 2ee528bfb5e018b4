/** @module The remote backend types that the embedded engine supports. */
import type { Report } from "../../../diagnostics/diagnostic.ts";
import type { StateBackend } from "../state-backend.ts";
import { httpBackend } from "./http-server.ts";
import { httpSettings, httpSpec } from "./http-settings.ts";
import { pgBackend } from "./pg-server.ts";
import { pgSettings, pgSpec } from "./pg-settings.ts";
import type { BackendSpec, Settings } from "./settings.ts";

/** A type of remote backend: its settings and a factory for its instances. */
export interface BackendType {
  readonly spec: BackendSpec;
  /** Creates the backend without connecting to it. Reports invalid settings and returns undefined for them. */
  readonly backend: (
    settings: Settings,
    environment: NodeJS.ProcessEnv,
    report: Report,
  ) => StateBackend | undefined;
}

const http: BackendType = {
  spec: httpSpec,
  backend(settings, _environment, report) {
    const read = httpSettings(settings, report);
    return read && httpBackend(read);
  },
};

const pg: BackendType = {
  spec: pgSpec,
  backend(settings, environment, report) {
    const read = pgSettings(settings, environment, report);
    return read && pgBackend(read);
  },
};

/** The supported remote backends, keyed by the type label of the `backend` block. */
export const remoteBackends: ReadonlyMap<string, BackendType> = new Map([
  ["http", http],
  ["pg", pg],
]);

/** Checks whether the embedded engine supports a backend type. */
export const isOwnBackend = (type: string): boolean => type === "local" || remoteBackends.has(type);
