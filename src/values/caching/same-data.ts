/** @module Compares small plain objects faster than `isDeepStrictEqual` does. */
import { isDeepStrictEqual } from "node:util";
import { CompactEntries } from "../compact-entries.ts";

/** Checks whether two values are deeply equal. Anything except arrays, maps and object literals is left to Node.js. */
export function isSameData(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return false;
  if (Array.isArray(a)) return Array.isArray(b) && haveSameElements(a, b);
  if (a instanceof Map && b instanceof Map) return isSameMap(a, b);
  if (a instanceof CompactEntries && b instanceof CompactEntries && a.layout === b.layout)
    return haveSameElements(a.slots, b.slots);
  if (!isLiteral(a) || !isLiteral(b)) return isDeepStrictEqual(a, b);
  const names = Object.keys(a);
  if (names.length !== Object.keys(b).length) return false;
  for (const name of names) if (!Object.hasOwn(b, name) || !isSameData(a[name], b[name])) return false;
  return true;
}

function haveSameElements(a: readonly unknown[], b: readonly unknown[]): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (!isSameData(a[i], b[i])) return false;
  return true;
}

/** Compares two maps, whose keys must be identical. */
function isSameMap(a: ReadonlyMap<unknown, unknown>, b: ReadonlyMap<unknown, unknown>): boolean {
  if (a.size !== b.size) return false;
  for (const key of a.keys()) if (!b.has(key) || !isSameData(a.get(key), b.get(key))) return false;
  return true;
}

const isLiteral = (object: object): object is Record<string, unknown> =>
  Object.getPrototypeOf(object) === Object.prototype;
