/** @module Finds the run that last changed each step of a plan. */
import { stepPath } from "../../values/step-name.ts";
import type { PlannedChange } from "../plan.ts";
import { subjectFromAddress } from "../step-address.ts";
import { readPart, UnreadableRecordError } from "./find-runs.ts";
import { type HistoryStore, listRecordKeys, recordBatchSize } from "./history-store.ts";
import { isComparedWithCheckout, type RunSummary } from "./run-record.ts";
import { withTimeout } from "./run-recording.ts";

const maxApplies = 200;
/** The limit for records of any type, because only reading one reveals its type. It covers six weeks of hourly checks. */
const maxRecords = 1000;

/** A run, with the planned changes of the steps that it was the last to change on their hosts. */
export interface LatestRun {
  readonly run: RunSummary;
  readonly changes: readonly PlannedChange[];
}

/**
 * Returns the latest runs for the changes, newest first. It searches 200 applies at most, and skips unreadable records.
 * @throws BackendError or a system error if the store cannot be read
 */
export async function findLatestRuns(
  store: HistoryStore,
  changes: readonly PlannedChange[],
): Promise<readonly LatestRun[]> {
  const pending = new Map<string, Map<string | undefined, PlannedChange>>();
  for (const change of changes) {
    const step = stepPath(change.movedFrom === undefined ? change : subjectFromAddress(change.movedFrom));
    pending.getOrInsertComputed(step, () => new Map()).set(change.host, change);
  }
  const take = (step: string, host: string | undefined) => {
    const change = pending.get(step)?.get(host);
    pending.get(step)?.delete(host);
    if (pending.get(step)?.size === 0) pending.delete(step);
    return change ?? [];
  };
  let applies = 0;
  const read = async (key: string) => {
    const run = await readPart(store, key, "summary");
    if (!isComparedWithCheckout(run)) return [];
    applies++;
    if (!(await readPart(store, key, "index")).steps.some((step) => pending.has(step))) return [];
    return [{ run, groups: await readPart(store, key, "changes") }];
  };
  const keys = (await withTimeout(listRecordKeys(store))).slice(0, maxRecords);
  const found: LatestRun[] = [];
  while (keys.length > 0 && pending.size > 0 && applies < maxApplies) {
    const batch = keys
      .splice(0, Math.min(recordBatchSize, maxApplies - applies))
      .map(({ key }) => read(key).catch(skipUnreadable));
    for (const { run, groups } of (await withTimeout(Promise.all(batch))).flat()) {
      const taken = groups
        .filter(({ result }) => result !== "skipped" && result !== "unchanged")
        .flatMap(({ step, hosts }) =>
          (hosts.length === 0 ? [undefined] : hosts).flatMap((host) => take(step, host)),
        );
      if (taken.length > 0) found.push({ run, changes: taken });
    }
  }
  return found;
}

function skipUnreadable(error: unknown): never[] {
  if (error instanceof UnreadableRecordError) return [];
  throw error;
}
