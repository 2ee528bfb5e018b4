/** @module Helpers for grouping the items of a list. */

/**
 * Groups items by key. Groups are ordered by the first occurrence of their key, and items keep their order within a
 * group.
 */
export function groupBy<T, K>(items: Iterable<T>, keyOf: (item: T) => K): ReadonlyMap<K, readonly T[]> {
  const groups = new Map<K, T[]>();
  for (const item of items) {
    const key = keyOf(item);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [item]);
    else group.push(item);
  }
  return groups;
}

/** Splits items into groups of adjacent items. A new group starts whenever `joins` returns false for the next item. */
export function adjacentGroups<T>(
  items: Iterable<T>,
  joins: (group: readonly [T, ...T[]], next: T) => boolean,
): readonly (readonly [T, ...T[]])[] {
  const groups: [T, ...T[]][] = [];
  for (const item of items) {
    const open = groups.at(-1);
    if (open !== undefined && joins(open, item)) open.push(item);
    else groups.push([item]);
  }
  return groups;
}
