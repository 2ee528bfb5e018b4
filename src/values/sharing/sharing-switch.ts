/**
 * @module Lets tests compute every result separately for each instance, in order to compare the outcome with that of a
 * normal run, in which equal instances share their results.
 */

let isEnabled = true;

/** Checks whether an instance may reuse the results of another instance. Every such shortcut must call this function. */
export const isSharingEnabled = (): boolean => isEnabled;

/** Runs a function with sharing disabled in the whole process. */
export async function withoutSharing<T>(run: () => Promise<T>): Promise<T> {
  isEnabled = false;
  try {
    return await run();
  } finally {
    isEnabled = true;
  }
}
