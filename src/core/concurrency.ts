/**
 * @module Helpers for asynchronous work: settled promises, an interruptible delay, and a mutex for each key.
 */
import { setTimeout as sleep } from "node:timers/promises";

/** Returns the outcome of a promise as a value, so that a failure can be handled later. */
export const settled = async <T>(work: Promise<T>): Promise<PromiseSettledResult<T>> =>
  (await Promise.allSettled([work]))[0];

/** @throws what the promise was rejected with */
export function resultOf<T>(result: PromiseSettledResult<T>): T {
  if (result.status === "rejected") throw result.reason;
  return result.value;
}

/**
 * Waits for a time, or until the run is asked to end.
 *
 * @param stopping aborted when the run is asked to end
 */
export async function pause(milliseconds: number, stopping?: AbortSignal): Promise<void> {
  await sleep(milliseconds, undefined, stopping && { signal: stopping }).catch((error: unknown) => {
    if (!stopping?.aborted) throw error;
  });
}

/** Runs work with equal keys sequentially, in the order of the calls. */
export interface Turns {
  /** Several keys are taken at once, so that two callers cannot wait for each other. */
  take<T>(keys: string | readonly string[], work: () => Promise<T>): Promise<T>;
}

export function createTurns(): Turns {
  /** Settles when everything that came before with the same key is over. */
  const last = new Map<string, Promise<unknown>>();
  return {
    take(given, work) {
      const keys = [given].flat();
      const turn = Promise.all(keys.map((key) => last.get(key))).then(work);
      const over = turn.catch(() => undefined);
      for (const key of keys) last.set(key, over);
      over.then(() => {
        for (const key of keys) if (last.get(key) === over) last.delete(key);
      });
      return turn;
    },
  };
}
