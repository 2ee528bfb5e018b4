/**
 * @module A compact representation for objects that are stored in large numbers and rarely read. A map of twenty
 * attributes uses about a kilobyte, whereas an array of their values uses a fifth of that.
 */
import { memoize } from "./memoize.ts";
import { isEntries, isWhollyKnown } from "./nested-values.ts";
import type { Type } from "./type.ts";
import type { Value } from "./value.ts";

interface CompactObjectValue {
  readonly type: Type;
  readonly names: readonly string[];
  readonly values: readonly Value[];
}

/** The result of {@link pack}: either a compact object or a value that was left unchanged. */
export type PackedValue = Value | CompactObjectValue;

/**
 * Caches the most recent list of attribute names for each type, so that objects with the same attribute order can share
 * one array.
 */
const lastOrder = memoize((_: Type) => ({ names: [] as readonly string[] }));

/**
 * Converts an object or map to a compact form that uses less memory. Other values, and values marked as sensitive or
 * ephemeral, are returned unchanged.
 */
export function pack(value: Value): PackedValue {
  const { type, data, marks } = value;
  if (!isEntries(data) || marks !== undefined) return value;
  const names = [...data.keys()];
  const last = lastOrder(type);
  if (names.length !== last.names.length || names.some((name, i) => name !== last.names[i]))
    last.names = names;
  return { type, names: last.names, values: [...data.values()] };
}

/**
 * Reverses {@link pack} and preserves the attribute order. Unpacking a compact object allocates a new value on each
 * call.
 */
export function unpack(packed: PackedValue): Value {
  if ("data" in packed) return packed;
  const { type, names, values } = packed;
  return { type, data: new Map(names.map((name, i) => [name, values[i]!])) };
}

/** Checks whether a packed value contains no unknown values, without unpacking it. */
export const isPackedValueKnown = (packed: PackedValue): boolean =>
  "data" in packed ? isWhollyKnown(packed) : packed.values.every(isWhollyKnown);
