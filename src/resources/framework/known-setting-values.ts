/** @module Helpers for reading setting values that may be null or unknown. */
import { minMemoizedEntries } from "../../values/memoize.ts";
import { isPlainObject, type Plain, type PlainObject } from "../../values/plain-data.ts";
import { Unknown } from "../../values/value.ts";

/** Checks whether a value is unknown or contains an unknown value at any depth. */
export function hasUnknown(value: Plain | undefined): boolean {
  if (value instanceof Unknown) return true;
  if (typeof value !== "object" || value === null || largeKnownValues.has(value)) return false;
  const elements = Object.values(value);
  if (elements.some(hasUnknown)) return true;
  if (elements.length >= minMemoizedEntries) largeKnownValues.add(value);
  return false;
}

/** The large values without unknowns. The hooks check a map such as the `files` of a tree many times for each host. */
const largeKnownValues = new WeakSet<object>();

/** Removes `Unknown` ("known after apply") from the type `T`, including from the elements of a list or map. */
export type WithoutUnknowns<T> = T extends Unknown
  ? never
  : T extends readonly (infer E)[]
    ? readonly Exclude<E, Unknown>[]
    : T extends object
      ? { readonly [K in keyof T]: Exclude<T[K], Unknown> }
      : T;

/**
 * Returns an object with only the named settings, or null if any of them is still unknown. Missing settings are
 * included with a null value.
 */
export function knownSettings<O extends PlainObject, K extends keyof O & string>(
  object: O,
  names: readonly K[],
): { readonly [P in K]: WithoutUnknowns<O[P]> } | null {
  const settings = Object.fromEntries(names.map((name) => [name, object[name] ?? null]));
  return hasUnknown(settings) ? null : (settings as { readonly [P in K]: WithoutUnknowns<O[P]> });
}

/** Returns the known, non-null elements of a list of strings. Returns an empty list if the value is not a list. */
export const knownStrings = (list: Plain | undefined): readonly string[] =>
  Array.isArray(list) ? list.filter((element) => typeof element === "string") : [];

/** Returns the known, non-null entries of a map of strings, sorted by key. */
export function knownEntries(map: Plain | undefined): readonly (readonly [string, string])[] {
  if (!isPlainObject(map)) return [];
  return Object.keys(map)
    .sort()
    .map((key) => [key, map[key]])
    .filter((entry): entry is [string, string] => typeof entry[1] === "string");
}
