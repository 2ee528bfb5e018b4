/** @module Stores the hosts that procedures have left in maintenance next to the records of the history. */
import type { Configuration } from "../../compiler/index.ts";
import { warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { HostInMaintenance } from "../apply-outcome.ts";
import { type ProcedureMaintenanceStore, selectDeclared } from "../maintenance/procedure-maintenance.ts";
import { BackendError } from "../state/state-backend.ts";
import { isEncrypted } from "./encrypted-store.ts";
import type { HistoryStore } from "./history-store.ts";
import { type HistoryLocation, openHistory } from "./open-history.ts";
import { describeStoreError, formatPart, parsePart } from "./record-format.ts";
import { withTimeout } from "./run-recording.ts";

/** This is not the key of a run, so the record is not listed and does not expire. */
export const maintenanceRecordKey = "procedures";

/**
 * Creates the store, or returns undefined if the history is disabled or there are no procedures.
 *
 * @param root the root module, which declares the procedures
 */
export function createMaintenanceStore(
  location: HistoryLocation,
  root: Configuration,
): ProcedureMaintenanceStore | undefined {
  if (location.settings.enabled === false || !root.procedures?.length) return undefined;
  async function withHistory<T>(work: (store: HistoryStore) => Promise<T>) {
    const store = await openHistory(location);
    try {
      return await withTimeout(work(store));
    } finally {
      await withTimeout(store.close()).catch(() => undefined);
    }
  }
  return {
    read: async () => selectDeclared(await withHistory(readAll).catch(() => []), root),
    update: (edit) =>
      withHistory(async (store) =>
        store.write(
          maintenanceRecordKey,
          "maintenance",
          formatPart("maintenance", edit(await readAll(store))),
        ),
      ).then(
        () => undefined,
        (error: unknown) =>
          warningDiagnostic(
            "maintenance-write-failed",
            "Failed to record the hosts in maintenance",
            `${describeStoreError(error, "The history")}\n\nThe procedure was not affected, but later runs may not report correctly which hosts it has left in maintenance.`,
          ),
      ),
  };
}

/** Reads the record. A damaged one counts as empty, but an encrypted one is an error, so that it is not replaced. */
async function readAll(store: HistoryStore): Promise<readonly HostInMaintenance[]> {
  const text = (await store.read(maintenanceRecordKey, "maintenance")) ?? "";
  if (!isEncrypted(text)) return parsePart("maintenance", text) ?? [];
  throw new BackendError(
    "history-passphrase-missing",
    "Missing passphrase for the history",
    `The record "${maintenanceRecordKey}" in ${store.name} is encrypted with another key. Add that key in a fallback block, set CONN3X_HISTORY_PASSPHRASE if it was used, or delete the record.`,
  );
}
