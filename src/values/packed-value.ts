/**
 * @module Objects that are kept by the thousand and seldom read. The map of twenty attributes takes a kilobyte, a list of their
 * values a fifth of that.
 */
import { memoize } from "./memoize.ts";
import type { Type } from "./type.ts";
import type { Value } from "./value.ts";
import { isEntries } from "./walk.ts";

interface PackedObject {
  readonly type: Type;
  readonly names: readonly string[];
  readonly values: readonly Value[];
}

/** Any value is one; {@link pack} makes a smaller one. */
export type PackedValue = Value | PackedObject;

/** The order of attributes that was last met for a type: objects of that order share it. */
const lastOrder = memoize((_: Type) => ({ names: [] as readonly string[] }));

export function pack(value: Value): PackedValue {
  const { type, data, marks } = value;
  if (!isEntries(data) || marks !== undefined) return value;
  const names = [...data.keys()];
  const last = lastOrder(type);
  if (names.length !== last.names.length || names.some((name, i) => name !== last.names[i]))
    last.names = names;
  return { type, names: last.names, values: [...data.values()] };
}

/** @returns a value like the one that was packed, with its marks and order; a new one at each call */
export function unpack(packed: PackedValue): Value {
  if ("data" in packed) return packed;
  const { type, names, values } = packed;
  return { type, data: new Map(names.map((name, i) => [name, values[i]!])) };
}
