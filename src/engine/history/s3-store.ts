/** @module Stores a history in an S3 bucket next to the state, with one object for each part of a record. */
import { mapConcurrently } from "../../values/map-concurrently.ts";
import { createBucket } from "../state/backend/s3/bucket.ts";
import { getCompanionPrefix, type S3Settings } from "../state/backend/s3/s3-settings.ts";
import { type HistoryStore, historyFailures, recordBatchSize } from "./history-store.ts";

/** Creates a store for the objects `STATE.conn3x/history/RECORD.PART.json`. */
export function createS3Store(settings: S3Settings, workspace: string): HistoryStore {
  const bucket = createBucket(settings);
  const prefix = `${getCompanionPrefix(settings, workspace)}history/`;
  const objectKey = (key: string, part: string): string => `${prefix}${key}.${part}.json`;
  const recordKey = (object: string): string => object.slice(prefix.length).split(".")[0]!;
  return {
    name: bucket.describe(prefix),
    list: async () => [...new Set((await bucket.list(prefix, historyFailures.read)).map(recordKey))],
    read: async (key, part) =>
      (await bucket.get(objectKey(key, part), historyFailures.read))?.body.toString("utf8"),
    async write(key, part, text) {
      await bucket.put(objectKey(key, part), Buffer.from(text), historyFailures.write, {
        tags: settings.stateTags,
      });
    },
    async remove(keys) {
      if (keys.length === 0) return;
      const expired = new Set(keys);
      const objects = (await bucket.list(prefix, historyFailures.write)).filter((key) =>
        expired.has(recordKey(key)),
      );
      await mapConcurrently(objects, recordBatchSize, (key) => bucket.delete(key, historyFailures.write));
    },
    close: async () => bucket.close(),
  };
}
