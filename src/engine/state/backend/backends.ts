/** @module The remote backend types that the embedded engine supports. */
import {
  type Diagnostic,
  type DiagnosticCallback,
  errorDiagnostic,
} from "../../../diagnostics/diagnostic.ts";
import { defaultWorkspace } from "../../../values/urn.ts";
import type { StateBackend } from "../state-backend.ts";
import { createHttpBackend } from "./http-backend.ts";
import { httpSpec, parseHttpSettings } from "./http-settings.ts";
import { createPgBackend } from "./pg-backend.ts";
import { parsePgSettings, pgSpec } from "./pg-settings.ts";
import { checkDynamoDbTable, createS3Backend } from "./s3/s3-backend.ts";
import { parseS3Settings } from "./s3/s3-settings.ts";
import { s3Spec } from "./s3/s3-spec.ts";
import type { BackendSettingsSchema, BackendSettingValues } from "./settings.ts";

/**
 * A remote backend type such as `http` or `pg`, with the schema of its settings and a function that creates the
 * backend.
 */
export interface BackendType {
  readonly spec: BackendSettingsSchema;
  /**
   * Creates the backend for the state of one workspace, without connecting to it. If the settings are invalid or the
   * backend type has no such workspace, reports the errors and returns undefined.
   */
  readonly backend: (
    settings: BackendSettingValues,
    environment: NodeJS.ProcessEnv,
    report: DiagnosticCallback,
    workspace: string,
  ) => StateBackend | undefined;
}

const http: BackendType = {
  spec: httpSpec,
  backend(settings, _environment, report, workspace) {
    if (workspace !== defaultWorkspace) {
      report(unsupportedWorkspaceError("http", workspace));
      return undefined;
    }
    const read = parseHttpSettings(settings, report);
    return read && createHttpBackend(read);
  },
};

const unsupportedWorkspaceError = (type: string, workspace: string): Diagnostic =>
  errorDiagnostic(
    "unsupported-workspace",
    "Backend does not support workspaces",
    `The "${type}" backend stores only the default workspace, so it cannot store the workspace "${workspace}". Unset TF_WORKSPACE and run "conn3x workspace select default", or use the local, pg or s3 backend.`,
  );

const pg: BackendType = {
  spec: pgSpec,
  backend(settings, environment, report, workspace) {
    const read = parsePgSettings(settings, environment, report);
    return read && createPgBackend(read, workspace);
  },
};

const s3: BackendType = {
  spec: s3Spec,
  backend(settings, environment, report, workspace) {
    const read = parseS3Settings(settings, environment, report);
    const refusal = read && checkDynamoDbTable(read);
    if (refusal === undefined) return read && createS3Backend(read, workspace);
    report(refusal);
    return undefined;
  },
};

/** The supported remote backends, keyed by the type label of the `backend` block. */
export const remoteBackends: ReadonlyMap<string, BackendType> = new Map([
  ["http", http],
  ["pg", pg],
  ["s3", s3],
]);

/** Checks whether the embedded engine supports a backend type. */
export const isSupportedBackend = (type: string): boolean => type === "local" || remoteBackends.has(type);
