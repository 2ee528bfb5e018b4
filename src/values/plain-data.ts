/**
 * @module Converts between typed HCL values and the plain JavaScript data that resource implementations use.
 *
 * Integers are never rounded, because an integer that is too large for a double becomes a bigint. A fraction becomes
 * the nearest double, which preserves every decimal with up to 15 significant digits.
 */
import { BigFloat } from "./big-float.ts";
import { friendlyTypeName } from "./format-type.ts";
import { memoize, minMemoizedEntries } from "./memoize.ts";
import { isElements } from "./nested-values.ts";
import { dynamicType, type Type } from "./type.ts";
import {
  boolValue,
  nullValue,
  numberValue,
  objectValue,
  setValue,
  stringValue,
  tupleValue,
  Unknown,
  unknownValue,
  type Value,
} from "./value.ts";

/** An HCL value as plain JavaScript data, without type or sensitivity information. */
export type Plain = null | string | number | bigint | boolean | Unknown | readonly Plain[] | PlainObject;

/** An object or map as plain JavaScript data. */
export interface PlainObject {
  readonly [name: string]: Plain;
}

/** A value of type `T` that may be unknown ("known after apply") or contain unknown list or map elements. */
export type MaybeUnknown<T> =
  | Unknown
  | (Plain extends T | null
      ? T
      : T extends readonly (infer E)[]
        ? readonly (E | Unknown)[]
        : T extends object
          ? { readonly [K in keyof T]: T[K] | Unknown }
          : T);

export function isPlainObject(plain: Plain | undefined): plain is PlainObject {
  return typeof plain === "object" && plain !== null && !Array.isArray(plain) && !(plain instanceof Unknown);
}

/**
 * Converts an HCL value to plain JavaScript data, dropping type and sensitivity information. Lists, sets and tuples
 * become arrays, maps become objects, and unknown values remain {@link Unknown}. A fraction such as 1/3 is rounded to
 * the nearest double.
 */
export function toPlain({ data }: Value): Plain {
  if (data === null || typeof data === "string" || typeof data === "boolean" || data instanceof Unknown)
    return data;
  if (data instanceof BigFloat) return plainNumber(data);
  if (isElements(data)) return data.map(toPlain);
  return data.size >= minMemoizedEntries ? convertLargeMap(data) : plainEntries(data, toPlain);
}

/** Converts a large map only once. Every phase and the display of a plan convert a map such as the `files` of a tree. */
const convertLargeMap = memoize((data: ReadonlyMap<string, Value>) => plainEntries(data, toPlain));

/** Builds a plain object by applying `convert` to each entry of a map. */
export function plainEntries<T>(
  data: ReadonlyMap<string, T>,
  convert: (value: T, name: string) => Plain,
): PlainObject {
  const plain: Record<string, Plain> = {};
  data.forEach((value, name) => {
    // Assigning to `__proto__` would set the prototype instead of creating a property.
    if (name === "__proto__")
      Object.defineProperty(plain, name, { ...ownPropertyFlags, value: convert(value, name) });
    else plain[name] = convert(value, name);
  });
  return plain;
}

const ownPropertyFlags = { configurable: true, enumerable: true, writable: true };

function plainNumber(number: BigFloat): number | bigint {
  const double = number.toNumber();
  return number.isFinite && number.isInteger && !Number.isSafeInteger(double) ? number.toBigInt() : double;
}

/** Converts a double through its decimal representation, so that 0.1 equals the HCL literal `0.1`. */
function decimalFromDouble(double: number): BigFloat {
  return BigFloat.parse(String(double)) ?? BigFloat.of(double);
}

/**
 * Converts plain data to a value of the given type. Missing or undefined attributes become null. For a dynamic type,
 * the type is inferred from the data, and arrays become tuples.
 *
 * @throws TypeError if the data does not match the type. There is no implicit conversion, so `"1"` is not a number.
 */
export function fromPlain(plain: Plain | undefined, type: Type): Value {
  if (plain === null || plain === undefined) return nullValue(type);
  if (plain instanceof Unknown) return unknownValue(type, plain.refinement);
  switch (type.kind) {
    case "dynamic":
      return dynamicFromPlain(plain);
    case "string":
      if (typeof plain === "string") return stringValue(plain);
      break;
    case "bool":
      if (typeof plain === "boolean") return boolValue(plain);
      break;
    case "number":
      if (typeof plain === "bigint") return numberValue(plain);
      if (typeof plain === "number") return numberValue(decimalFromDouble(plain));
      break;
    default: {
      const value = compositeFromPlain(plain, type);
      if (value !== undefined) return value;
    }
  }
  throw new TypeError(`expected ${friendlyTypeName(type)}, but got ${describe(plain)}`);
}

function isPlainArray(plain: Plain): plain is readonly Plain[] {
  return Array.isArray(plain);
}

function describe(plain: Plain): string {
  if (Array.isArray(plain)) return "an array";
  return typeof plain === "object" ? "an object" : `a ${typeof plain}`;
}

function compositeFromPlain(plain: Plain, type: Type): Value | undefined {
  if (isPlainArray(plain)) {
    if (type.kind === "list") return { type, data: plain.map((item) => fromPlain(item, type.element)) };
    if (type.kind === "set") {
      return setValue(
        type.element,
        plain.map((item) => fromPlain(item, type.element)),
      );
    }
    if (type.kind !== "tuple" || plain.length !== type.elements.length) return undefined;
    return tupleValue(plain.map((item, i) => fromPlain(item, type.elements[i]!)));
  }
  if (!isPlainObject(plain)) return undefined;
  if (type.kind === "map") {
    const data = new Map<string, Value>();
    for (const key of Object.keys(plain)) data.set(key, fromPlain(plain[key], type.element));
    return { type, data };
  }
  return type.kind === "object" ? objectFromPlain(plain, type.attributes) : undefined;
}

function objectFromPlain(plain: PlainObject, attributes: Readonly<Record<string, Type>>): Value {
  const extra = Object.keys(plain).find((name) => !Object.hasOwn(attributes, name));
  if (extra !== undefined) throw new TypeError(`the object type has no attribute ${JSON.stringify(extra)}`);
  const entries = Object.entries(attributes).map(([name, type]) => {
    return [name, fromPlain(Object.hasOwn(plain, name) ? plain[name] : null, type)] as const;
  });
  return objectValue(new Map(entries));
}

function dynamicFromPlain(plain: string | number | bigint | boolean | readonly Plain[] | PlainObject): Value {
  if (typeof plain === "string") return stringValue(plain);
  if (typeof plain === "boolean") return boolValue(plain);
  if (typeof plain === "number") return numberValue(decimalFromDouble(plain));
  if (typeof plain === "bigint") return numberValue(plain);
  if (isPlainArray(plain)) return tupleValue(plain.map((item) => fromPlain(item, dynamicType)));
  const entries = Object.entries(plain).map(([name, item]) => [name, fromPlain(item, dynamicType)] as const);
  return objectValue(new Map(entries));
}
