/** @module Implements the `attribute` argument of filters such as `map` and `sort`. */
import { spend } from "../python/budget.ts";
import { isUndefined, Marker } from "../python/marker.ts";
import { getItem } from "../python/members.ts";
import { isTruthy, listKeys, type Mapping, use, type Value } from "../python/value.ts";

/** Returns `item[key]`, or a marker. The key is not quoted, because it may come from a variable. */
export function getItemOrMarker(item: Value, key: Value): Value {
  const value = getItem(item, key);
  return value === undefined
    ? new Marker("undefined", "An item does not have the attribute or key that the filter reads.")
    : value;
}

/** Returns a function that reads a path such as `"a.b.0"` from an item. Its result may be a marker. */
export function createAttributeGetter(attribute: Value, fallback: Value = null): (item: Value) => Value {
  const path =
    typeof attribute === "string"
      ? attribute.split(".").map((part) => (/^\d{1,18}$/.test(part) ? BigInt(part) : part))
      : attribute === null
        ? []
        : [attribute];
  return (item) => {
    spend(path.length * 2);
    let value = item;
    for (const key of path) {
      value = getItemOrMarker(value, key);
      if (fallback !== null && isUndefined(value)) value = fallback;
    }
    return value;
  };
}

/** Returns a function that computes the key by which an item is sorted or compared. */
export function createKeyGetter(attribute: Value, caseSensitive: Value): (item: Value) => Value {
  const getAttribute = createAttributeGetter(attribute);
  return (item) => {
    const key = use(getAttribute(item));
    if (typeof key !== "string" || isTruthy(caseSensitive)) return key;
    spend(key.length / 4);
    return key.toLowerCase();
  };
}

/** Returns whether the keys of a mapping differ even if case is ignored. Their order then cannot affect sorting. */
export function hasDistinctKeys(mapping: Mapping): boolean {
  const keys = listKeys(mapping, false);
  return new Set(keys.map(createKeyGetter(null, false))).size === keys.length;
}
