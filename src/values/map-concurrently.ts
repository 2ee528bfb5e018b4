/** @module Maps a list with a limited number of concurrent calls. */
import pLimit from "p-limit";

/**
 * Calls `work` for each item, and returns the results in the order of the items. After a failure, it drops the waiting
 * calls, and rejects once the running ones have ended.
 */
export async function mapConcurrently<Item, Result>(
  items: readonly Item[],
  concurrency: number,
  work: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const limit = pLimit({ concurrency, rejectOnClear: true });
  const tasks = items.map((item) => limit(work, item));
  try {
    return await Promise.all(tasks);
  } finally {
    limit.clearQueue();
    await Promise.allSettled(tasks);
  }
}
