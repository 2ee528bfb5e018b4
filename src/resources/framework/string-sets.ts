/** @module Set operations on lists of strings, which ignore order and duplicates. */

/** Returns the distinct strings from the first list that are not in the second list. */
export function without(names: readonly string[], unwanted: readonly string[]): readonly string[] {
  const set = new Set(unwanted);
  return [...new Set(names)].filter((name) => !set.has(name));
}

/** Checks whether two lists contain the same strings, ignoring order and duplicates. */
export const sameSet = (a: readonly string[], b: readonly string[]): boolean =>
  without(a, b).length === 0 && without(b, a).length === 0;
