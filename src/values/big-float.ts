/**
 * @module Implements HCL numbers, which are binary floating-point numbers with a mantissa of up to 512 bits.
 *
 * OpenTofu uses Go's `big.Float`, which affects the results of expressions. For example, `0.7 - 0.6 == 0.1` is false,
 * and `2^53+1` is exact. Results are rounded to the nearest value, with ties to even.
 */
import { bitLength, formatMagnitude, insertDecimalPoint } from "./float-to-decimal.ts";

/** The mantissa size, in bits, of literals and parsed numbers. */
const defaultPrecision = 512;
/** The largest decimal exponent that is accepted. Larger exponents could exhaust memory. */
const largestExponent = 100_000;
const decimal = /^([+-]?)(?:(\d+)(?:\.(\d*))?|\.(\d+))(?:[eE]([+-]?\d+))?$/;

/**
 * An immutable number with the value `mantissa * 2^exponent`. The mantissa is odd or zero, and infinities have an
 * infinite exponent. As in IEEE 754, zero has a sign: `-0` equals `0`, but is printed with its minus sign.
 */
export class BigFloat {
  static readonly zero = new BigFloat(0n, 0, defaultPrecision);
  static readonly infinity = new BigFloat(1n, Number.POSITIVE_INFINITY, defaultPrecision);
  static readonly negativeInfinity = new BigFloat(-1n, Number.POSITIVE_INFINITY, defaultPrecision);
  /** A cache of small integers, which are very common in configurations. */
  static readonly #small = new Map<number, BigFloat>();

  readonly #mantissa: bigint;
  readonly #exponent: number;
  /** The number of bits to which results are rounded. It also determines how many digits {@link toString} prints. */
  readonly #precision: number;
  /** Whether the number is less than zero or is `-0`. */
  readonly hasMinusSign: boolean;

  private constructor(mantissa: bigint, exponent: number, precision: number, hasMinusSign = mantissa < 0n) {
    this.hasMinusSign = hasMinusSign;
    this.#mantissa = mantissa;
    this.#exponent = exponent;
    this.#precision = precision;
  }

  /**
   * Converts a JavaScript number or bigint. By default, integers have 512 bits of precision, and fractions keep the 53
   * bits of a double so that they print as they do in JavaScript.
   *
   * @throws RangeError for NaN
   */
  static of(number: number | bigint, precision?: number): BigFloat {
    if (typeof number === "bigint") return roundToPrecision(number, 0, precision ?? defaultPrecision);
    if (Number.isSafeInteger(number)) return BigFloat.#integer(number, precision ?? defaultPrecision);
    if (Number.isNaN(number)) throw new RangeError("NaN is not a valid number in HCL");
    if (!Number.isFinite(number)) return number > 0 ? BigFloat.infinity : BigFloat.negativeInfinity;
    if (Number.isInteger(number)) return roundToPrecision(BigInt(number), 0, precision ?? defaultPrecision);
    const { mantissa, exponent } = double(number);
    return roundToPrecision(mantissa, exponent, precision ?? 53);
  }

