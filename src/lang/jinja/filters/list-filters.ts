/** @module The filters that sort, combine and reduce lists. */
import { joinStrings, reserveList, spend } from "../python/budget.ts";
import { compare, isEqual, sortBy } from "../python/compare.ts";
import { type BuiltinTable, bindArguments, defineBuiltin } from "../python/define-builtin.ts";
import { fail, Marker } from "../python/marker.ts";
import { calculate } from "../python/operators.ts";
import { toText } from "../python/to-text.ts";
import {
  asIndex,
  type Builtin,
  createTuple,
  failType,
  GroupTuple,
  getLength,
  isMapping,
  isTruthy,
  iterate,
  listItems,
  listKeys,
  use,
  type Value,
} from "../python/value.ts";
import { createAttributeGetter, createKeyGetter, hasDistinctKeys } from "./item-keys.ts";

const noItem = (): Marker =>
  new Marker("undefined", "The list is empty, so the filter has no item to return.");

const defineExtreme = (sign: number): Builtin =>
  defineBuiltin("value case_sensitive? attribute?", (value, caseSensitive = false, attribute = null) => {
    const [items, getKey] = [iterate(value), createKeyGetter(attribute, caseSensitive)];
    return items.length === 0
      ? noItem()
      : items.reduce((best, item) => (compare(getKey(item), getKey(best)) * sign > 0 ? item : best));
  });

/** Flattens nested lists. Ansible counts the strings "None" and "null" as null values. */
export function flatten(list: Value, levels: number, skipsNulls: boolean): Value[] {
  return iterate(list).flatMap((item) => {
    if (skipsNulls && (item === null || item === "None" || item === "null")) return [];
    if (!Array.isArray(item) || levels < 1) return [item];
    const inner = flatten(item, levels - 1, skipsNulls);
    reserveList(inner.length);
    return inner;
  });
}

/** Adds values. Like Python 3.12 and later, it compensates for the rounding errors of floats (Neumaier's method). */
function sum(items: readonly Value[], start: Value): Value {
  if (typeof start === "string") failType("a number or a list", start);
  let [total, error] = [start as Value, 0];
  for (const item of items) {
    const next = calculate("+", total, item);
    if (Array.isArray(next)) reserveList(next.length);
    if (typeof total === "number" && typeof next === "number") {
      const float = Number(item);
      error += Math.abs(total) >= Math.abs(float) ? total - next + float : float - next + total;
    }
    total = next;
  }
  return typeof total === "number" && error !== 0 && Number.isFinite(error) ? total + error : total;
}

/** Returns the tuples that have one item from each pool. `allows` filters by the positions that have been chosen. */
function choose(
  pools: readonly (readonly Value[])[],
  allows = (_chosen: readonly number[], _next: number) => true,
): Value[] {
  let rows: number[][] = [[]];
  for (const pool of pools) {
    reserveList(rows.length * pool.length);
    spend(rows.length * pool.length * (8 + pools.length));
    rows = rows.flatMap((row) => [...pool.keys()].filter((i) => allows(row, i)).map((i) => [...row, i]));
  }
  return rows.map((row) => createTuple(row.map((i, column) => pools[column]![i] as Value)));
}

function repeatPools(pools: readonly Value[][], count: Value): Value[][] {
  if (asIndex(count) < 0) fail("The count cannot be negative.");
  return calculate("*", [...pools], count) as Value[][];
}

function zip(lists: readonly Value[], pickLength: (...lengths: number[]) => number, filler: Value): Value[] {
  const columns = lists.map(iterate);
  const length = pickLength(...columns.map((column) => column.length));
  spend(length * (8 + columns.length));
  return Array.from({ length }, (_, i) =>
    createTuple(columns.map((column) => (i < column.length ? column[i]! : filler))),
  );
}

function readCount(value: Value): number {
  reserveList(asIndex(value));
  return asIndex(value) > 0 ? asIndex(value) : fail("The count must be positive.");
}

const length = defineBuiltin("obj", (value) => BigInt(getLength(value)));

