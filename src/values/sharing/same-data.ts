/** @module Compares small plain objects faster than `isDeepStrictEqual` does. */
import { isDeepStrictEqual } from "node:util";

/** Checks whether two values are deeply equal. Anything except arrays and object literals is left to Node.js. */
export function isSameData(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return false;
  if (Array.isArray(a))
    return Array.isArray(b) && a.length === b.length && a.every((element, i) => isSameData(element, b[i]));
  if (!isLiteral(a) || !isLiteral(b)) return isDeepStrictEqual(a, b);
  const names = Object.keys(a);
  return (
    names.length === Object.keys(b).length &&
    names.every((name) => Object.hasOwn(b, name) && isSameData(a[name], b[name]))
  );
}

const isLiteral = (object: object): object is Record<string, unknown> =>
  Object.getPrototypeOf(object) === Object.prototype;