  static #integer(number: number, precision: number): BigFloat {
    if (precision !== defaultPrecision || number < -128 || number > 1023) {
      return roundToPrecision(BigInt(number), 0, precision);
    }
    return BigFloat.#small.getOrInsertComputed(number, () => roundToPrecision(BigInt(number), 0, precision));
  }

  /**
   * Parses a decimal number such as `12`, `-0.5` or `1E-3`. Returns undefined if the syntax is invalid or the exponent
   * exceeds ±100,000.
   */
  static parse(text: string): BigFloat | undefined {
    const match = decimal.exec(text);
    if (match === null) return undefined;
    const [, sign, whole = "", fraction = match[4] ?? "", , exponentText = "0"] = match;
    if (fraction === "" && match[5] === undefined && whole.length < 5) {
      return BigFloat.of(Number(whole)).#withSign(sign === "-");
    }
    const exponent = Number(exponentText) - fraction.length;
    if (Math.abs(exponent) > largestExponent) return undefined;
    const digits = BigInt(whole + fraction);
    const magnitude =
      exponent >= 0
        ? roundToPrecision(digits * 10n ** BigInt(exponent), 0, defaultPrecision)
        : quotient(digits, 0, 10n ** BigInt(-exponent), 0, defaultPrecision);
    return magnitude.#withSign(sign === "-");
  }

  /**
   * Returns the sum of the two numbers.
   *
   * @throws RangeError if the operands are infinities with opposite signs
   */
  add(other: BigFloat): BigFloat {
    if (!this.isFinite || !other.isFinite) {
      if (!this.isFinite && !other.isFinite && this.sign !== other.sign) throw notANumber();
      return this.isFinite ? other : this;
    }
    const exponent = Math.min(this.#exponent, other.#exponent);
    const sum = roundToPrecision(
      this.#scaled(exponent) + other.#scaled(exponent),
      exponent,
      this.#common(other),
    );
    return this.hasMinusSign && other.hasMinusSign ? sum.#withSign(true) : sum;
  }

  /**
   * Returns the difference of the two numbers.
   *
   * @throws RangeError if the operands are infinities with the same sign
   */
  sub(other: BigFloat): BigFloat {
    return this.add(other.neg());
  }

  /**
   * Returns the product of the two numbers.
   *
   * @throws RangeError if zero is multiplied by an infinity
   */
  mul(other: BigFloat): BigFloat {
    if (!this.isFinite || !other.isFinite) {
      if (this.sign === 0 || other.sign === 0) throw notANumber();
      return this.sign === other.sign ? BigFloat.infinity : BigFloat.negativeInfinity;
    }
    return roundToPrecision(
      this.#mantissa * other.#mantissa,
      this.#exponent + other.#exponent,
      this.#common(other),
    ).#withSign(this.hasMinusSign !== other.hasMinusSign);
  }

  /**
   * Returns the quotient of the two numbers. Division by zero yields an infinity.
   *
   * @throws RangeError if both operands are zero or both are infinite
   */
  div(other: BigFloat): BigFloat {
    const isNegative = this.hasMinusSign !== other.hasMinusSign;
    if (!this.isFinite) {
      if (!other.isFinite) throw notANumber();
      return this.#withSign(isNegative);
    }
    if (!other.isFinite) return BigFloat.zero.#withSign(isNegative);
    if (other.sign === 0) {
      if (this.sign === 0) throw notANumber();
      return BigFloat.infinity.#withSign(isNegative);
    }
    return quotient(
      this.#mantissa,
      this.#exponent,
      other.#mantissa,
      other.#exponent,
      this.#common(other),
    ).#withSign(isNegative);
  }

  /**
   * Returns the remainder of truncated division, which has the sign of this number: `-5 % 3` is -2. As in OpenTofu, a
   * divisor of zero yields this number, and an infinite operand yields an infinity.
   *
   * @throws RangeError if one operand is zero and the other is infinite
   */
  mod(other: BigFloat): BigFloat {
    if (!this.isFinite || !other.isFinite) return this.mul(other);
    if (other.sign === 0) return this;
    const times = roundToPrecision(this.div(other).toBigInt(), 0, this.#common(other));
    return this.sub(other.mul(times));
  }

  neg(): BigFloat {
    return new BigFloat(-this.#mantissa, this.#exponent, this.#precision, !this.hasMinusSign);
  }

  /** Returns -1, 0 or 1 if this number is less than, equal to or greater than the other. */
  compare(other: BigFloat): -1 | 0 | 1 {
    if (this.sign !== other.sign) return this.sign < other.sign ? -1 : 1;
    if (!this.isFinite || !other.isFinite) {
      if (this.isFinite === other.isFinite) return 0;
      return this.isFinite === this.sign > 0 ? -1 : 1;
    }
    const exponent = Math.min(this.#exponent, other.#exponent);
    const [left, right] = [this.#scaled(exponent), other.#scaled(exponent)];
    return left < right ? -1 : left > right ? 1 : 0;
  }

  equals(other: BigFloat): boolean {
    return this.#mantissa === other.#mantissa && this.#exponent === other.#exponent;
  }

  get sign(): -1 | 0 | 1 {
    return this.#mantissa === 0n ? 0 : this.#mantissa < 0n ? -1 : 1;
  }

  get isFinite(): boolean {
    return this.#exponent !== Number.POSITIVE_INFINITY;
  }

  get isInteger(): boolean {
    return this.isFinite && this.#exponent >= 0;
  }

  /** Converts this number to the nearest double. `-0` becomes 0, as it does when OpenTofu passes it to a provider. */
  toNumber(): number {
    if (!this.isFinite) return this.sign * Number.POSITIVE_INFINITY;
    if (this.#exponent >= 0) return Number(this.#scaled(0));
    // Multiply by the power of two in two steps, because the full power could underflow to zero as a double.
    const first = Math.max(this.#exponent, -1000);
    const double = Number(this.#mantissa) * 2 ** first * 2 ** (this.#exponent - first);
    return Math.abs(double) <= 2 ** -1022 && this.#exponent < -1074 ? this.#toSubnormal() : double;
  }

  /** Rounds to a multiple of the smallest double, 2^-1074. Rounding to 53 bits first could change the last bit. */
  #toSubnormal(): number {
    const size = this.#mantissa < 0n ? -this.#mantissa : this.#mantissa;
    const shift = BigInt(-1074 - this.#exponent);
    // Round half to even: add just under one half, plus one more if the last retained bit is odd.
    const units = (size + (1n << (shift - 1n)) - 1n + ((size >> shift) & 1n)) >> shift;
    return this.sign * Number(units) * Number.MIN_VALUE;
  }

  /**
   * Returns the integer part, truncated towards zero.
   *
   * @throws RangeError if the number is infinite
   */
  toBigInt(): bigint {
    if (!this.isFinite) throw new RangeError("infinity cannot be converted to an integer");
    if (this.#exponent >= 0) return this.#scaled(0);
    // A right shift would round towards negative infinity, so this uses division.
    return this.#mantissa / (1n << BigInt(-this.#exponent));
  }

  /** Returns this number with a different precision, rounded if necessary. */
  withPrecision(bits: number): BigFloat {
    return this.isFinite ? roundToPrecision(this.#mantissa, this.#exponent, bits) : this;
  }

  /** Returns the shortest decimal without an exponent that parses back to this value, like Go's `Text('f', -1)`. */
  toString(): string {
    if (!this.isFinite) return this.sign > 0 ? "+Inf" : "-Inf";
    const size = this.#mantissa < 0n ? -this.#mantissa : this.#mantissa;
    const text = formatMagnitude(size, this.#exponent, this.#precision);
    return this.hasMinusSign ? `-${text}` : text;
  }

  /** Returns the exact decimal expansion, which is finite for every binary fraction. */
  toExactString(): string {
    if (!this.isFinite || this.#exponent >= 0)
      return this.isFinite ? this.toBigInt().toString() : this.toString();
    const places = -this.#exponent;
    const size = this.#mantissa < 0n ? -this.#mantissa : this.#mantissa;
    const text = insertDecimalPoint((size * 5n ** BigInt(places)).toString(), places);
    return this.#mantissa < 0n ? `-${text}` : text;
  }

  /** Returns the mantissa scaled to the given exponent, which must not exceed this number's exponent. */
  #scaled(exponent: number): bigint {
    return this.#mantissa << BigInt(this.#exponent - exponent);
  }

  #withSign(hasMinusSign: boolean): BigFloat {
    return this.hasMinusSign === hasMinusSign ? this : this.neg();
  }

  #common(other: BigFloat): number {
    return Math.max(this.#precision, other.#precision);
  }

  /** @internal Creates a number from a mantissa and exponent that are already normalised and rounded. */
  static normal(mantissa: bigint, exponent: number, precision: number): BigFloat {
    return new BigFloat(mantissa, exponent, precision);
  }
}

function notANumber(): RangeError {
  return new RangeError("the result is not a number");
}

/** Rounds `mantissa * 2^exponent` to at most `precision` bits and normalises the result. */
function roundToPrecision(mantissa: bigint, exponent: number, precision: number): BigFloat {
  if (mantissa === 0n)
    return precision === defaultPrecision ? BigFloat.zero : BigFloat.normal(0n, 0, precision);
  const negative = mantissa < 0n;
  let size = negative ? -mantissa : mantissa;
  let power = exponent;
  const excess = bitLength(size) - precision;
  if (excess > 0) {
    const shift = BigInt(excess);
    const rest = size & ((1n << shift) - 1n);
    const half = 1n << (shift - 1n);
    size >>= shift;
    power += excess;
    if (rest > half || (rest === half && (size & 1n) === 1n)) size += 1n;
  }
  const zeros = bitLength(size & -size) - 1;
  if (zeros > 0) {
    size >>= BigInt(zeros);
    power += zeros;
  }
  return BigFloat.normal(negative ? -size : size, power, precision);
}

/** Returns the correctly rounded quotient of two finite numbers. The divisor must not be zero. */
function quotient(a: bigint, aExponent: number, b: bigint, bExponent: number, precision: number): BigFloat {
  const negative = a < 0n !== b < 0n;
  const dividend = a < 0n ? -a : a;
  const divisor = b < 0n ? -b : b;
  const shift = Math.max(0, precision + 2 + bitLength(divisor) - bitLength(dividend));
  const shifted = dividend << BigInt(shift);
  // An extra bit records whether there was a remainder, so that rounding can distinguish an exact tie from a near tie.
  const whole = ((shifted / divisor) << 1n) | (shifted % divisor === 0n ? 0n : 1n);
  return roundToPrecision(negative ? -whole : whole, aExponent - bExponent - shift - 1, precision);
}

/** Splits a finite double into its mantissa and exponent. */
function double(number: number): { mantissa: bigint; exponent: number } {
  const view = new DataView(new ArrayBuffer(8));
  view.setFloat64(0, number);
  const bits = view.getBigUint64(0);
  const field = Number((bits >> 52n) & 0x7ffn);
  const fraction = bits & 0xf_ffff_ffff_ffffn;
  const mantissa = field === 0 ? fraction : fraction | (1n << 52n);
  return { mantissa: number < 0 ? -mantissa : mantissa, exponent: Math.max(field, 1) - 1075 };
}
