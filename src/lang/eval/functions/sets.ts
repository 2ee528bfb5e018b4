/** @module Implements `setunion`, `setintersection`, `setsubtract` and `setproduct`. */
import { convert, isConversionError } from "../../../values/convert.ts";
import { marksDeep, withMarks } from "../../../values/marks.ts";
import { isSetOfUnknownSize, markedSet } from "../../../values/set.ts";
import { createMembershipTest } from "../../../values/set-order.ts";
import { dynamicType, listOf, setOf, type Type, tupleOf } from "../../../values/type.ts";
import { unify } from "../../../values/unify.ts";
import { listValue, setValue, tupleValue, unknownValue, type Value } from "../../../values/value.ts";
import { maximumItems } from "../evaluator.ts";
import { type EagerFunction, functionError } from "../function-definition.ts";
import { elements, isCollection, type ParameterFlags, parameter } from "./arguments.ts";

/**
 * Declares a set function such as `setunion`. It converts its arguments to sets of a common element type and combines
 * them from left to right.
 */
function setOperation(
  name: string,
  params: readonly string[],
  combine: (first: readonly Value[], second: readonly Value[]) => readonly Value[],
): EagerFunction {
  const returnType = (args: readonly Value[]): Type => setOf(unify(args.map(elementType)) ?? dynamicType);
  // Only a union can accept unknown elements, because the other operations depend on whether an element is in both
  // sets.
  const flags: ParameterFlags = name === "setunion" ? { allowUnknown: "inside" } : {};
  const sets = params.map((param) => parameter(param, setOf(dynamicType), flags));
  return {
    name,
    params: sets,
    ...(params.length === 1 && { variadic: parameter("other_sets", setOf(dynamicType), flags) }),
    returnType: (args) =>
      unify(args.map(elementType)) === undefined
        ? functionError("given sets must all have compatible element types")
        : returnType(args),
    call: (args) => {
      const type = returnType(args);
      const converted: (readonly Value[])[] = [];
      for (const [i, set] of args.entries()) {
        const conversion = convert(set, type);
        if (isConversionError(conversion)) return functionError(conversion.error, i);
        converted.push(elements(conversion.value));
      }
      const element = "element" in type ? type.element : dynamicType;
      return setValue(element, converted.reduce(combine));
    },
  };
}

function elementType({ type }: Value): Type {
  return "element" in type ? type.element : dynamicType;
}

const setproduct: EagerFunction = {
  name: "setproduct",
  params: [],
  variadic: parameter("sets", dynamicType, { allowMarked: "inside", allowUnknown: "inside" }),
  returnType: (args) => {
    if (args.length < 2) return functionError("at least two arguments are required");
    const invalidIndex = args.findIndex((value) => !isCollection(value) && value.type.kind !== "dynamic");
    if (invalidIndex >= 0) return functionError("a set or a list is required", invalidIndex);
    const types = args.map(memberType);
    if (types.some((type) => type === undefined))
      return functionError("all elements must be of the same type");
    const element = tupleOf(types.map((type) => type ?? dynamicType));
    return args.some(({ type }) => type.kind === "set") ? setOf(element) : listOf(element);
  },
  call: (args) => {
    if (args.some(isSetOfUnknownSize)) {
      const element = tupleOf(args.map((value) => memberType(value) ?? dynamicType));
      return withMarks(
        unknownValue(setOf(element), { notNull: true }),
        args.flatMap((value) => [...marksDeep(value)]),
      );
    }
    const count = args.reduce((product, set) => product * elements(set).length, 1);
    if (count > maximumItems) return functionError(`the product has more than ${maximumItems} elements`);
    const types = args.map((value) => memberType(value) ?? dynamicType);
    let rows: readonly (readonly Value[])[] = [[]];
    for (const [i, set] of args.entries()) {
      const column = elements(set).map((value) => {
        const conversion = convert(value, types[i]!);
        return isConversionError(conversion) ? value : conversion.value;
      });
      rows = rows.flatMap((row) => column.map((value) => [...row, value]));
    }
    const element = tupleOf(types);
    const tuples = rows.map(tupleValue);
    return args.some(({ type }) => type.kind === "set")
      ? markedSet(element, tuples)
      : listValue(element, tuples);
  },
};

function memberType(value: Value): Type | undefined {
  return value.type.kind === "tuple" ? unify(value.type.elements) : elementType(value);
}

export const setFunctions: readonly EagerFunction[] = [
  setOperation("setunion", ["first_set"], (first, second) => [...first, ...second]),
  setOperation("setintersection", ["first_set"], (first, second) =>
    first.filter(createMembershipTest(second)),
  ),
  setOperation("setsubtract", ["a", "b"], (first, second) => {
    const isRemoved = createMembershipTest(second);
    return first.filter((value) => !isRemoved(value));
  }),
  setproduct,
];
