/** @module Finds the changes of many runs. */

import { isWithin, removeExtraSlashes } from "../../values/host-path.ts";
import { mapConcurrently } from "../../values/map-concurrently.ts";
import { mayHaveStarted } from "./change-groups.ts";
import { type RunQuery, type RunRecord, readRun, type UnreadableRecord } from "./find-runs.ts";
import { type HistoryStore, listRecordKeys, type RecordKey, recordBatchSize } from "./history-store.ts";
import type { ChangeGroup } from "./run-record.ts";

export interface ChangeQuery extends Pick<RunQuery, "hosts" | "steps" | "since" | "until"> {
  /** Selects the changes at or below these absolute paths. An empty list selects everything. */
  readonly paths: readonly string[];
}

/** The records that a search has had to skip. */
export interface SkippedRecords {
  readonly unreadable: UnreadableRecord[];
  /** The number of runs that the paths could not be compared with, because their records have none. */
  withoutPaths: number;
}

/**
 * Yields the runs that have matching changes, newest first, without checks and without the changes that did not happen.
 * Only one batch of records is in memory at a time.
 *
 * @param skipped is updated as the search proceeds
 * @throws BackendError or a system error if the store cannot be read
 */
export async function* findChanges(
  store: HistoryStore,
  query: ChangeQuery,
  skipped: SkippedRecords,
): AsyncGenerator<RunRecord> {
  const keys = (await listRecordKeys(store)).filter(
    ({ started }) => started.getTime() >= query.since && started.getTime() <= query.until,
  );
  const wanted = query.paths.map(removeExtraSlashes);
  const isWanted = (path: string): boolean =>
    wanted.some((one) => isWithin(path, one) || (path.endsWith("/") && one.startsWith(path)));
  const selectChanges = async ({ key }: RecordKey): Promise<RunRecord | []> => {
    const record = await readRun(store, key, query);
    if ("cause" in record || record.changes === undefined) {
      skipped.unreadable.push("cause" in record ? record : { key, cause: "damaged" });
      return [];
    }
    const all = record.changes.filter(isChange);
    const lacksPaths = all.some(({ type, paths }) => type !== undefined && !paths);
    if (wanted.length > 0 && lacksPaths) skipped.withoutPaths++;
    const changes = wanted.length === 0 ? all : all.filter(({ paths }) => paths?.some(isWanted));
    return changes.length === 0 ? [] : { ...record, changes };
  };
  for (let start = 0; start < keys.length; start += recordBatchSize) {
    const batch = keys.slice(start, start + recordBatchSize);
    yield* (await mapConcurrently(batch, recordBatchSize, selectChanges)).flat();
  }
}

const isChange = (group: ChangeGroup): boolean =>
  mayHaveStarted(group) && group.result !== "unchanged" && group.action !== "check";
