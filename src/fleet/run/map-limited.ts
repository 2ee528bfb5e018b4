/** @module Limits the number of activities that a workflow schedules at once. This code must be deterministic. */

/**
 * Temporal refuses more than 2,000 pending activities per workflow, and a worker must schedule them within five seconds.
 * Source: https://docs.temporal.io/workflow-execution/limits
 */
const maxPending = 200;

/**
 * Calls `work` for each item in order, with a limited number of pending calls. Unlike `Promise.all`, it waits for all
 * items before it rejects, so that no shard is released while one of its activities is running.
 */
export async function mapLimited<Item, Result>(
  items: readonly Item[],
  work: (item: Item) => Promise<Result>,
): Promise<readonly Result[]> {
  const results: Promise<Result>[] = [];
  const runRemaining = async (): Promise<void> => {
    while (results.length < items.length) {
      const result = work(items[results.length]!);
      results.push(result);
      await Promise.allSettled([result]);
    }
  };
  await Promise.all(items.slice(0, maxPending).map(runRemaining));
  return Promise.all(results);
}
