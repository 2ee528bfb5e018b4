/** @module Reads the record of the run that a user names. */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatNameList } from "../../diagnostics/name-list.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import { type ChangeFilter, type RunRecord, readRun, type UnreadableRecord } from "./find-runs.ts";
import { type HistoryStore, listRecordKeys } from "./history-store.ts";

/**
 * Reads one record, and keeps the changes that match the filter.
 * @param prefix the start of a run ID, or `latest`
 * @returns the record and its key in the store, or an error unless exactly one run matches
 * @throws BackendError if the store cannot be read
 */
export async function readRunById(
  store: HistoryStore,
  prefix: string,
  filter: ChangeFilter,
): Promise<{ readonly key: string; readonly record: RunRecord | UnreadableRecord } | Diagnostic> {
  const key = await resolveRunId(store, prefix);
  return typeof key === "string" ? { key, record: await readRun(store, key, filter) } : key;
}

async function resolveRunId(store: HistoryStore, prefix: string): Promise<string | Diagnostic> {
  const keys = await listRecordKeys(store);
  const found =
    prefix === "latest" ? keys.slice(0, 1) : keys.filter(({ id }) => id.startsWith(prefix.toLowerCase()));
  if (found.length === 1) return found[0]!.key;
  return found.length === 0
    ? errorDiagnostic(
        "history-run-not-found",
        "Run not found",
        `No run in ${store.name} matches ${quoted(prefix)}. Run "conn3x history" to list the recorded runs.`,
      )
    : errorDiagnostic(
        "history-run-ambiguous",
        "Ambiguous run ID",
        `The prefix ${quoted(prefix)} matches the runs ${formatNameList(found.map(({ id }) => id))}. Use a longer prefix.`,
      );
}
