/** @module Converts, rounds and prints numbers exactly as Python does. */
import { failLimit, spend } from "./budget.ts";
import { fail, failUnsupported } from "./marker.ts";
import { failType, isNumeric, type Value } from "./value.ts";
import { strip } from "./whitespace.ts";

/** Python refuses to convert integers with more than 4,300 digits, which is about this many bits. */
export const maxIntegerBits = 14_000;

export const absolute = (value: bigint): bigint => (value < 0n ? -value : value);
export const countBits = (value: bigint): number => absolute(value).toString(2).length;

/** Returns an integer if it is within the size limit. */
export function checkInteger(value: bigint): bigint {
  if (BigInt.asIntN(64, value) === value) return value;
  const bits = countBits(value);
  spend(bits / 8);
  return bits > maxIntegerBits ? failLimit("An integer in the template is too large.") : value;
}

/** Converts a number of any type to a float. */
export function asFloat(value: Value): number {
  if (!isNumeric(value)) return failType("a number", value);
  const float = Number(value);
  return typeof value === "bigint" && !Number.isFinite(float)
    ? fail("An integer is too large for a float.")
    : float;
}

/** Converts a float to an integer, rounding towards zero. */
export const truncate = (value: number): bigint =>
  Number.isFinite(value) ? BigInt(Math.trunc(value)) : fail("The number is not finite.");

/** Returns the exact value of a finite float as a numerator and a denominator. */
export function toRatio(value: number): [bigint, bigint] {
  let [scaled, shift] = [value, 0];
  for (; !Number.isInteger(scaled); shift++) scaled *= 2;
  spend(shift);
  return [BigInt(scaled), 1n << BigInt(shift)];
}

/** Returns the float that is nearest to a quotient. */
export function divideExactly(numerator: bigint, denominator: bigint): number {
  const [a, b] = [absolute(numerator), absolute(denominator)];
  if (a < 2n ** 53n && b < 2n ** 53n) return Number(numerator) / Number(denominator);
  const shift = 66 - countBits(a) + countBits(b);
  const [top, bottom] = shift > 0 ? [a << BigInt(shift), b] : [a, b << BigInt(-shift)];
  // The lowest bit records a remainder, so that the conversion does not see a tie where there is none.
  const quotient = Number((top / bottom) | (top % bottom === 0n ? 0n : 1n));
  const half = Math.trunc(shift / 2);
  return (numerator < 0n === denominator < 0n ? 1 : -1) * quotient * 2 ** -half * 2 ** (half - shift);
}

/** Returns |value| × 10^digits, rounded half to even. */
export function scaleAndRound(value: number | bigint, digits: number): bigint {
  if (Math.abs(digits) > 1000) failLimit("The precision of a number is too large.");
  let [top, bottom] = typeof value === "bigint" ? [absolute(value), 1n] : toRatio(Math.abs(value));
  if (digits >= 0) top *= 10n ** BigInt(digits);
  else bottom *= 10n ** BigInt(-digits);
  const [quotient, twiceRemainder] = [top / bottom, (top % bottom) * 2n];
  return twiceRemainder > bottom || (twiceRemainder === bottom && quotient % 2n === 1n)
    ? quotient + 1n
    : quotient;
}

export const isNegative = (value: number | bigint): boolean => value < 0 || Object.is(value, -0);

/** Returns the result of Python's `repr()` for a float. */
export function formatFloat(value: number): string {
  if (!Number.isFinite(value)) return Number.isNaN(value) ? "nan" : value > 0 ? "inf" : "-inf";
  const size = Math.abs(value);
  if (size >= 1e16 || (size < 1e-4 && size > 0))
    return value.toExponential().replace(/e([+-])(\d)$/, "e$10$2");
  return `${isNegative(value) ? "-" : ""}${size}${Number.isInteger(size) ? ".0" : ""}`;
}

function prepareNumber(text: string): string {
  if (/(?![0-9])\p{Nd}/u.test(text)) failUnsupported("A number with digits other than 0 to 9");
  return strip(text).toLowerCase();
}

/** Returns the result of Python's `int(text, base)`, or `undefined` if the text is not an integer. */
export function parseInteger(text: string, base = 10): bigint | undefined {
  const [, sign, rest = ""] = /^([+-]?)(.*)$/s.exec(prepareNumber(text))!;
  const prefixBase = { "0b": 2, "0o": 8, "0x": 16 }[rest.slice(0, 2)];
  const hasPrefix = prefixBase !== undefined && (base === 0 || base === prefixBase);
  const radix = hasPrefix ? prefixBase : base || 10;
  const digits = hasPrefix ? rest.slice(2).replace(/^_/, "") : rest;
  if (radix < 2 || radix > 36 || digits.length > 4300 || !/^[\da-z]+(_[\da-z]+)*$/.test(digits))
    return undefined;
  if (base === 0 && !hasPrefix && /^0.*[1-9]/.test(digits)) return undefined;
  spend(digits.length * 8);
  let value = 0n;
  for (const character of digits.replaceAll("_", "")) {
    const digit = Number.parseInt(character, radix);
    if (Number.isNaN(digit)) return undefined;
    value = value * BigInt(radix) + BigInt(digit);
  }
  return sign === "-" ? -value : value;
}

/** Returns the result of Python's `float(text)`, or `undefined` if the text is not a number. */
export function parseFloatText(text: string): number | undefined {
  const number = prepareNumber(text).replace(/(?<=\d)_(?=\d)/g, "");
  if (/^[+-]?nan$/.test(number)) return Number.NaN;
  if (/^[+-]?inf(inity)?$/.test(number)) return Number(number.replace(/inf.*/, "Infinity"));
  return /^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/.test(number) ? Number(number) : undefined;
}
