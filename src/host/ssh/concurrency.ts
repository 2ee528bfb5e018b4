/**
 * @module Helpers for asynchronous work in sessions and transports: deferred promises, timer delays and reference counts.
 */

/** Like `Promise.withResolvers`, but an unhandled rejection of the promise does not crash the process. */
export function deferred<T>(): PromiseWithResolvers<T> {
  const result = Promise.withResolvers<T>();
  result.promise.catch(() => {});
  return result;
}

/** The longest delay that `setTimeout` supports (24.8 days). A longer timer would fire immediately. */
const maxTimerDelayMs = 2 ** 31 - 1;

/** Converts seconds to milliseconds, capped at the longest delay that `setTimeout` supports. */
export function toTimerDelay(seconds: number): number {
  return Math.min(seconds * 1000, maxTimerDelayMs);
}

/** A shared resource that is released when its last user is done. */
export interface RefCountedHandle {
  users: number;
}

/**
 * Increments the reference count of a shared resource.
 * @param end called when the last reference is released
 * @returns a function that releases the reference and is safe to call more than once
 */
export function retain(shared: RefCountedHandle, end: () => void): () => void {
  shared.users++;
  let held = true;
  return () => {
    if (!held) return;
    held = false;
    shared.users--;
    if (shared.users === 0) end();
  };
}
