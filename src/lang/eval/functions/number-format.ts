/** @module Formats numbers with a given number of digits, as Go's `big.Float.Text` does. */
import type { BigFloat } from "../../../values/big-float.ts";
import { stripTrailingZeros } from "../../../values/float-to-decimal.ts";

/** A number in decimal form, whose magnitude is `0.DIGITS × 10^point`. */
interface DecimalDigits {
  readonly negative: boolean;
  readonly digits: string;
  readonly point: number;
}

function toDecimal(number: BigFloat, exact: boolean): DecimalDigits {
  const written = exact ? number.toExactString() : number.toString();
  const [whole = "", fraction = ""] = written.replace("-", "").split(".");
  const all = whole + fraction;
  const leading = /^0*/.exec(all)![0].length;
  const digits = stripTrailingZeros(all.slice(leading));
  return { negative: number.hasMinusSign, digits, point: digits === "" ? 1 : whole.length - leading };
}

/** Rounds a decimal to `count` significant digits. Ties round to even. */
function roundDigits(decimal: DecimalDigits, count: number): DecimalDigits {
  const { digits, point } = decimal;
  if (count >= digits.length) return decimal;
  if (count < 0) return { ...decimal, digits: "", point: 1 };
  const leadingDigits = digits.slice(0, count);
  const rest = digits.slice(count);
  const half = `5${"0".repeat(rest.length - 1)}`;
  const odd = Number(leadingDigits.at(-1) ?? "0") % 2 === 1;
  if (rest < half || (rest === half && !odd)) return trimTrailingZeros({ ...decimal, digits: leadingDigits });
  const up = (BigInt(leadingDigits || "0") + 1n).toString().padStart(count, "0");
  return trimTrailingZeros({ ...decimal, digits: up, point: point + (up.length > count ? 1 : 0) });
}

function trimTrailingZeros(decimal: DecimalDigits): DecimalDigits {
  const digits = stripTrailingZeros(decimal.digits);
  return { ...decimal, digits, point: digits === "" ? 1 : decimal.point };
}

/** Formats a number as `%f` does, with exactly `places` decimal places. */
export function formatFixed(number: BigFloat, places: number): string {
  const exact = toDecimal(number, true);
  const { negative, digits, point } = roundDigits(exact, exact.point + places);
  return (negative ? "-" : "") + joinFixedDigits(digits, point, places);
}

function joinFixedDigits(digits: string, point: number, places: number): string {
  const whole = point > 0 ? digits.slice(0, point).padEnd(point, "0") : "0";
  const fraction = (point < 0 ? "0".repeat(-point) : "") + digits.slice(Math.max(0, point));
  return whole + (places > 0 ? `.${fraction.padEnd(places, "0").slice(0, places)}` : "");
}

/** Formats a number in scientific notation as `%e` does, with `places` digits after the decimal point. */
export function formatScientific(number: BigFloat, places: number): string {
  const { negative, digits, point } = roundDigits(toDecimal(number, true), places + 1);
  return (negative ? "-" : "") + joinScientificDigits(digits, point, places);
}

function joinScientificDigits(digits: string, point: number, places: number): string {
  const exponent = digits === "" ? 0 : point - 1;
  const fraction = places > 0 ? `.${digits.slice(1).padEnd(places, "0")}` : "";
  const size = String(Math.abs(exponent)).padStart(2, "0");
  return `${digits[0] ?? "0"}${fraction}e${exponent < 0 ? "-" : "+"}${size}`;
}

/**
 * Formats a number as `%g` does. It uses scientific notation if the exponent is below -4, or is greater than or equal
 * to the precision (6 by default).
 */
export function formatGeneral(number: BigFloat, precision?: number): string {
  if (!number.isFinite) return number.toString();
  const decimal =
    precision === undefined
      ? toDecimal(number, false)
      : roundDigits(toDecimal(number, true), Math.max(1, precision));
  const { negative, digits, point } = decimal;
  let limit = precision ?? 6;
  if (precision !== undefined && limit > digits.length && digits.length >= point) limit = digits.length;
  const exponent = point - 1;
  const sign = negative ? "-" : "";
  if (exponent < -4 || exponent >= Math.max(1, limit))
    return sign + joinScientificDigits(digits, point, digits.length - 1);
  return sign + joinFixedDigits(digits, point, Math.max(0, digits.length - point));
}
