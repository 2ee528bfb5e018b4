/**
 * @module Sorting things into groups.
 */

/** By key, in the order in which keys were met first; each group in the order given. */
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

/** Splits the items where one does not join the group before it. */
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
