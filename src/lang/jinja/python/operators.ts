/** @module Python's arithmetic operators. */
import { failLimit, reserveList, reserveString } from "./budget.ts";
import { formatPercent } from "./format.ts";
import { fail, failUnsupported } from "./marker.ts";
import { checkMarkup } from "./markup.ts";
import {
  asFloat,
  checkInteger,
  countBits,
  divideExactly,
  isNegative,
  maxIntegerBits,
  toRatio,
} from "./numbers.ts";
import { asIndex, createTuple, getTypeName, isNumeric, Range, Tuple, type Value } from "./value.ts";

type ArithmeticOperator = "+" | "-" | "*" | "/" | "//" | "%" | "**";

/** Applies a binary operator. */
export function calculate(operator: ArithmeticOperator, a: Value, b: Value): Value {
  if (isNumeric(a) && isNumeric(b)) {
    if (["/", "//", "%"].includes(operator) && Number(b) === 0) fail("Division by zero.");
    if (typeof a === "number" || typeof b === "number")
      return calculateFloat(operator, asFloat(a), asFloat(b));
    return calculateInteger(operator, BigInt(a), BigInt(b));
  }
  if (operator === "%" && typeof a === "string") return formatPercent(a, b);
  const [left, right] = [getTypeName(a), getTypeName(b)];
  if (operator === "+" && typeof a === "string" && typeof b === "string") {
    checkMarkup(a, b);
    checkMarkup(b, a);
    return a + b;
  }
  if (operator === "+" && isSequence(a) && isSequence(b) && left === right) return retype(a, a.concat(b));
  const [sequence, count] = isNumeric(a) ? [b, a] : [a, b];
  if (operator === "*" && typeof sequence === "string") return repeat(sequence, asIndex(count));
  if (operator === "*" && isSequence(sequence)) {
    const length = sequence.length * Math.max(asIndex(count), 0);
    reserveList(length);
    return retype(
      sequence,
      Array.from({ length }, (_, i) => sequence[i % sequence.length]!),
    );
  }
  return fail(`The operator ${operator} cannot be applied to the types ${left} and ${right}.`);
}

/** Repeats a string within the budget. A negative count gives an empty string. */
export function repeat(text: string, count: number): string {
  reserveString(text.length * count);
  return text === "" ? text : text.repeat(Math.max(count, 0));
}

const isSequence = (value: Value): value is Value[] => Array.isArray(value) && !(value instanceof Range);
const retype = (model: Value[], items: Value[]): Value[] =>
  model instanceof Tuple ? createTuple(items) : items;

function calculateInteger(operator: ArithmeticOperator, a: bigint, b: bigint): Value {
  switch (operator) {
    case "+":
      return checkInteger(a + b);
    case "-":
      return checkInteger(a - b);
    case "*":
      return checkInteger(a * b);
    case "/":
      return divideExactly(a, b);
    case "//":
      return (a - (((a % b) + b) % b)) / b;
    case "%":
      return ((a % b) + b) % b;
    case "**":
      if (b < 0n) return raiseFloat(asFloat(a), asFloat(b));
      if ((countBits(a) - 1) * Number(b) > maxIntegerBits)
        failLimit("An integer in the template is too large.");
      return checkInteger(a ** b);
  }
}

function calculateFloat(operator: ArithmeticOperator, a: number, b: number): number {
  if (operator === "+") return a + b;
  if (operator === "-") return a - b;
  if (operator === "*") return a * b;
  if (operator === "/") return a / b;
  if (operator === "**") return raiseFloat(a, b);
  const remainder = a % b;
  const isAdjusted = remainder !== 0 && remainder < 0 !== b < 0;
  if (operator === "%") return remainder === 0 ? (b < 0 ? -0 : 0) : isAdjusted ? remainder + b : remainder;
  const quotient = Math.round((a - remainder) / b - (isAdjusted ? 1 : 0));
  return quotient === 0 ? (isNegative(a / b) ? -0 : 0) : quotient;
}

/** Returns a power of a float. V8's `**` is less accurate than the C library's, so common cases are computed exactly. */
export function raiseFloat(base: number, exponent: number): number {
  if (base === 0 && exponent < 0) fail("Division by zero.");
  if (base < 0 && !Number.isInteger(exponent)) failUnsupported("A complex number");
  if (!Number.isFinite(base) || base === 0) return base ** exponent;
  let result = exponent === 0.5 ? Math.sqrt(base) : base ** exponent;
  if (Number.isInteger(exponent) && Math.abs(exponent) <= 400 && result !== 0 && Number.isFinite(result)) {
    reserveList(Math.abs(exponent) * 8);
    const [top, bottom] = toRatio(base).map((part) => part ** BigInt(Math.abs(exponent))) as [bigint, bigint];
    result = exponent < 0 ? divideExactly(bottom, top) : divideExactly(top, bottom);
  }
  return Number.isFinite(result) ? result : fail("The result is too large for a float.");
}
