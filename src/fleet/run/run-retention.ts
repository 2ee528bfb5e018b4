/** @module Deletes the stored plans and events of runs that nobody can follow any more. */
import type { ObjectStore } from "../storage/fleet-storage.ts";
import { getRunPrefix } from "./run-records.ts";

/** The time in milliseconds for which the objects of a run are kept after its start. */
const retention = 7 * 24 * 60 * 60 * 1000;

const indexPrefix = "run-index/";

const formatTime = (time: Date): string => time.toISOString().replace(/[-:.]/g, "");

const getIndexKey = (run: string, started: Date): string => `${indexPrefix}${formatTime(started)}-${run}`;

/**
 * Records the start of a run, and deletes the objects of expired runs. The caller must have reserved the root shard, which
 * shows that no earlier run is still applying.
 */
export async function registerRun(objects: ObjectStore, run: string, started: Date): Promise<void> {
  const oldest = indexPrefix + formatTime(new Date(started.getTime() - retention));
  for (const key of await objects.list(indexPrefix))
    if (key < oldest) await removeObjects(objects, key.slice(key.lastIndexOf("-") + 1), key);
  await addToIndex(objects, run, started);
}

/** Records the start of a run without deleting anything. */
export async function addToIndex(objects: ObjectStore, run: string, started: Date): Promise<void> {
  await objects.write(getIndexKey(run, started), "");
}

/** Deletes the objects of a run that has ended. */
export const removeRun = (objects: ObjectStore, run: string, started: Date): Promise<void> =>
  removeObjects(objects, run, getIndexKey(run, started));

/** Deletes the objects of all runs. The caller must have reserved the root shard. */
export async function removeAllRuns(objects: ObjectStore): Promise<void> {
  for (const prefix of ["runs/", indexPrefix]) await objects.remove(await objects.list(prefix));
}

async function removeObjects(objects: ObjectStore, run: string, indexKey: string): Promise<void> {
  await objects.remove(await objects.list(getRunPrefix(run)));
  await objects.remove([indexKey]);
}
