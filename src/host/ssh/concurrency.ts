/**
 * @module Helpers for asynchronous work in sessions and transports: deferred promises, timer delays and reference counts.
 */

export interface Deferred<T> {
  readonly promise: Promise<T>;
  resolve(value: T): void;
  reject(reason: unknown): void;
}

/** `Promise.withResolvers` for Node 20; a rejection that nobody waits for is no crash. */
export function deferred<T>(): Deferred<T> {
  let resolve!: (value: T) => void;
  let reject!: (reason: unknown) => void;
  const promise = new Promise<T>((yes, no) => {
    resolve = yes;
    reject = no;
  });
  promise.catch(() => {});
  return { promise, resolve, reject };
}

/** What `setTimeout` can hold (24.8 days); more would be no delay at all. */
const maxTimerDelayMs = 2 ** 31 - 1;

/** Converts seconds to a delay that timers accept. */
export function toTimerDelay(seconds: number): number {
  return Math.min(seconds * 1000, maxTimerDelayMs);
}

/** A shared resource that is released when its last user is done. */
export interface RefCounted {
  users: number;
}

/**
 * Counts one more user.
 *
 * @param end called when nobody is left
 * @returns lets go; may be called more than once
 */
export function retain(shared: RefCounted, end: () => void): () => void {
  shared.users++;
  let held = true;
  return () => {
    if (!held) return;
    held = false;
    shared.users--;
    if (shared.users === 0) end();
  };
}
