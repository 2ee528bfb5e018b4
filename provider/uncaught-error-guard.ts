/**
 * @module Fails the calls in progress when the process has an uncaught error.
 */

/**
 * Reports errors that were thrown outside any call, such as in a socket event or a timer. The calls in progress might wait
 * forever after such an error, so each of them fails with a diagnostic.
 */
export interface UncaughtErrorGuard {
  /** Returns a promise that settles like `work`, but rejects early if `raise` is called first. */
  guard<T>(work: Promise<T>): Promise<T>;
  /** Rejects all guarded promises that are still pending. */
  raise(error: unknown): void;
}

/** Creates the {@link UncaughtErrorGuard} that all connections of a process share. */
export function createUncaughtErrorGuard(): UncaughtErrorGuard {
  // Track a reject callback per call. Using `Promise.race` with one long-lived promise would leak every response.
  const waiting = new Set<(error: unknown) => void>();
  return {
    guard: (work) =>
      new Promise((resolve, reject) => {
        waiting.add(reject);
        work.then(resolve, reject).finally(() => waiting.delete(reject));
      }),
    raise: (error) => {
      for (const reject of waiting) reject(error);
    },
  };
}
