/** @module Splits a list into groups of adjacent items. */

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
