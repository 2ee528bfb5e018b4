/**
 * @module Helpers for asynchronous work: settled promises, an interruptible delay, and a mutex for each key.
 */
import { setTimeout as sleep } from "node:timers/promises";

/** Returns the outcome of a promise as a value, so that a failure can be handled later. */
export const settle = <T>(work: Promise<T>): Promise<PromiseSettledResult<T>> =>
  work.then(asFulfilled, asRejected);

const asFulfilled = <T>(value: T): PromiseFulfilledResult<T> => ({ status: "fulfilled", value });
const asRejected = (reason: unknown): PromiseRejectedResult => ({ status: "rejected", reason });

/** Returns the value of a settled promise, or throws the reason for its rejection. */
export function unwrapSettled<T>(result: PromiseSettledResult<T>): T {
  if (result.status === "rejected") throw result.reason;
  return result.value;
}

/**
 * Waits for the given number of milliseconds.
 * @param stopping ends the wait early, without an error, when it is aborted
 */
export async function pause(milliseconds: number, stopping?: AbortSignal): Promise<void> {
  await sleep(milliseconds, undefined, stopping && { signal: stopping }).catch((error: unknown) => {
    if (!stopping?.aborted) throw error;
  });
}

/** A mutex that runs work with the same key sequentially, in the order of the calls. */
export interface KeyedMutex {
  /**
   * Runs `work` while holding the locks for all given keys. The locks are acquired together, so two callers cannot
   * deadlock.
   */
  withLock<T>(keys: string | readonly string[], work: () => Promise<T>): Promise<T>;
}

export function createKeyedMutex(): KeyedMutex {
  /** For each key, a promise that resolves when all work queued under that key has finished. */
  const last = new Map<string, Promise<unknown>>();
  return {
    withLock(keyOrKeys, work) {
      const keys = [keyOrKeys].flat();
      const result = Promise.all(keys.map((key) => last.get(key))).then(work);
      const released = result.catch(() => undefined);
      for (const key of keys) last.set(key, released);
      released.then(() => {
        for (const key of keys) if (last.get(key) === released) last.delete(key);
      });
      return result;
    },
  };
}
