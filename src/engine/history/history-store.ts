/**
 * @module The interface of the places that hold a history. A store only lists, reads, replaces and deletes whole
 * strings, so an object store can implement it. No lock is needed, because only one run writes each record.
 */

/**
 * The parts of a record. They are stored separately, so that listing and filtering read only the small ones.
 * `maintenance` is the only part of the record that `maintenance-store.ts` keeps for all runs, and `key` is the only part
 * of the records of `history-keys.ts`.
 */
export const recordParts = ["summary", "index", "changes", "maintenance", "key"] as const;

type StoredPart = (typeof recordParts)[number];

/** A part that describes runs or hosts. */
export type RecordPart = Exclude<StoredPart, "key">;

/** Stores the records of one workspace. All methods except `close` throw a `BackendError` or a system error. */
export interface HistoryStore {
  /** The name of the store in messages, without credentials. */
  readonly name: string;
  /** Returns the distinct keys of the records in any order. A store that does not exist yet has none. */
  list(): Promise<readonly string[]>;
  /** Returns a part of a record, or undefined if it does not exist. */
  read(key: string, part: StoredPart): Promise<string | undefined>;
  /** Creates or atomically replaces a part of a record. It creates the store if necessary. */
  write(key: string, part: StoredPart, text: string): Promise<void>;
  /** Deletes all parts of the records. */
  remove(keys: readonly string[]): Promise<void>;
  close(): Promise<void>;
}

/** The error code and summary to report for each type of failed request to a remote store. */
export const historyFailures = {
  read: { code: "history-read-failed", summary: "Failed to read the history" },
  write: { code: "history-write-failed", summary: "Failed to record the run in the history" },
};

/**
 * The key of a record with its components. A key such as `20270104T093012345Z-3f9a1c2b7d10` contains the start time and
 * the run ID, so records can be sorted, filtered by time and found by ID without being read.
 */
export interface RecordKey {
  readonly key: string;
  readonly id: string;
  readonly started: Date;
}

export const formatRecordKey = (id: string, started: Date): string =>
  `${started.toISOString().replace(/[-:.]/g, "")}-${id}`;

/** Parses the key of a record, or returns undefined if the string is not a key. */
function parseRecordKey(key: string): RecordKey | undefined {
  const pattern = /^(\d{4})(\d\d)(\d\dT\d\d)(\d\d)(\d\d)(\d{3})Z-[0-9a-f]{12}$/;
  if (!pattern.test(key)) return undefined;
  const started = new Date(key.replace(pattern, "$1-$2-$3:$4:$5.$6Z"));
  return Number.isNaN(started.getTime()) ? undefined : { key, id: key.slice(-12), started };
}

/** Returns the keys of a store's records, newest first. */
export const listRecordKeys = async (store: HistoryStore): Promise<readonly RecordKey[]> =>
  (await store.list())
    .toSorted()
    .reverse()
    .flatMap((key) => parseRecordKey(key) ?? []);

/** The number of records that are processed together, because each request to a remote store takes a round trip. */
export const recordBatchSize = 25;
