/**
 * @module Constructors and predicates for OpenTofu values, which are typed and may be null, unknown or sensitive.
 *
 * A value is immutable plain data. The content of `data` depends on the kind of `type`:
 *
 * | type                 | data                                         |
 * |----------------------|----------------------------------------------|
 * | string, bool         | a JavaScript string (NFC), boolean           |
 * | number               | a {@link BigFloat} (512 bits of mantissa)    |
 * | list, set, tuple     | an array of values; a set is deduplicated and sorted |
 * | map, object          | a `ReadonlyMap` from key or attribute name to value |
 * | any of them          | `null`, or an {@link Unknown}                |
 *
 * A value whose type is dynamic is either null or unknown.
 */

import { BigFloat } from "./big-float.ts";
import { CompactEntries } from "./compact-entries.ts";
import { sortedSet } from "./set-order.ts";
import { inferObjectType, inferTupleType, maxSharedSize } from "./shared-types.ts";
import { boolType, listOf, mapOf, numberType, objectOf, setOf, stringType, type Type } from "./type.ts";
import { Unknown, type UnknownValueRefinement, type Value, type ValueMark } from "./value-representation.ts";

export {
  type Division,
  Unknown,
  type UnknownValueRefinement,
  type Value,
  type ValueMark,
  type ValuePayload,
} from "./value-representation.ts";

const unrefined = new Unknown();

/**
 * A cache of the null value of each type. Most settings are null or boolean, so sharing these values saves memory
 * across thousands of objects.
 */
const nulls = new WeakMap<Type, Value>();
const trueValue: Value = { type: boolType, data: true };
const falseValue: Value = { type: boolType, data: false };

export function nullValue(type: Type): Value {
  return nulls.getOrInsertComputed(type, () => ({ type, data: null }));
}
export const unknownValue = (type: Type, refinement?: UnknownValueRefinement): Value => ({
  type,
  data: refinement === undefined ? unrefined : new Unknown(refinement),
});
export const stringValue = (text: string): Value => ({ type: stringType, data: text.normalize("NFC") });
export const boolValue = (data: boolean): Value => (data ? trueValue : falseValue);
export const numberValue = (number: number | bigint | BigFloat): Value => ({
  type: numberType,
  data: number instanceof BigFloat ? number : BigFloat.of(number),
});
/** Creates a list. Every element must already have the type `element`. */
export const listValue = (element: Type, data: readonly Value[]): Value => ({ type: listOf(element), data });
export const mapValue = (element: Type, data: ReadonlyMap<string, Value>): Value => ({
  type: mapOf(element),
  data,
});
export const tupleValue = (data: readonly Value[]): Value => ({ type: inferTupleType(data), data });
/** Creates an object whose type is inferred from the values of its attributes. */
export function objectValue(attributes: Readonly<Record<string, Value>> | ReadonlyMap<string, Value>): Value {
  const data: ReadonlyMap<string, Value> =
    attributes instanceof Map || attributes instanceof CompactEntries
      ? attributes
      : new Map(Object.entries(attributes));
  if (data.size <= maxSharedSize) {
    const compact = CompactEntries.from(data);
    return { type: inferObjectType(compact), data: compact };
  }
  const types = Object.fromEntries([...data].map(([name, value]: [string, Value]) => [name, value.type]));
  return { type: objectOf(types), data };
}
/**
 * Creates a set by removing duplicates and sorting the elements in OpenTofu's order. Every element must have the type
 * `element`.
 */
export function setValue(element: Type, elements: readonly Value[]): Value {
  return { type: setOf(element), data: sortedSet(elements) };
}

export const isNull = (value: Value): boolean => value.data === null;
export const isUnknown = (value: Value): boolean => value.data instanceof Unknown;
export const isMarked = (value: Value, mark: ValueMark): boolean => value.marks?.has(mark) ?? false;
