/**
 * @module Forms batches from concurrent requests, which are all requests of an external engine and the removals of the
 * embedded one. Changes that would wait for the same lock wait here instead, and are then applied together.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { settle, unwrapSettled } from "../concurrency.ts";

/** The outcomes of the leading changes that a batch has accepted. An undefined one must still be applied alone. */
export type BatchOutcomes<R> = readonly (PromiseSettledResult<R> | undefined)[];

interface Entry<T, R> {
  readonly change: T;
  readonly applyAlone: () => Promise<R>;
  readonly resolve: (outcome: PromiseSettledResult<R>) => void;
}

/** Ctrl-C does not interrupt a batch. */
const maxBatchSize = 64;

/**
 * Returns a function that applies a change in its turn. Changes can share a batch if they have the same session and the
 * same key. A change without a key is applied at once.
 */
export function createBatchQueue<T extends { readonly session: ReadOnlySession }, R>(
  applyBatch: (changes: readonly T[]) => Promise<BatchOutcomes<R>>,
): (key: string | undefined, change: T, applyAlone: () => Promise<R>) => Promise<R> {
  const sessions = new WeakMap<ReadOnlySession, Map<string, Entry<T, R>[]>>();
  async function drain(waiting: Entry<T, R>[], onEmpty: () => void): Promise<void> {
    await nextTurn();
    for (let size = maxBatchSize; waiting.length > 0;) {
      const changes = waiting.slice(0, size).map(({ change }) => change);
      let outcomes: BatchOutcomes<R> = [];
      const isBatch = changes.length >= 2;
      if (isBatch)
        outcomes = await applyBatch(changes).catch((reason) =>
          changes.map(() => ({ status: "rejected", reason })),
        );
      const count = Math.max(outcomes.length, 1);
      // Reading the changes that a batch then declines is wasted work.
      if (isBatch) size = Math.min(maxBatchSize, 4 * count);
      const taken = waiting.splice(0, count);
      for (const [i, outcome] of outcomes.entries()) if (outcome) taken[i]!.resolve(outcome);
      for (const [i, entry] of taken.entries())
        if (!outcomes[i]) entry.resolve(await settle(entry.applyAlone()));
    }
    onEmpty();
  }
  return async (key, change, applyAlone) => {
    if (key === undefined) return applyAlone();
    const queues = sessions.getOrInsertComputed(change.session, () => new Map());
    const waiting = queues.get(key) ?? [];
    if (!queues.has(key)) void drain(waiting, () => queues.delete(key));
    queues.set(key, waiting);
    return unwrapSettled(await new Promise((resolve) => waiting.push({ change, applyAlone, resolve })));
  };
}
