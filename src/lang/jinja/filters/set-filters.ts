/** @module The filters and tests that treat lists as sets. */
import { spend } from "../python/budget.ts";
import { isEqual } from "../python/compare.ts";
import { type BuiltinTable, defineBuiltin } from "../python/define-builtin.ts";
import { IntegerSet } from "../python/integer-set.ts";
import { fail } from "../python/marker.ts";
import {
  type Builtin,
  getLength,
  getTypeName,
  isMapping,
  isNumeric,
  isScalar,
  isTruthy,
  iterate,
  listEntries,
  Tuple,
  type Value,
} from "../python/value.ts";
import { createKeyGetter } from "./item-keys.ts";

const isHashable = (value: Value): boolean =>
  isScalar(value) || (value instanceof Tuple && value.every(isHashable));

/** Returns a string that is the same for equal values. */
function computeHash(value: Value): string {
  spend(typeof value === "string" ? 4 + value.length / 4 : 4);
  if (isScalar(value)) return String(isNumeric(value) ? Number(value) : value);
  if (Array.isArray(value)) return value.map(computeHash).join();
  return isMapping(value) && getLength(value) > 0
    ? listEntries(value, false).map(computeHash).sort().join()
    : getTypeName(value);
}

/** A set of values of any type. It avoids the quadratic time that Ansible needs for lists of dictionaries. */
class ValueSet {
  private readonly buckets = new Map<string, Value[]>();

  constructor(items: readonly Value[] = []) {
    for (const item of items) this.add(item);
  }

  has(item: Value): boolean {
    return this.buckets.get(computeHash(item))?.some((other) => isEqual(other, item)) ?? false;
  }

  /** Adds an item, and returns whether it is new. */
  add(item: Value): boolean {
    if (this.has(item)) return false;
    const hash = computeHash(item);
    this.buckets.getOrInsert(hash, []).push(item);
    return true;
  }
}

function removeDuplicates(items: readonly Value[], getKey = (item: Value) => item): Value[] {
  const seen = new ValueSet();
  return items.filter((item) => seen.add(getKey(item)));
}

/**
 * Defines a set operation.
 * @param keeps decides from the membership in both lists whether an item is in the result
 * @param ofIntegers computes the result in the order of CPython
 */
const defineOperation = (
  keeps: (isInA: boolean, isInB: boolean) => boolean,
  ofIntegers: (a: IntegerSet, b: IntegerSet) => IntegerSet,
): Builtin =>
  defineBuiltin("a b", (first, second) => {
    const [a, b] = [iterate(first), iterate(second)];
    const all = [...a, ...b];
    if (all.every((item) => typeof item === "bigint"))
      return ofIntegers(new IntegerSet(a as bigint[]), new IntegerSet(b as bigint[])).items;
    const [setA, setB] = [new ValueSet(a), new ValueSet(b)];
    return removeDuplicates(all.filter((item) => keeps(setA.has(item), setB.has(item))));
  });

export const setFilters: BuiltinTable = {
  difference: defineOperation(
    (isInA, isInB) => isInA && !isInB,
    (a, b) => {
      if (a.size >> 2 <= b.size) return new IntegerSet(a.items.filter((item) => !b.has(item)));
      const copy = new IntegerSet().merge(a);
      for (const item of b.items) copy.delete(item);
      return copy;
    },
  ),
  intersect: defineOperation(
    (isInA, isInB) => isInA && isInB,
    (a, b) => new IntegerSet((b.size > a.size ? a : b).items.filter((item) => a.has(item) && b.has(item))),
  ),
  symmetric_difference: defineOperation(
    (isInA, isInB) => isInA !== isInB,
    (a, b) => {
      const result = new IntegerSet().merge(b);
      for (const item of a.items) result[b.has(item) ? "delete" : "add"](item);
      return result;
    },
  ),
  union: defineOperation(
    () => true,
    (a, b) => new IntegerSet().merge(a).merge(b),
  ),
  unique: defineBuiltin("a case_sensitive? attribute?", (value, caseSensitive = null, attribute = null) => {
    const items = iterate(value);
    const getKey = createKeyGetter(attribute, caseSensitive);
    if (items.every((item) => isHashable(getKey(item)))) return removeDuplicates(items, getKey);
    // For other items, Ansible falls back to a comparison that is always case-sensitive.
    return caseSensitive === false || isTruthy(attribute)
      ? fail("Lists and dictionaries cannot be compared with these arguments.")
      : removeDuplicates(items);
  }),
};

function isSubset(part: Value, whole: Value): boolean {
  const [items, others] = [iterate(part), iterate(whole)];
  if (![...items, ...others].every(isHashable)) fail("A set cannot contain lists or dictionaries.");
  const set = new ValueSet(others);
  return items.every((item) => set.has(item));
}

const subset = defineBuiltin("a b", isSubset);
const superset = defineBuiltin("a b", (a, b) => isSubset(b, a));

export const setTests: BuiltinTable = { issubset: subset, issuperset: superset, subset, superset };
