/** @module Implements the numeric functions, such as `ceil`, `max` and `parseint`. */
import { BigFloat } from "../../../values/big-float.ts";
import { convert, isConversionError } from "../../../values/convert.ts";
import { dynamicType, numberType } from "../../../values/type.ts";
import { numberValue } from "../../../values/value.ts";
import { type EagerFunction, functionError } from "../function-definition.ts";
import {
  elements,
  integerArgument,
  isCollection,
  numberArgument,
  numberFunction,
  parameter,
  stringArgument,
} from "./arguments.ts";

/** Rounds a number to an integer, upwards if `direction` is 1 and downwards if it is -1. */
function round(value: BigFloat, direction: 1 | -1): BigFloat {
  if (value.sign === 0) return BigFloat.zero;
  if (!value.isFinite || value.isInteger) return value;
  const whole = BigFloat.of(value.toBigInt());
  return value.sign === direction ? whole.add(BigFloat.of(direction)) : whole;
}

const int64RequiredMessage =
  "value must be a whole number, between -9223372036854775808 and 9223372036854775807";

/** Checks whether a number is a signed 64-bit integer, which OpenTofu's `signum` requires. */
function isInt64(value: BigFloat): boolean {
  return value.isInteger && BigInt.asIntN(64, value.toBigInt()) === value.toBigInt();
}

function minMaxFunction(name: "min" | "max", order: 1 | -1): EagerFunction {
  return {
    name,
    params: [],
    variadic: parameter("numbers", numberType),
    returnType: numberType,
    call: (args) => {
      const [first, ...others] = args.map(numberArgument);
      if (first === undefined) return functionError("must pass at least one number");
      return numberValue(
        others.reduce((best, other) => (other.compare(best) === order ? other : best), first),
      );
    },
  };
}

/**
 * Declares a function such as `pow` that uses 64-bit floating-point arithmetic, as it does in OpenTofu. A NaN result is
 * an error.
 */
function floatFunction(
  name: string,
  params: readonly string[],
  calculate: (a: number, b: number) => number,
): EagerFunction {
  return numberFunction(name, params, (a, b) => {
    const result = calculate(a!.toNumber(), b!.toNumber());
    if (Object.is(result, -0)) return BigFloat.of(0, 53).neg();
    return Number.isNaN(result) ? functionError("the result is not a number") : BigFloat.of(result, 53);
  });
}

const sum: EagerFunction = {
  name: "sum",
  params: [parameter("list", dynamicType)],
  returnType: numberType,
  call: ([list]) => {
    if (!isCollection(list!))
      return functionError(`argument must be list, set, or tuple. Received ${list!.type.kind}`, 0);
    if (elements(list).length === 0) return functionError("cannot sum an empty list", 0);
    // Unlike 0, -0 leaves every number unchanged when it is added.
    let total = BigFloat.zero.neg();
    for (const element of elements(list)) {
      const conversion = convert(element, numberType);
      if (isConversionError(conversion) || conversion.value.data === null) {
        return functionError("argument must be list, set, or tuple of number values", 0);
      }
      total = total.add(numberArgument(conversion.value));
    }
    return numberValue(total);
  },
};

const parseint: EagerFunction = {
  name: "parseint",
  params: [parameter("number", dynamicType), parameter("base", numberType)],
  returnType: ([value]) =>
    value === undefined || value.type.kind === "string" || value.type.kind === "dynamic"
      ? numberType
      : functionError(`first argument must be a string, not ${value.type.kind}`, 0),
  call: ([value, baseValue]) => {
    const base = integerArgument(baseValue, 1);
    if (typeof base === "object" || base < 2 || base > 62) {
      return functionError("base must be a whole number between 2 and 62 inclusive", 1);
    }
    const parsed = parseDigits(stringArgument(value), base);
    if (parsed !== undefined) return numberValue(parsed);
    return functionError(
      `cannot parse ${JSON.stringify(stringArgument(value))} as a base ${base} integer`,
      0,
    );
  },
};

const digitLetters = "0123456789abcdefghijklmnopqrstuvwxyz";

/**
 * Parses an integer in the given base, or returns undefined if it is invalid. Up to base 36, letters are
 * case-insensitive. In higher bases, the upper-case letters follow the lower-case ones.
 */
function parseDigits(digits: string, base: number): bigint | undefined {
  const match = /^([+-]?)([0-9A-Za-z]+)$/.exec(digits);
  if (match === null) return undefined;
  const alphabet = base <= 36 ? digitLetters : digitLetters + digitLetters.slice(10).toUpperCase();
  const letters = base <= 36 ? match[2]!.toLowerCase() : match[2]!;
  let result = 0n;
  for (const letter of letters) {
    const digit = alphabet.indexOf(letter);
    if (digit < 0 || digit >= base) return undefined;
    result = result * BigInt(base) + BigInt(digit);
  }
  return match[1] === "-" ? -result : result;
}

export const numberFunctions: readonly EagerFunction[] = [
  numberFunction("abs", ["num"], (value) => (value!.hasMinusSign ? value!.neg() : value!)),
  numberFunction("ceil", ["num"], (value) => round(value!, 1)),
  numberFunction("floor", ["num"], (value) => round(value!, -1)),
  numberFunction("signum", ["num"], (value) =>
    isInt64(value!) ? BigFloat.of(value!.sign) : functionError(int64RequiredMessage, 0),
  ),
  floatFunction("log", ["num", "base"], (value, base) => Math.log(value) / Math.log(base)),
  floatFunction("pow", ["num", "power"], (value, power) => value ** power),
  minMaxFunction("max", 1),
  minMaxFunction("min", -1),
  sum,
  parseint,
];
