/**
 * @module Lets tests compute every result separately for each instance, in order to compare the outcome with that of a
 * normal run, in which equal instances use cached results.
 */

let isEnabled = true;

/** Checks whether an instance may reuse the results of another instance. Every such shortcut must call this function. */
export const isCachingEnabled = (): boolean => isEnabled;

/** Runs a function with caching disabled in the whole process. */
export async function withoutCaching<T>(run: () => Promise<T>): Promise<T> {
  isEnabled = false;
  try {
    return await run();
  } finally {
    isEnabled = true;
  }
}
