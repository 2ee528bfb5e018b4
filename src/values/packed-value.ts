/**
 * @module A compact representation for objects that are stored in large numbers and rarely read. A map of twenty
 * attributes uses about a kilobyte, whereas an array of their values uses a fifth of that.
 */
import { memoize } from "./memoize.ts";
import { isEntries } from "./nested-values.ts";
import type { Type } from "./type.ts";
import type { Value } from "./value.ts";

interface PackedObject {
  readonly type: Type;
  readonly names: readonly string[];
  readonly values: readonly Value[];
}

/** The result of {@link pack}: either a compact object or a value that was left unchanged. */
export type PackedValue = Value | PackedObject;

/** Returns the most recent attribute order for a type, so that objects with the same order share one array of names. */
const lastOrder = memoize((_: Type) => ({ names: [] as readonly string[] }));

/** Converts an unmarked object or map to its compact form. Other values are returned unchanged. */
export function pack(value: Value): PackedValue {
  const { type, data, marks } = value;
  if (!isEntries(data) || marks !== undefined) return value;
  const names = [...data.keys()];
  const last = lastOrder(type);
  if (names.length !== last.names.length || names.some((name, i) => name !== last.names[i]))
    last.names = names;
  return { type, names: last.names, values: [...data.values()] };
}

/** Restores a packed value with its marks and attribute order. A compact object yields a new value on each call. */
export function unpack(packed: PackedValue): Value {
  if ("data" in packed) return packed;
  const { type, names, values } = packed;
  return { type, data: new Map(names.map((name, i) => [name, values[i]!])) };
}
