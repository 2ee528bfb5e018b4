/**
 * @module Provides helpers for declaring function parameters and reading arguments. The helpers that read an argument
 * assume that it is known, is not null and has already been converted to the parameter's type.
 */

import { BigFloat } from "../../../values/big-float.ts";
import { isEntries } from "../../../values/compact-entries.ts";
import { isElements } from "../../../values/nested-values.ts";
import { dynamicType, numberType, stringType, type Type } from "../../../values/type.ts";
import { numberValue, stringValue, type Value } from "../../../values/value.ts";
import type { RegExpSyntaxError } from "../../regexp/go-regexp.ts";
import {
  type EagerFunction,
  type FunctionError,
  type FunctionParameter,
  functionError,
} from "../function-definition.ts";

export type ParameterFlags = Pick<FunctionParameter, "allowNull" | "allowUnknown" | "allowMarked">;

export const parameter = (name: string, type: Type, flags: ParameterFlags = {}): FunctionParameter => ({
  name,
  type,
  ...flags,
});

/** The flags for a collection parameter that accepts unknown or sensitive elements and receives them unchanged. */
export const passThroughElements: ParameterFlags = { allowUnknown: "inside", allowMarked: "inside" };

/** Declares a parameter that accepts any collection, even if some of its elements are unknown or sensitive. */
export const collectionParameter = (name: string): FunctionParameter =>
  parameter(name, dynamicType, passThroughElements);

/** Creates the error for an argument that is not a valid regular expression. */
export const invalidPatternError = ({ problem }: RegExpSyntaxError, argument: number): FunctionError =>
  functionError(`invalid regexp pattern: ${problem}`, argument);

/** Returns the value of a string argument. */
export const stringArgument = (value: Value | undefined): string => String(value?.data);

/** Returns the value of a number argument. */
export function numberArgument(value: Value | undefined): BigFloat {
  return value?.data instanceof BigFloat ? value.data : BigFloat.zero;
}

/** Returns the elements of a list, set or tuple, or an empty array for any other value. */
export function elements(value: Value | undefined): readonly Value[] {
  return value !== undefined && isElements(value.data) ? value.data : [];
}

/** Returns the entries of a map or object, or an empty map for any other value. */
export function entries(value: Value | undefined): ReadonlyMap<string, Value> {
  return value !== undefined && isEntries(value.data) ? value.data : new Map();
}

/** Checks whether a value is a list or tuple. Sets are excluded because they are unordered. */
export const isSequence = ({ type }: Value): boolean => type.kind === "list" || type.kind === "tuple";

/** Checks whether a value is a list, tuple or set. */
export const isCollection = ({ type }: Value): boolean =>
  isSequence({ type, data: null }) || type.kind === "set";

/**
 * Reads a number argument as an integer. Returns an error if it has a fractional part or lies outside the inclusive
 * bounds.
 *
 * @param argument the zero-based index of the argument, for the error
 */
export function integerArgument(
  value: Value | undefined,
  argument: number,
  minimum = Number.MIN_SAFE_INTEGER,
  maximum = Number.MAX_SAFE_INTEGER,
): number | FunctionError {
  const input = numberArgument(value);
  if (!input.isInteger) return { error: "a whole number is required", argument };
  const whole = input.toNumber();
  if (whole < minimum) return { error: `must be greater than or equal to ${minimum}`, argument };
  return whole > maximum ? { error: `must be less than or equal to ${maximum}`, argument } : whole;
}

/** Declares a function whose parameters and result are all strings. */
export function stringFunction(
  name: string,
  params: readonly string[],
  call: (...args: string[]) => string | FunctionError,
): EagerFunction {
  return {
    name,
    params: params.map((param) => parameter(param, stringType)),
    returnType: stringType,
    call: (args) => {
      const result = call(...args.map(stringArgument));
      return typeof result === "string" ? stringValue(result) : result;
    },
  };
}

/** Declares a function whose parameters and result are all numbers. */
export function numberFunction(
  name: string,
  params: readonly string[],
  call: (...args: BigFloat[]) => BigFloat | FunctionError,
): EagerFunction {
  return {
    name,
    params: params.map((param) => parameter(param, numberType)),
    returnType: numberType,
    call: (args) => {
      const result = call(...args.map(numberArgument));
      return result instanceof BigFloat ? { type: numberType, data: result } : result;
    },
  };
}

/** Returns the element type of a list, set or map, or the dynamic type for any other value. */
export const getElementType = (value: Value | undefined): Type =>
  value !== undefined && "element" in value.type ? value.type.element : dynamicType;

/**
 * Converts a length or index to a number with the 64-bit precision of a Go integer. The precision affects the result
 * when one length is divided by another.
 */
export const toIntegerValue = (count: number): Value => numberValue(BigFloat.of(count, 64));
