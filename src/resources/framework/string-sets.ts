/** @module Set operations on lists of strings, which ignore order and duplicates. */

/** Returns the distinct strings from the first list that are not in the second list. */
export function subtractStrings(names: readonly string[], unwanted: readonly string[]): readonly string[] {
  const set = new Set(unwanted);
  return [...new Set(names)].filter((name) => !set.has(name));
}

/** Checks whether two lists contain the same strings, ignoring order and duplicates. */
export const isSameSet = (a: readonly string[], b: readonly string[]): boolean =>
  subtractStrings(a, b).length === 0 && subtractStrings(b, a).length === 0;
