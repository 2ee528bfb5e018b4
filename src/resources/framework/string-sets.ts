/**
 * @module Lists of strings in which order and repetition mean nothing.
 */

export function without(names: readonly string[], unwanted: readonly string[]): readonly string[] {
  const set = new Set(unwanted);
  return [...new Set(names)].filter((name) => !set.has(name));
}

export const sameSet = (a: readonly string[], b: readonly string[]): boolean =>
  without(a, b).length === 0 && without(b, a).length === 0;
