/**
 * @module Finds the backend in which the embedded engine would keep the journal of an external engine's state. A pg or
 * s3 backend may hold a journal from another machine, even if the embedded engine has never run in this directory.
 */
import { join } from "node:path";
import type { Configuration } from "../../../compiler/index.ts";
import { isJsonObject } from "../../../values/json/json-tree.ts";
import { remoteBackends } from "../../state/backend/backends.ts";
import {
  createBackend,
  readBackendDeclaration,
  resolveConfiguredBackend,
} from "../../state/backend/configured-backend.ts";
import type { BackendSettingValues } from "../../state/backend/settings.ts";
import { selectedWorkspace } from "../../state/backend/workspace.ts";
import { fileBackend } from "../../state/file-backend.ts";
import type { StateBackend } from "../../state/state-backend.ts";
import { readTextIfExists } from "../../state/state-file-text.ts";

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
  const overrides = await readEngineSettings(declaration.type);
  const backend = createBackend(declaration, overrides, process.env, report, workspace);
  return isValid && backend?.journal.isRemote ? backend : undefined;
}

/** Returns the settings that the engine's `init` recorded for a backend type, including those of `-backend-config`. */
async function readEngineSettings(type: string): Promise<BackendSettingValues> {
  try {
    const text = await readTextIfExists(join(process.env.TF_DATA_DIR || ".terraform", "terraform.tfstate"));
    const { backend } = JSON.parse(text ?? "{}", (_name, value) => value ?? undefined);
    return backend?.type === type && isJsonObject(backend.config) ? backend.config : {};
  } catch {
    // The engine reports a record that it cannot read.
    return {};
  }
}
