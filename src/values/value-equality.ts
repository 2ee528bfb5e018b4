/** @module Compares values for structural equality. */

import { BigFloat } from "./big-float.ts";
import { CompactEntries, isEntries } from "./compact-entries.ts";
import { typeEquals } from "./type.ts";
import { Unknown, type Value, type ValuePayload } from "./value-representation.ts";

/**
 * Checks whether two values have the same type and data, ignoring sensitivity and any constraints on unknown values.
 * Two unknown values of the same type count as equal so that plans can be compared, whereas HCL's `==` would return
 * unknown.
 */
export function valuesEqual(a: Value, b: Value): boolean {
  return a === b || (typeEquals(a.type, b.type) && dataEqual(a.data, b.data, valuesEqual));
}

/** Like {@link valuesEqual}, but ignores the types, which are slow to compare unless they are the same objects. */
export function haveSameData(a: Value, b: Value): boolean {
  return dataEqual(a.data, b.data, haveSameData);
}

function dataEqual(a: ValuePayload, b: ValuePayload, equals: (a: Value, b: Value) => boolean): boolean {
  if (a === b) return true;
  if (a === null || b === null) return false;
  if (a instanceof Unknown) return b instanceof Unknown;
  if (a instanceof BigFloat) return b instanceof BigFloat && a.equals(b);
  if (isList(a)) {
    return isList(b) && a.length === b.length && a.every((element, i) => equals(element, b[i]!));
  }
  if (a instanceof CompactEntries && b instanceof CompactEntries && a.layout === b.layout)
    return dataEqual(a.slots, b.slots, equals);
  if (isEntries(a)) {
    if (!isEntries(b) || a.size !== b.size) return false;
    for (const key of a.keys()) {
      const other: Value | undefined = b.get(key);
      if (other === undefined || !equals(a.get(key)!, other)) return false;
    }
    return true;
  }
  return false;
}

/** Checks whether data is an array. Unlike `Array.isArray`, it narrows {@link ValuePayload} to a readonly array. */
function isList(data: ValuePayload): data is readonly Value[] {
  return Array.isArray(data);
}
