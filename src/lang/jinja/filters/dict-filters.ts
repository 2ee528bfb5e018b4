/** @module The filters that merge dictionaries, and that convert between them and lists. */
import { reserveList, spend, stepCost } from "../python/budget.ts";
import { contains, isEqual, sortBy } from "../python/compare.ts";
import { dictMethods } from "../python/container-methods.ts";
import { type BuiltinTable, bindArguments, defineBuiltin } from "../python/define-builtin.ts";
import { fail, Marker } from "../python/marker.ts";
import { getOwnAttribute } from "../python/members.ts";
import {
  asMapping,
  asString,
  carry,
  createDict,
  createTuple,
  type Dict,
  failType,
  getEntry,
  isList,
  isMapping,
  isTruthy,
  iterate,
  listEntries,
  type Mapping,
  setEntry,
  use,
  type Value,
} from "../python/value.ts";
import { createKeyGetter, getItemOrMarker, hasDistinctKeys } from "./item-keys.ts";
import { flatten } from "./list-filters.ts";

const without = (items: Value[], others: Value[]): Value[] => items.filter((item) => !contains(others, item));

/** The values of `list_merge`. */
const listMerges = new Map<Value, (old: Value[], added: Value[]) => Value[]>([
  ["replace", (_, added) => added],
  ["keep", (old) => old],
  ["append", (old, added) => old.concat(added)],
  ["prepend", (old, added) => added.concat(old)],
  ["append_rp", (old, added) => without(old, added).concat(added)],
  ["prepend_rp", (old, added) => added.concat(without(old, added))],
]);

function merge(base: Mapping, overlay: Mapping, isRecursive: boolean, listMerge: Value): Dict {
  const mergeLists =
    listMerges.get(listMerge) ?? fail(`"list_merge" must be one of ${[...listMerges.keys()].join(", ")}.`);
  // Ansible does not merge equal dictionaries, so their lists are not doubled.
  const result: Dict = new Map(
    isEqual(base, overlay) ? [] : listEntries(base).map(([key, value]) => [key, use(value)]),
  );
  for (const [key, added] of listEntries(overlay)) {
    const old = getEntry(result, key);
    use(added);
    const merged =
      isRecursive && isMapping(old) && isMapping(added)
        ? merge(old, added, true, listMerge)
        : isList(old) && isList(added)
          ? mergeLists(old, added)
          : added;
    if (isList(merged)) reserveList(merged.length);
    setEntry(result, key, merged);
  }
  return result;
}

function requireEntry(item: Value, key: Value): Value {
  const value = isMapping(item)
    ? getEntry(item, key)
    : Array.isArray(item) && typeof key === "bigint"
      ? item.at(Number(key))
      : failType("a dictionary", item);
  return value === undefined ? fail("An item does not have the key that the filter reads.") : use(value);
}

const listValues = (value: Value): Value[] =>
  isMapping(value)
    ? listEntries(value).map(([, item]) => use(item))
    : isList(value)
      ? iterate(value)
      : failType("a list or a dictionary", value);

export const dictFilters: BuiltinTable = {
  attr: defineBuiltin("obj name", (object, name) => {
    const value = getOwnAttribute(object, asString(name));
    return value === undefined ? new Marker("undefined", "The value does not have the attribute.") : value;
  }),
  combine: (terms, keywords) => {
    const [recursive = false, listMerge = "replace"] = bindArguments(
      ["recursive?", "list_merge?"],
      [],
      keywords,
    );
    const dictionaries = flatten([...terms], 1, true);
    if (dictionaries.length === 0) return new Map();
    return dictionaries.reduceRight((overlay, base) =>
      merge(asMapping(base), asMapping(overlay), isTruthy(recursive), listMerge),
    );
  },
  dict2items: defineBuiltin("mydict key_name? value_name?", (value, keyName = "key", valueName = "value") =>
    listEntries(asMapping(value)).map(([key, item]) =>
      createDict([
        [keyName, key],
        [valueName, carry(item)],
      ]),
    ),
  ),
  dictsort: defineBuiltin(
    "value case_sensitive? by? reverse?",
    (value, caseSensitive = false, by = "key", reverse = false) => {
      if (by !== "key" && by !== "value") fail('A dictionary can be sorted only by "key" or "value".');
      const needsOrder = by === "value" || !(isTruthy(caseSensitive) || hasDistinctKeys(asMapping(value)));
      const pairs = listEntries(asMapping(value), needsOrder).map(([key, item]) =>
        createTuple([key, carry(item)]),
      );
      return sortBy(pairs, createKeyGetter(by === "key" ? 0n : 1n, caseSensitive), isTruthy(reverse));
    },
  ),
  extract: defineBuiltin("item container morekeys?", (item, container, more = null) =>
    [item, ...(more === null ? [] : isList(more) ? more : [more])].reduce(getItemOrMarker, container),
  ),
  items: dictMethods.items!,
  items2dict: defineBuiltin("mylist key_name? value_name?", (list, keyName = "key", valueName = "value") =>
    Array.isArray(list)
      ? createDict(iterate(list).map((item) => [requireEntry(item, keyName), requireEntry(item, valueName)]))
      : failType("a list", list),
  ),
  rekey_on_member: defineBuiltin("data key duplicates?", (data, member, duplicates = "error") => {
    if (duplicates !== "error" && duplicates !== "overwrite")
      fail('"duplicates" must be "error" or "overwrite".');
    const result: Dict = new Map();
    for (const item of listValues(data)) {
      const key = requireEntry(asMapping(item), member);
      if (duplicates === "error" && contains(result, key)) fail("Two items have the same key.");
      setEntry(result, key, item);
    }
    return result;
  }),
  subelements: defineBuiltin("obj subelement_obj skip_missing?", (data, path, skipMissing = false) =>
    listValues(data).flatMap((element) => {
      let children = element;
      for (const key of isList(path) ? path : asString(path).split(".")) {
        if (isTruthy(skipMissing) && isMapping(children) && !contains(children, key)) return [];
        children = requireEntry(children, key);
      }
      if (!isList(children)) return failType("a list", children);
      spend(children.length * stepCost);
      return iterate(children).map((child) => createTuple([element, child]));
    }),
  ),
};
