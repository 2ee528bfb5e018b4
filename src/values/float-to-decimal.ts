/** @module Formats binary floating-point numbers as decimals, using the fewest digits that identify them uniquely. */

/** Returns the number of significant bits in a non-negative integer. */
export function bitLength(size: bigint): number {
  if (size <= 0xffff_ffffn) return 32 - Math.clz32(Number(size));
  const hex = size.toString(16);
  return (hex.length - 1) * 4 + (32 - Math.clz32(Number.parseInt(hex[0]!, 16)));
}

/**
 * Returns the shortest decimal that identifies the non-negative number `mantissa * 2^exponent` at a precision of
 * `precision` bits.
 */
export function formatMagnitude(mantissa: bigint, exponent: number, precision: number): string {
  if (mantissa === 0n) return "0";
  const spare = precision - bitLength(mantissa);
  // If an integer fits within the precision, all of its digits are significant.
  if (exponent >= 0 && exponent <= spare) return (mantissa << BigInt(exponent)).toString();

  // Count in units of 2^unit, which is half of the least significant bit. Adjacent floating-point numbers are then two
  // units apart.
  const unit = exponent - spare - 1;
  const middle = mantissa << BigInt(spare + 1);
  const inclusive = (mantissa << BigInt(spare)) % 2n === 0n;
  const places = Math.max(0, -unit);
  // Because 2^-n = 5^n / 10^n, scaling turns the value and both bounds into integers in units of 10^-places.
  const scale = unit < 0 ? 5n ** BigInt(places) : 1n << BigInt(unit);
  const digits = findShortestDigits(middle * scale, (middle - 1n) * scale, (middle + 1n) * scale, inclusive);
  return insertDecimalPoint(digits, places);
}

/**
 * Finds the number between `lower` and `upper` with the most trailing zeros and returns its digits. Ties go to the
 * number closest to `value`.
 */
function findShortestDigits(value: bigint, lower: bigint, upper: bigint, inclusive: boolean): string {
  const text = value.toString();
  const fits = (candidate: bigint): boolean =>
    inclusive ? lower <= candidate && candidate <= upper : lower < candidate && candidate < upper;
  let best = value;
  // Use a binary search to find how many trailing digits can be rounded to zero without leaving the bounds.
  let low = 0;
  let high = text.length;
  while (low < high) {
    const zeros = (low + high + 1) >> 1;
    const step = 10n ** BigInt(zeros);
    const down = value - (value % step);
    const up = down + step;
    const nearer = value - down <= up - value ? down : up;
    const other = nearer === down ? up : down;
    const found = fits(nearer) ? nearer : fits(other) ? other : undefined;
    if (found === undefined) {
      high = zeros - 1;
    } else {
      best = found;
      low = zeros;
    }
  }
  return best.toString();
}

/** Removes the trailing zeros from a string of digits. */
export function stripTrailingZeros(digits: string): string {
  let end = digits.length;
  while (end > 0 && digits[end - 1] === "0") end--;
  return digits.slice(0, end);
}

/** Inserts a decimal point before the last `places` digits, and removes trailing zeros from the fraction. */
export function insertDecimalPoint(digits: string, places: number): string {
  if (places === 0) return digits;
  const padded = digits.padStart(places + 1, "0");
  const fraction = stripTrailingZeros(padded.slice(-places));
  const whole = padded.slice(0, -places);
  return fraction === "" ? whole : `${whole}.${fraction}`;
}
