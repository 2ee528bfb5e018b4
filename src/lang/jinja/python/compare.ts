/** @module Python's equality, ordering and membership. */
import { chargeSearch, spend, stepCost } from "./budget.ts";
import { fail } from "./marker.ts";
import {
  asString,
  getEntry,
  getLength,
  getTypeName,
  isMapping,
  isNumeric,
  listEntries,
  listItems,
  Tuple,
  use,
  type Value,
} from "./value.ts";

/** Returns the result of Python's `==`. */
export function isEqual(a: Value, b: Value): boolean {
  spend(typeof a === "string" ? 1 + a.length / 64 : 2);
  if (use(a) === use(b)) return true;
  if (isNumeric(a) && isNumeric(b)) return compare(a, b) === 0;
  if (Array.isArray(a) && Array.isArray(b))
    return (
      getTypeName(a) === getTypeName(b) && a.length === b.length && a.every((item, i) => isEqual(item, b[i]!))
    );
  if (!isMapping(a) || !isMapping(b) || getLength(a) !== getLength(b)) return false;
  return listEntries(a, false).every(([key, value]) => {
    const other = getEntry(b, key);
    return other !== undefined && isEqual(value, other);
  });
}

/** Returns a negative number if `a < b`, a positive one if `a > b`, zero if they are equal, and NaN for a NaN. */
export function compare(a: Value, b: Value): number {
  if (isNumeric(a) && isNumeric(b)) return a < b ? -1 : a > b ? 1 : a <= b ? 0 : Number.NaN;
  if (typeof a === "string" && typeof b === "string") {
    let i = 0;
    while (i < a.length && a.charCodeAt(i) === b.charCodeAt(i)) i++;
    spend(i / 4);
    return (a.codePointAt(i) ?? -1) - (b.codePointAt(i) ?? -1);
  }
  if (!Array.isArray(a) || !Array.isArray(b) || getTypeName(a) !== getTypeName(b))
    return fail(`Values of the types ${getTypeName(a)} and ${getTypeName(b)} cannot be ordered.`);
  const index = a.findIndex((item, i) => i < b.length && !isEqual(item, b[i]!));
  return index < 0 ? a.length - b.length : compare(a[index]!, b[index]!);
}

/** Returns the result of Python's `item in container`. */
export function contains(container: Value, item: Value): boolean {
  if (isMapping(container)) return !(item instanceof Tuple) && getEntry(container, item) !== undefined;
  if (typeof container !== "string") return listItems(container, 0).some((other) => isEqual(other, item));
  chargeSearch(container, asString(item));
  return container.includes(asString(item));
}

/** Returns the result of Python's `sorted()`, which is stable in both directions. */
export function sortBy<T>(items: readonly T[], getKey: (item: T) => Value, isReversed = false): T[] {
  spend(items.length * Math.log2(items.length + 1) * (stepCost / 4));
  const pairs = items.map((item) => ({ item, key: getKey(item) }));
  pairs.sort((a, b) => (isReversed ? compare(b.key, a.key) : compare(a.key, b.key)));
  return pairs.map(({ item }) => item);
}