export const listFilters: BuiltinTable = {
  batch: defineBuiltin("value linecount fill_with?", (value, count, filler = null) => {
    const [items, size] = [iterate(value), readCount(count)];
    return Array.from({ length: Math.ceil(items.length / size) }, (_, i) => {
      const row = items.slice(i * size, (i + 1) * size);
      return filler === null ? row : row.concat(new Array(size - row.length).fill(filler));
    });
  }),
  combinations: defineBuiltin("iterable r", (value, count) =>
    choose(repeatPools([iterate(value)], count), (chosen, next) => next > (chosen.at(-1) ?? -1)),
  ),
  count: length,
  first: defineBuiltin("seq", (value) => (getLength(value) > 0 ? listItems(value, 0)[0]! : noItem())),
  flatten: defineBuiltin("mylist levels? skip_nulls?", (value, levels = null, skipNulls = true) =>
    flatten(value, levels === null ? Number.POSITIVE_INFINITY : asIndex(levels), isTruthy(skipNulls)),
  ),
  groupby: defineBuiltin(
    "value attribute default? case_sensitive?",
    // In Ansible, a missing attribute is an error even with a default.
    (value, attribute, _fallback, caseSensitive = false) => {
      const getKey = createKeyGetter(attribute, caseSensitive);
      const groups: Value[][] = [];
      for (const item of sortBy(iterate(value), getKey)) {
        const group = groups.at(-1);
        if (group && isEqual(getKey(group[0]!), getKey(item))) group.push(item);
        else groups.push([item]);
      }
      return groups.map((group) => GroupTuple.from([createAttributeGetter(attribute)(group[0]!), group]));
    },
  ),
  join: defineBuiltin("value d? attribute?", (value, separator = "", attribute = null) =>
    joinStrings(iterate(value).map(createAttributeGetter(attribute)).map(toText), toText(separator)),
  ),
  last: defineBuiltin("seq", (value) =>
    getLength(value) > 0 ? (listItems(value, 0).at(-1) as Value) : noItem(),
  ),
  length,
  list: defineBuiltin("value", iterate),
  max: defineExtreme(1),
  min: defineExtreme(-1),
  permutations: defineBuiltin("iterable r?", (value, count = null) =>
    choose(
      repeatPools([iterate(value)], count ?? BigInt(getLength(value))),
      (chosen, next) => !chosen.includes(next),
    ),
  ),
  product: (lists, keywords) =>
    choose(repeatPools(lists.map(iterate), bindArguments(["repeat?"], [], keywords)[0] ?? 1n)),
  reverse: defineBuiltin("value", (value) =>
    typeof value === "string" ? iterate(value).reverse().join("") : iterate(value).reverse(),
  ),
  slice: defineBuiltin("value slices fill_with?", (value, slices, filler = null) => {
    const [items, count] = [iterate(value), readCount(slices)];
    const [size, longer] = [Math.floor(items.length / count), items.length % count];
    const getStart = (i: number) => i * size + Math.min(i, longer);
    return Array.from({ length: count }, (_, i) => [
      ...items.slice(getStart(i), getStart(i + 1)),
      ...(filler !== null && i >= longer ? [filler] : []),
    ]);
  }),
  sort: defineBuiltin(
    "value reverse? case_sensitive? attribute?",
    (value, reverse = false, caseSensitive = false, attribute = null) => {
      const getters = (typeof attribute === "string" ? attribute.split(",") : [attribute]).map((path) =>
        createKeyGetter(path, caseSensitive),
      );
      return sortBy(
        listUnordered(value, attribute),
        (item) => getters.map((getKey) => getKey(item)),
        isTruthy(reverse),
      );
    },
  ),
  sum: defineBuiltin("iterable attribute? start?", (value, attribute = null, start = 0n) =>
    sum(iterate(value).map(createAttributeGetter(attribute)).map(use), start),
  ),
  zip: (lists, keywords) => zip(lists, Math.min, bindArguments([], [], keywords)[0] ?? null),
  zip_longest: (lists, keywords) =>
    zip(lists, Math.max, bindArguments(["fillvalue?"], [], keywords)[0] ?? null),
};

/** Returns the items to sort. The order of a dictionary matters only if two of its keys could be sorted as equal. */
function listUnordered(value: Value, attribute: Value): Value[] {
  return isMapping(value) && attribute === null && hasDistinctKeys(value)
    ? listKeys(value, false)
    : iterate(value);
}
