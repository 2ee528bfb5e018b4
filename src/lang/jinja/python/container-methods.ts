/** @module The methods of Python's `list`, `tuple` and `dict`. */
import { reserveList, spend } from "./budget.ts";
import { isEqual, sortBy } from "./compare.ts";
import { type BuiltinTable, defineBuiltin } from "./define-builtin.ts";
import { fail } from "./marker.ts";
import {
  asIndex,
  asMapping,
  type Builtin,
  carry,
  createDict,
  createTuple,
  type Dict,
  findKey,
  getEntry,
  isMapping,
  isTruthy,
  iterate,
  type Keywords,
  listEntries,
  listKeys,
  setEntry,
  use,
  type Value,
} from "./value.ts";

/** Defines a method of a list. Without a result, it returns None. */
const listMethod = (signature: string, run: (list: Value[], ...args: Value[]) => unknown): Builtin =>
  defineBuiltin(
    `self ${signature}`,
    (list, ...args) => (run(list as Value[], ...args) as Value | undefined) ?? null,
  );

function findIndex(list: readonly Value[], item: Value): number {
  const index = list.findIndex((other) => isEqual(other, item));
  return index < 0 ? fail("The item is not in the list.") : index;
}

/** The methods that lists and tuples share. */
export const sequenceMethods: BuiltinTable = {
  count: listMethod("value", (list, item) => BigInt(list.filter((other) => isEqual(other, item)).length)),
  index: listMethod("value", (list, item) => BigInt(findIndex(list, item))),
};

/** The methods that only lists have. */
export const listMethods: BuiltinTable = {
  append: listMethod("object", (list, item) => void list.push(item)),
  clear: listMethod("", (list) => void list.splice(0)),
  copy: listMethod("", (list) => [...list]),
  extend: listMethod("iterable", (list, items) => {
    for (const item of iterate(items)) list.push(item);
    if (list.length > 1_000_000) reserveList(list.length);
  }),
  insert: listMethod("index object", (list, index, item) => {
    spend(list.length / 8);
    list.splice(asIndex(index), 0, item);
  }),
  pop: listMethod("index?", (list, index = -1n) => {
    if (list.at(asIndex(index)) === undefined) fail("The index is outside the list.");
    spend(index === -1n ? 0 : list.length / 8);
    return list.splice(asIndex(index), 1)[0];
  }),
  remove: listMethod("value", (list, item) => {
    spend(list.length / 8);
    list.splice(findIndex(list, item), 1);
  }),
  reverse: listMethod("", (list) => {
    spend(list.length);
    list.reverse();
  }),
  sort: listMethod("reverse?", (list, reverse = false) => {
    for (const [i, item] of sortBy(list, use, isTruthy(reverse)).entries()) list[i] = item;
  }),
};

function makeWritable(value: Value): Dict {
  const mapping = asMapping(value);
  if (mapping instanceof Map) return mapping;
  mapping.modified ??= new Map(listEntries(mapping));
  return mapping.modified;
}

/** Returns the entries that the arguments of `dict()` or `dict.update()` describe. */
export function collectEntries(args: readonly Value[], keywords: Keywords): (readonly [Value, Value])[] {
  const [source = []] = args;
  if (args.length > 1) fail("There are too many arguments.");
  const toPair = (item: Value): [Value, Value] => {
    const pair = iterate(item);
    return pair.length === 2 ? [pair[0]!, pair[1]!] : fail("Each item must be a pair of a key and a value.");
  };
  return [...(isMapping(source) ? listEntries(source) : iterate(source).map(toPair)), ...keywords];
}

export const dictMethods: BuiltinTable = {
  clear: defineBuiltin("self", (self) => {
    makeWritable(self).clear();
    return null;
  }),
  copy: defineBuiltin("self", (self) => createDict(listEntries(asMapping(self)))),
  get: defineBuiltin("self key default?", (self, key, fallback = null) => {
    const value = getEntry(asMapping(self), key);
    return value === undefined ? fallback : value;
  }),
  items: defineBuiltin("self", (self) =>
    listEntries(asMapping(self)).map(([key, value]) => createTuple([key, carry(value)])),
  ),
  keys: defineBuiltin("self", (self) => listKeys(asMapping(self))),
  pop: defineBuiltin("self key default?", (self, key, fallback?: Value) => {
    const dict = makeWritable(self);
    const value = getEntry(dict, key);
    if (value === undefined)
      return fallback === undefined ? fail("The key is not in the dictionary.") : fallback;
    dict.delete(findKey(dict, key));
    return value;
  }),
  setdefault: defineBuiltin("self key default?", (self, key, fallback = null) => {
    const dict = makeWritable(self);
    if (getEntry(dict, key) === undefined) setEntry(dict, key, fallback);
    return getEntry(dict, key) ?? null;
  }),
  update: ([self, ...args], keywords) => {
    const dict = makeWritable(self!);
    for (const [key, value] of collectEntries(args, keywords)) setEntry(dict, key, value);
    return null;
  },
  values: defineBuiltin("self", (self) => listEntries(asMapping(self)).map(([, value]) => carry(value))),
};

/** The names of the methods that modify a list or a dictionary. */
export const mutatingMethods: ReadonlySet<string> = new Set(
  "append clear extend insert pop remove reverse setdefault sort update".split(" "),
);
