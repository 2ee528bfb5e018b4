/**
 * @module Forms batches from concurrent requests, which are all requests of an external engine and the removals of the
 * embedded one. Changes that would wait for the same lock wait here instead, and are then applied together. Changes
 * without a common lock share a batch only if they arrive at about the same time.
 */
import { setTimeout as delay, setImmediate as nextTurn } from "node:timers/promises";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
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
const gatherMs = 20;

/**
 * Returns a function that applies a change in its turn. Changes can share a batch if they have the same session and the
 * same key. A change without a key is applied at once.
 *
 * @param compare orders the changes that wait for the same lock. By default, they keep the order of their arrival.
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
  const finishAlone = async (entry: Entry<T, R>) => entry.resolve(await settle(entry.applyAlone()));
  async function drain(waiting: Entry<T, R>[], onClosed: () => void): Promise<void> {
    await nextTurn();
    for (let size = maxBatchSize; waiting.length > 0;) {
      if (compare) waiting.sort((a, b) => compare(a.change, b.change));
      const offered = waiting.slice(0, size);
      const outcomes = await offer(offered);
      const count = Math.max(outcomes.length, 1);
      // Reading the changes that a batch then declines is wasted work.
      if (offered.length >= 2) size = Math.min(maxBatchSize, 4 * count);
      for (const [i, entry] of waiting.splice(0, count).entries()) if (!outcomes[i]) await finishAlone(entry);
    }
    onClosed();
  }
  /** Like `drain`, but the changes that no batch accepts stay concurrent, and later ones do not wait for these. */
  async function gather(waiting: Entry<T, R>[], onClosed: () => void): Promise<void> {
    let seen: number;
    do {
      seen = waiting.length;
      await delay(gatherMs);
    } while (seen < waiting.length && waiting.length < maxBatchSize);
    onClosed();
    while (waiting.length > 0) {
      const outcomes = await offer(waiting.slice(0, maxBatchSize));
      const taken = waiting.splice(0, outcomes.length || maxBatchSize);
      for (const [i, entry] of taken.entries()) if (!outcomes[i]) void finishAlone(entry);
    }
  }
  return async (key, change, applyAlone) => {
    if (key === undefined) return applyAlone();
    const queues = sessions.getOrInsertComputed(change.session, () => new Map());
    const id = JSON.stringify([key.name, key.lock]);
    const waiting = queues.get(id) ?? [];
    const serve = key.lock === undefined ? gather : drain;
    if (!queues.has(id)) void serve(waiting, () => queues.delete(id));
    queues.set(id, waiting);
    return unwrapSettled(await new Promise((resolve) => waiting.push({ change, applyAlone, resolve })));
  };
}
