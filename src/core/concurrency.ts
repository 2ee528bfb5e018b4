/**
 * @module Helpers for asynchronous work: settled promises, an interruptible delay, a mutex for each key, and a rendezvous.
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
   * @param shared further keys, which other callers may hold at the same time if they also share them
   */
  withLock<T>(
    keys: string | readonly string[],
    work: () => Promise<T>,
    shared?: readonly string[],
  ): Promise<T>;
}

export function createKeyedMutex(): KeyedMutex {
  /** For each key, the promises that resolve when all of its queued work, or only the exclusive work, has finished. */
  const queues = new Map<string, { all: Promise<unknown>; exclusive: Promise<unknown> | undefined }>();
  return {
    withLock(keyOrKeys, work, shared = []) {
      const keys = new Set([keyOrKeys].flat());
      const held = [...new Set([...keys, ...shared])];
      const earlier = held.map((key) => queues.get(key)?.[keys.has(key) ? "all" : "exclusive"]);
      // A free lock causes no delay, so that the queries of the work keep their place among those of the caller.
      const result = earlier.some(Boolean) ? Promise.all(earlier).then(work) : (async () => work())();
      for (const key of held) {
        const before = queues.get(key);
        const all: Promise<unknown> = Promise.allSettled([before?.all, result]).then(() => {
          if (queues.get(key)?.all === all) queues.delete(key);
        });
        queues.set(key, { all, exclusive: keys.has(key) ? all : before?.exclusive });
      }
      return result;
    },
  };
}

/** Lets concurrent participants wait until each of the others has also arrived or has ended. It can be used repeatedly. */
export class Rendezvous<T> {
  /** The number of running calls of {@link expect} for each participant. */
  readonly #expected = new Map<unknown, number>();
  readonly #arrived = new Set<unknown>();
  readonly #waiting: { readonly item: T; readonly resolve: (items: readonly T[]) => void }[] = [];

  /** Runs the work of a participant, which may call {@link arrive}. */
  async expect<R>(participant: unknown, work: () => Promise<R>): Promise<R> {
    this.#expected.set(participant, (this.#expected.get(participant) ?? 0) + 1);
    try {
      return await work();
    } finally {
      const left = this.#expected.get(participant)! - 1;
      if (left === 0) this.#expected.delete(participant);
      else this.#expected.set(participant, left);
      this.#release();
    }
  }

  /** Resolves with the items of all participants that have arrived. They all receive the same array. */
  arrive(participant: unknown, item: T): Promise<readonly T[]> {
    return new Promise((resolve) => {
      this.#arrived.add(participant);
      this.#waiting.push({ item, resolve });
      this.#release();
    });
  }

  #release(): void {
    if (this.#arrived.size < this.#expected.size) return;
    this.#arrived.clear();
    const items = this.#waiting.map(({ item }) => item);
    for (const { resolve } of this.#waiting.splice(0)) resolve(items);
  }
}
