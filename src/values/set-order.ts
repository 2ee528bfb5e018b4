/**
 * @module Defines the order of map keys and set elements, which becomes visible when they are converted to a list.
 *
 * The rules follow cty. Strings are ordered by their UTF-8 bytes, numbers by value, and false before true. Unknown and
 * null values come last. All other values are ordered by a string representation that cty calls the set hash.
 */

import { BigFloat } from "./big-float.ts";
import { isEntries } from "./compact-entries.ts";
import { goQuote } from "./lexical-rules.ts";
import { valuesEqual } from "./value-equality.ts";
import { Unknown, type Value } from "./value-representation.ts";

/** Compares two strings by their UTF-8 bytes, which is equivalent to comparing their code points. */
export function compareText(a: string, b: string): number {
  const length = Math.min(a.length, b.length);
  for (let i = 0; i < length; i++) {
    const left = a.charCodeAt(i);
    const right = b.charCodeAt(i);
    if (left !== right) return rank(left) - rank(right);
  }
  return a.length - b.length;
}

/** Returns the sort rank of a UTF-16 code unit. Surrogates rank last, because they encode the highest code points. */
function rank(unit: number): number {
  return unit >= 0xd800 && unit <= 0xdfff ? unit + 0x1_0000 : unit;
}

/** Returns the entries of a map or object sorted by key, which is the order in which OpenTofu iterates over them. */
export function sortedEntries(data: ReadonlyMap<string, Value>): readonly (readonly [string, Value])[] {
  return sortUnlessSorted([...data], (a, b) => compareText(a[0], b[0]));
}

/**
 * Returns a new array of the elements in set order, without duplicates. All elements must have the same type. Unknown
 * elements are never considered duplicates.
 */
export function sortedSet(elements: readonly Value[]): readonly Value[] {
  return sortUnlessSorted(distinctValues(elements), compareElements);
}

/**
 * Returns a new array of the elements without duplicates, in order of first occurrence. It runs in linear time. Unknown
 * elements are never considered duplicates.
 */
export function distinctValues(elements: readonly Value[]): Value[] {
  return elements.every(isPrimitive) ? distinctPrimitives(elements) : distinctByKey(elements);
}

/**
 * Returns a function that checks in constant time whether a value equals one of the elements. The elements must not
 * contain unknown values.
 */
export function createMembershipTest(elements: readonly Value[]): (value: Value) => boolean {
  const buckets = new Map<string, Value[]>();
  for (const element of elements) {
    const key = orderKey(element);
    buckets.getOrInsert(key, []).push(element);
  }
  return (value) => buckets.get(orderKey(value))?.some((element) => valuesEqual(element, value)) ?? false;
}

function isPrimitive(value: Value): boolean {
  return typeof value.data === "string" || typeof value.data === "boolean" || value.data instanceof BigFloat;
}

function distinctPrimitives(elements: readonly Value[]): Value[] {
  const seen = new Map<unknown, Value>();
  for (const element of elements) {
    const key = element.data instanceof BigFloat ? numberKey(element.data) : element.data;
    seen.getOrInsert(key, element);
  }
  return [...seen.values()];
}

/**
 * Returns a map key for a number. Safe integers are used directly, because formatting them as strings would be slow.
 */
function numberKey(number: BigFloat): unknown {
  const double = number.toNumber();
  return Number.isSafeInteger(double) && number.isInteger ? double : `${number.withPrecision(512)}`;
}

function distinctByKey(elements: readonly Value[]): Value[] {
  const buckets = new Map<string, Value[]>();
  const distinct: Value[] = [];
  for (const element of elements) {
    const key = orderKey(element);
    const bucket = buckets.get(key);
    if (bucket === undefined) buckets.set(key, [element]);
    else if (containsUnknown(element) || !bucket.some((other) => valuesEqual(element, other)))
      bucket.push(element);
    else continue;
    distinct.push(element);
  }
  return distinct;
}

function containsUnknown({ data }: Value): boolean {
  if (data instanceof Unknown) return true;
  if (Array.isArray(data)) return data.some(containsUnknown);
  return isEntries(data) && [...data.values()].some(containsUnknown);
}

function compareElements(a: Value, b: Value): number {
  if (a.data instanceof BigFloat && b.data instanceof BigFloat) return a.data.compare(b.data);
  if (typeof a.data === "string" && typeof b.data === "string") return compareText(a.data, b.data);
  if (typeof a.data === "boolean" && typeof b.data === "boolean") return Number(a.data) - Number(b.data);
  const absence = absenceRank(a) - absenceRank(b);
  return absence !== 0 ? absence : compareText(orderKey(a), orderKey(b));
}

function absenceRank(value: Value): number {
  return value.data === null ? 2 : value.data instanceof Unknown ? 1 : 0;
}

/** Returns the string by which cty orders non-primitive set elements. Equal values have the same string. */
function orderKey({ type, data }: Value): string {
  if (data instanceof Unknown) return "?";
  if (data === null) return "~";
  if (typeof data === "boolean") return data ? "T" : "F";
  if (typeof data === "string") return goQuote(data);
  if (data instanceof BigFloat) return formatTenDigits(data);
  if (isEntries(data)) {
    const entries = sortedEntries(data);
    if (type.kind === "object") return `<${entries.map(([, value]) => `${orderKey(value)};`).join("")}>`;
    return `{${entries.map(([key, value]) => `${goQuote(key)}:${orderKey(value)};`).join("")}}`;
  }
  const elements = (data as readonly Value[]).map((element) => `${orderKey(element)};`).join("");
  return type.kind === "tuple" ? `<${elements}>` : `[${elements}]`;
}

/** Formats a number like Go's `%.10g`. */
function formatTenDigits(number: BigFloat): string {
  if (!number.isFinite) return number.toString();
  const [mantissa = "", power = "0"] = number.toNumber().toExponential(9).split("e");
  const exponent = Number(power);
  const digits = mantissa.replace(/[-.]/g, "").replace(/0+$/, "") || "0";
  const sign = mantissa.startsWith("-") ? "-" : "";
  if (exponent < -4 || exponent >= 10) {
    const fraction = digits.length > 1 ? `.${digits.slice(1)}` : "";
    const size = String(Math.abs(exponent)).padStart(2, "0");
    return `${sign}${digits[0]}${fraction}e${exponent < 0 ? "-" : "+"}${size}`;
  }
  if (exponent < 0) return `${sign}0.${"0".repeat(-exponent - 1)}${digits}`;
  const whole = digits.slice(0, exponent + 1).padEnd(exponent + 1, "0");
  const fraction = digits.slice(exponent + 1);
  return sign + whole + (fraction === "" ? "" : `.${fraction}`);
}

/** Sorts an array in place. Most inputs are already sorted, and checking for that is cheaper than sorting. */
function sortUnlessSorted<T>(items: T[], compare: (a: T, b: T) => number): T[] {
  for (let i = 1; i < items.length; i++) {
    if (compare(items[i - 1]!, items[i]!) > 0) return items.sort(compare);
  }
  return items;
}
