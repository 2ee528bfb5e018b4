/** @module Fails all pending RPCs when an uncaught exception occurs, so that OpenTofu does not wait forever. */

/**
 * Handles errors that are thrown outside an RPC handler, such as in a socket event or a timer. Pending RPCs could hang
 * after such an error, so they all fail with a diagnostic.
 */
export interface UncaughtErrorHandler {
  /** Returns a promise that settles like `work`, but rejects early if `raise` is called first. */
  guard<T>(work: Promise<T>): Promise<T>;
  /** Rejects all guarded promises that are still pending. */
  raise(error: unknown): void;
}

/** Creates the {@link UncaughtErrorHandler} that all connections of a process share. */
export function createUncaughtErrorHandler(): UncaughtErrorHandler {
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
