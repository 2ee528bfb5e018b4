/**
 * @module Forms batches from concurrent requests, which are all requests of an external engine and the removals of the
 * embedded one. Changes that would wait for the same lock wait here instead, and are then applied together. Changes
 * without a common lock share a batch only if they arrive at about the same time.
 */
import { setTimeout as delay, setImmediate as nextTurn } from "node:timers/promises";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { mapConcurrently } from "../../values/map-concurrently.ts";
import { settle, unwrapSettled } from "../concurrency.ts";

/** The outcomes of the leading changes that a batch has accepted. An undefined one must still be applied alone. */
export type BatchOutcomes<R> = readonly (PromiseSettledResult<R> | undefined)[];

/** Identifies the changes that can share a batch. */
export interface QueueKey {
  readonly name: string;
  /** The lock that they all need, if any. */
  readonly lock?: string;
}

interface Entry<T, R> {
  readonly change: T;
  readonly applyAlone: () => Promise<R>;
  readonly resolve: (outcome: PromiseSettledResult<R>) => void;
}

/** Ctrl-C does not interrupt a batch. */
const maxBatchSize = 64;
/** The time in milliseconds for which changes without a common lock wait for one more. */
const arrivalWaitMs = 20;

/**
 * Returns a function that applies a change in its turn. Changes can share a batch if they have the same session and the
 * same key. A change without a key is applied at once.
 *
 * @param compare orders the waiting changes. By default, they keep the order of their arrival.
 */
export function createBatchQueue<T extends { readonly session: ReadOnlySession }, R>(
  applyBatch: (changes: readonly T[]) => Promise<BatchOutcomes<R>>,
  compare?: (a: T, b: T) => number,
): (key: QueueKey | undefined, change: T, applyAlone: () => Promise<R>) => Promise<R> {
  const sessions = new WeakMap<ReadOnlySession, Map<string, Entry<T, R>[]>>();
  /** Offers changes to a batch, and resolves those that it has completed. */
  async function offer(entries: readonly Entry<T, R>[]): Promise<BatchOutcomes<R>> {
    if (entries.length < 2) return [];
    const outcomes: BatchOutcomes<R> = await applyBatch(entries.map(({ change }) => change)).catch((reason) =>
      entries.map(() => ({ status: "rejected", reason })),
    );
    for (const [i, outcome] of outcomes.entries()) if (outcome) entries[i]!.resolve(outcome);
    return outcomes;
  }
  /**
   * Applies the changes of a list until it is empty. They leave the list only when they have finished.
   *
   * @param concurrency the number of changes that are applied alone at a time
   */
  async function drain(waiting: Entry<T, R>[], concurrency: number): Promise<void> {
    for (let size = maxBatchSize; waiting.length > 0;) {
      if (compare) waiting.sort((a, b) => compare(a.change, b.change));
      const offered = waiting.slice(0, size);
      const outcomes = await offer(offered);
      const taken = offered.slice(0, outcomes.length || concurrency);
      // Reading the changes that a batch then declines is wasted work.
      if (offered.length >= 2) size = Math.min(maxBatchSize, 4 * taken.length);
      const left = taken.filter((_, i) => !outcomes[i]);
      await mapConcurrently(left, concurrency, async (one) => one.resolve(await settle(one.applyAlone())));
      waiting.splice(0, taken.length);
    }
  }
  async function serve({ lock }: QueueKey, waiting: Entry<T, R>[]): Promise<void> {
    if (lock === undefined) return drain(await takeArrivals(waiting), maxBatchSize);
    await nextTurn();
    return drain(waiting, 1);
  }
  return async (key, change, applyAlone) => {
    if (key === undefined) return applyAlone();
    const queues = sessions.getOrInsertComputed(change.session, () => new Map());
    const waiting = queues.getOrInsert(JSON.stringify([key.name, key.lock]), []);
    const { promise, resolve } = Promise.withResolvers<PromiseSettledResult<R>>();
    waiting.push({ change, applyAlone, resolve });
    if (waiting.length === 1) void serve(key, waiting);
    return unwrapSettled(await promise);
  };
}

/** Waits until a list stops growing, and then takes all its items. Later arrivals therefore do not wait for these. */
async function takeArrivals<T>(waiting: T[]): Promise<T[]> {
  let seen: number;
  do {
    seen = waiting.length;
    await delay(arrivalWaitMs);
  } while (seen < waiting.length && waiting.length < maxBatchSize);
  return waiting.splice(0);
}
