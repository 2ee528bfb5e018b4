/** @module Implements the type conversion functions, such as `tostring` and `tolist`. */
import { convert, isConversionError } from "../../../values/convert.ts";
import { friendlyConstraintName, friendlyTypeName } from "../../../values/format-type.ts";
import { withMarks } from "../../../values/marks.ts";
import {
  boolType,
  dynamicType,
  listOf,
  mapOf,
  numberType,
  setOf,
  stringType,
  type Type,
} from "../../../values/type.ts";
import { isUnknown, nullValue, unknownValue, type Value } from "../../../values/value.ts";
import { type EagerFunction, functionError, isFunctionError } from "../function-definition.ts";
import { parameter } from "./arguments.ts";

function conversionFunction(name: string, type: Type): EagerFunction {
  const call: EagerFunction["call"] = ([value]) => {
    const input = value ?? nullValue(dynamicType);
    const converted = convert(input, type);
    if (!isConversionError(converted)) {
      // Converting an unknown tuple can produce a list of unknown elements whose length is known. Functions such as
      // `tolist` must return a completely unknown value instead.
      return isUnknown(input) && !isUnknown(converted.value)
        ? withMarks(unknownValue(converted.value.type, { notNull: true }), input.marks ?? [])
        : converted.value;
    }
    return functionError(describeConversionError(input, type), 0);
  };
  return {
    name,
    params: [parameter("v", dynamicType, { allowNull: true, allowUnknown: true, allowMarked: true })],
    returnType: (args) => {
      const result = call(args);
      return isFunctionError(result) ? result : result.type;
    },
    call,
  };
}

function describeConversionError(value: Value, type: Type): string {
  const hidden = isUnknown(value) || (value.marks?.size ?? 0) > 0;
  if (value.type.kind === "string" && (type.kind === "number" || type.kind === "bool")) {
    const input = hidden ? "this sensitive string" : JSON.stringify(value.data);
    return type.kind === "number"
      ? `cannot convert ${input} to number; given string must be a decimal representation of a number`
      : `cannot convert ${input} to bool; only the strings "true" or "false" are allowed`;
  }
  return `cannot convert ${friendlyTypeName(value.type)} to ${friendlyConstraintName(type)}`.replace(
    "any type",
    "any single type",
  );
}

export const conversionFunctions: readonly EagerFunction[] = [
  conversionFunction("tostring", stringType),
  conversionFunction("tonumber", numberType),
  conversionFunction("tobool", boolType),
  conversionFunction("tolist", listOf(dynamicType)),
  conversionFunction("toset", setOf(dynamicType)),
  conversionFunction("tomap", mapOf(dynamicType)),
];
