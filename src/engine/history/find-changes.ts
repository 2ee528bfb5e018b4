/** @module Finds the changes of many runs. */

import { isWithin, removeExtraSlashes } from "../../values/host-path.ts";
import { mapConcurrently } from "../../values/map-concurrently.ts";
import { mayHaveStarted } from "./change-groups.ts";
import { type RunQuery, type RunRecord, readRun, type UnreadableRecord } from "./find-runs.ts";
import { type HistoryStore, listRecordKeys, recordBatchSize } from "./history-store.ts";
import type { ChangeGroup } from "./run-record.ts";

export interface ChangeQuery extends Pick<RunQuery, "hosts" | "steps" | "since" | "until"> {
  /** Selects the changes at or below these absolute paths. An empty list selects everything. */
  readonly paths: readonly string[];
}

export interface FoundChanges {
  /** The runs that have matching changes, newest first, with only those changes. */
  readonly runs: readonly RunRecord[];
  readonly unreadable: readonly UnreadableRecord[];
  /** The number of runs that the paths could not be compared with, because their records have none. */
  readonly withoutPaths: number;
}

/**
 * Returns the changes that match the query, without checks and without the changes that did not happen.
 * @throws BackendError or a system error if the store cannot be read
 */
export async function findChanges(store: HistoryStore, query: ChangeQuery): Promise<FoundChanges> {
  const keys = (await listRecordKeys(store)).filter(
    ({ started }) => started.getTime() >= query.since && started.getTime() <= query.until,
  );
  const wanted = query.paths.map(removeExtraSlashes);
  const isWanted = (path: string): boolean =>
    wanted.some((one) => isWithin(path, one) || (path.endsWith("/") && one.startsWith(path)));
  const unreadable: UnreadableRecord[] = [];
  let withoutPaths = 0;
  const runs = await mapConcurrently(keys, recordBatchSize, async ({ key }) => {
    const record = await readRun(store, key, query);
    if ("cause" in record || record.changes === undefined) {
      unreadable.push("cause" in record ? record : { key, cause: "damaged" });
      return [];
    }
    const all = record.changes.filter(isChange);
    if (wanted.length > 0 && all.some(({ type, paths }) => type !== undefined && !paths)) withoutPaths++;
    const changes = wanted.length === 0 ? all : all.filter(({ paths }) => paths?.some(isWanted));
    return changes.length === 0 ? [] : [{ ...record, changes }];
  });
  return { runs: runs.flat(), unreadable, withoutPaths };
}

const isChange = (group: ChangeGroup): boolean =>
  mayHaveStarted(group) && group.result !== "unchanged" && group.action !== "check";
