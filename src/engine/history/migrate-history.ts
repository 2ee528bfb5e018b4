/** @module Copies the history to the new backend of `conn3x init -migrate-state`, with any engine. */

import { readdir } from "node:fs/promises";
import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { mapConcurrently } from "../../values/map-concurrently.ts";
import { defaultWorkspace } from "../../values/urn.ts";
import { embeddedEngine } from "../embedded/embedded-engine.ts";
import type { EncryptionInputs } from "../encryption/load-keyring.ts";
import type { Engine, Project } from "../engine.ts";
import { isSupportedBackend } from "../state/backend/backends.ts";
import { type BackendDeclaration, createBackend } from "../state/backend/configured-backend.ts";
import { readEngineRecord, readRecord } from "../state/backend/saved-backend-config.ts";
import { listWorkspaces } from "../state/backend/workspace-operations.ts";
import { isEncrypted, withEncryption } from "./encrypted-store.ts";
import { openHistoryKeyring } from "./history-keyring.ts";
import { type HistoryStore, recordBatchSize } from "./history-store.ts";
import { fallbackDirectory, type HistoryLocation, selectStore } from "./open-history.ts";
import { describeStoreError } from "./record-format.ts";
import { withTimeout } from "./run-recording.ts";

/** The backend that the last `init` has recorded, and its workspaces. */
export interface PreviousBackend extends BackendDeclaration {
  readonly workspaces: readonly string[];
}

/** Finds the backend that a migration starts from. Call it before the engine's `init`, which replaces the record. */
export async function findPreviousBackend(engine: Engine): Promise<PreviousBackend> {
  const { record } = await readRecord();
  const { type = "local", settings: block = {} } =
    (engine.name === embeddedEngine.name
      ? record && { type: record.type, settings: { ...record.block, ...record.given } }
      : await readEngineRecord(process.env)) ?? {};
  // The engine reports invalid settings and an unavailable backend.
  const backend = createBackend({ type, block }, {}, process.env, () => undefined, defaultWorkspace);
  const workspaces = isSupportedBackend(type)
    ? backend && (await listWorkspaces(backend)).names
    : await readdir(fallbackDirectory)
        .then((names) => names.map(decodeURIComponent))
        .catch(() => []);
  return { type, block, workspaces: workspaces ?? [defaultWorkspace] };
}

/**
 * Copies the history of each workspace. It never rejects.
 * @param onCopied receives the number of runs that were copied to a store, and the store's name
 * @returns a warning if a history could not be copied
 */
export async function migrateHistory(
  {
    project,
    ...others
  }: Omit<HistoryLocation, "project"> & {
    readonly project: EncryptionInputs & Pick<Project, "configuration">;
  },
  previous: PreviousBackend,
  onCopied: (runs: number, destination: string) => void,
): Promise<readonly Diagnostic[]> {
  // The variables are loaded only if a key needs them.
  const location = { ...others, project: { ...project, variables: [], statePath: undefined } };
  const opened: HistoryStore[] = [];
  try {
    const keyring = await openHistoryKeyring(project);
    for (const workspace of previous.workspaces) {
      const environment = { ...process.env, TF_WORKSPACE: workspace };
      const source = await selectStore(location, environment, previous);
      const target = await selectStore(location, environment);
      opened.push(source, target);
      if (source.name === target.name) continue;
      const runs = await copyRecords(source, target, withEncryption(target, keyring));
      if (runs > 0) onCopied(runs, target.name);
    }
    return [];
  } catch (error) {
    const detail = `${describeStoreError(error, "The history")}\n\nThe state was migrated, and the previous history is unchanged. To copy it, restore the previous backend settings and run "conn3x init -reconfigure". Then repeat the migration.`;
    return [warningDiagnostic("history-write-failed", "Failed to copy the history", detail)];
  } finally {
    for (const store of opened) await withTimeout(store.close()).catch(() => undefined);
  }
}

/** The summary is last, so that a record is listed only when it is complete. */
const copiedParts = ["key", "maintenance", "index", "changes", "summary"] as const;

/**
 * Copies the parts that the target lacks, and returns the number of new runs. Encrypted parts and their keys are copied
 * as they are, so that records which this user cannot read are not lost. Other parts are written through `encrypting`.
 */
async function copyRecords(
  source: HistoryStore,
  target: HistoryStore,
  encrypting: HistoryStore,
): Promise<number> {
  const existing = new Set(await withTimeout(target.list()));
  let runs = 0;
  await mapConcurrently(await withTimeout(source.list()), recordBatchSize, async (key) => {
    for (const part of copiedParts) {
      const text = await withTimeout(source.read(key, part));
      if (text === undefined || (existing.has(key) && (await withTimeout(target.read(key, part))))) continue;
      await withTimeout((part === "key" || isEncrypted(text) ? target : encrypting).write(key, part, text));
      if (part === "summary") runs++;
    }
  });
  return runs;
}
