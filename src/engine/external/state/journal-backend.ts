/**
 * @module Finds the backend in which the embedded engine would keep the journal of an external engine's state. A pg or
 * s3 backend may hold a journal from another machine, even if the embedded engine has never run in this directory.
 */
import type { Configuration } from "../../../compiler/index.ts";
import { remoteBackends } from "../../state/backend/backends.ts";
import {
  createBackend,
  readBackendDeclaration,
  resolveConfiguredBackend,
} from "../../state/backend/configured-backend.ts";
import { readEngineRecord } from "../../state/backend/saved-backend-config.ts";
import { selectedWorkspace } from "../../state/backend/workspace.ts";
import { fileBackend } from "../../state/file-backend.ts";
import type { StateBackend } from "../../state/state-backend.ts";

export interface RecoveryJournalLocation {
  readonly configuration: Pick<Configuration, "backend" | "incomplete">;
  /** The path of the state file, or undefined to use the configured backend. */
  readonly statePath: string | undefined;
  /** Defaults to the selected workspace. */
  readonly workspace?: string;
}

/** Returns the backend, or undefined if the embedded engine does not support it or its settings. */
export async function resolveJournalBackend({
  configuration,
  statePath,
  workspace = selectedWorkspace(process.env),
}: RecoveryJournalLocation): Promise<StateBackend | undefined> {
  if (statePath !== undefined) return fileBackend(statePath);
  const { usable } = await resolveConfiguredBackend(configuration, process.env, workspace);
  if (usable !== undefined || !remoteBackends.has(configuration.backend?.type ?? "")) return usable;
  let isValid = true;
  const report = (): void => {
    isValid = false;
  };
  const declaration = readBackendDeclaration(configuration.backend, report);
  const record = await readEngineRecord(process.env);
  const overrides = record?.type === declaration.type ? record.settings : {};
  const backend = createBackend(declaration, overrides, process.env, report, workspace);
  return isValid && backend?.journal.isRemote ? backend : undefined;
}
