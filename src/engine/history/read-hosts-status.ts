/** @module Reads as much of a history as the status of its hosts requires. */
import type { RecordedCheck } from "./check-summary.ts";
import { readPart, type UnreadableRecord, UnreadableRecordError } from "./find-runs.ts";
import { type HistoryStore, listRecordKeys } from "./history-store.ts";
import { HostStatusBuilder, type HostsStatus, type RunStart } from "./host-status-builder.ts";

/** Limits the requests to a remote store if a host has no record. It covers about twelve weeks of hourly checks. */
const maxRuns = 2000;

/**
 * Returns the status of the hosts, and the records that could not be read.
 *
 * @param configured the hosts to report. The default is every host that a record names.
 * @param scheduled the latest results of the schedules, which exist even if the history is disabled
 * @throws BackendError or a system error if the store cannot be read
 */
export async function readHostsStatus(
  store: HistoryStore,
  configured: readonly string[] | undefined,
  scheduled: readonly (RunStart & RecordedCheck)[],
): Promise<HostsStatus & { readonly unreadable: readonly UnreadableRecord[] }> {
  const builder = new HostStatusBuilder(configured);
  const unreadable: UnreadableRecord[] = [];
  const keys = (await listRecordKeys(store)).slice(0, maxRuns);
  const runs = [...scheduled, ...keys.filter(({ id }) => !scheduled.some((check) => check.id === id))];
  for (const run of runs.sort((a, b) => new Date(b.started).getTime() - new Date(a.started).getTime())) {
    if ("coverage" in run) builder.addCheck(run, run);
    else if (builder.needsRuns)
      await addRecord(builder, store, run.key).catch((error: unknown) => {
        if (!(error instanceof UnreadableRecordError)) throw error;
        unreadable.push(error.record);
      });
  }
  return { ...builder.build(), unreadable };
}

async function addRecord(builder: HostStatusBuilder, store: HistoryStore, key: string): Promise<void> {
  const summary = await readPart(store, key, "summary");
  const [operation] = summary.operation.split(" ");
  if (operation === "apply" || operation === "destroy")
    builder.addApply(summary, await readPart(store, key, "changes"));
  if (operation === "freeze" || operation === "unfreeze")
    builder.addFreeze(await readPart(store, key, "changes"));
  if (operation !== "drift" || !builder.needsChecks) return;
  const { coverage } = await readPart(store, key, "index");
  if (coverage !== undefined)
    builder.addCheck(summary, { coverage, changes: await readPart(store, key, "changes") });
}
