/** @module Converts values between types according to OpenTofu's rules. */

import { BigFloat } from "./big-float.ts";
import { isEntries } from "./compact-entries.ts";
import { objectOfType, withoutOptional } from "./concrete-type.ts";
import { withMarks } from "./marks.ts";
import { isElements, stepType } from "./nested-values.ts";
import type { Path, PathStep } from "./path.ts";
import { hoistMarks, isSetOfUnknownSize } from "./set.ts";
import { dynamicType, listOf, mapOf, objectOf, setOf, type Type, tupleOf, typeEquals } from "./type.ts";
import { describeMismatch } from "./type-mismatch.ts";
import { describeUnevaluated, isUnevaluated } from "./unevaluated-value.ts";
import { isConvertible, unify } from "./unify.ts";
import {
  boolValue,
  nullValue,
  numberValue,
  stringValue,
  Unknown,
  unknownValue,
  type Value,
} from "./value.ts";

export interface ConversionSuccess {
  readonly value: Value;
}

/** A failed conversion. `error` gives the reason without a full stop, such as `a number is required`. */
export interface ConversionError {
  readonly error: string;
  /** The path to the nested element or attribute that could not be converted. */
  readonly path: Path;
}

export type ConversionResult = ConversionSuccess | ConversionError;

/**
 * Converts a value to `type` and preserves its sensitive and ephemeral marks. Parts whose target type is `any` are left
 * unchanged. Missing optional attributes become null, and attributes that `type` does not declare are dropped.
 */
export function convert(value: Value, type: Type): ConversionResult {
  if (value.type === type && type.kind !== "object") return { value };
  if (!isConvertible(value.type, type)) return { error: describeMismatch(value.type, type), path: [] };
  return convertCompatible(value, type);
}

export const isConversionError = (conversion: ConversionResult): conversion is ConversionError =>
  "error" in conversion;

/**
 * Prepends an attribute name, index or key to the path of a conversion error. Building the path only on failure avoids
 * allocations in successful conversions.
 */
export const prependErrorStep = (step: PathStep, { error, path }: ConversionError): ConversionError => ({
  error,
  path: [step, ...path],
});

/** Converts a value whose type is known to be convertible. */
function convertCompatible(value: Value, type: Type): ConversionResult {
  if (type.kind === "dynamic") return { value };
  if (value.type === type || typeEquals(value.type, type)) return { value };
  if (value.data === null || value.data instanceof Unknown)
    return { value: convertNullOrUnknown(value, type) };
  // Converting to an object with optional attributes would silently give their defaults.
  if (isUnevaluated(value))
    return {
      error: `an inventory variable is not evaluated (${describeUnevaluated(value).description})`,
      path: [],
    };
  if (type.kind === "list" && isSetOfUnknownSize(value)) {
    const target = resultType(value.type, type);
    return { value: withMarks(unknownValue(target, { notNull: true }), value.marks ?? []) };
  }
  const conversion = convertKnown(value, type);
  if (value.marks === undefined || isConversionError(conversion)) return conversion;
  return { value: withMarks(conversion.value, value.marks) };
}

/**
 * Converts a null or unknown value. An unknown value loses all of its constraints (refinements) except "not null" and,
 * for a tuple, its length.
 */
function convertNullOrUnknown({ type: got, data, marks }: Value, type: Type): Value {
  const target = resultType(got, type);
  const isRefined = data instanceof Unknown && data.refinement !== undefined;
  const absence: Value = {
    type: target,
    data: isRefined
      ? (unknownTupleElements(got, target, data) ??
        new Unknown(data.refinement?.notNull ? { notNull: true } : undefined))
      : data,
  };
  return marks === undefined ? absence : withMarks(absence, marks);
}

/**
 * Returns placeholder elements when an unknown, non-null tuple is converted to a list, because the tuple's type already
 * fixes the length. For a set, this works only with at most one element, since duplicates could merge. Returns
 * undefined in all other cases.
 */
function unknownTupleElements(
  got: Type,
  target: Type,
  { refinement }: Unknown,
): readonly Value[] | undefined {
  if (got.kind !== "tuple" || !refinement?.notNull) return undefined;
  const { length } = got.elements;
  if (target.kind !== "list" && !(target.kind === "set" && length <= 1)) return undefined;
  return Array.from({ length }, () => unknownValue(target.element));
}

function convertKnown(value: Value, type: Type): ConversionResult {
  switch (type.kind) {
    case "string":
    case "number":
    case "bool":
      return convertPrimitive(value, type.kind);
    case "list":
    case "set":
      return convertToSequence(value, type);
    case "map":
      return convertToMap(value, type.element);
    case "tuple":
      return convertToTuple(value, type.elements);
    case "object":
      return convertToObject(value, type);
    default:
      return { value };
  }
}

function convertPrimitive({ data }: Value, kind: "string" | "number" | "bool"): ConversionResult {
  if (kind === "string") return { value: stringValue(String(data)) };
  if (kind === "number") {
    const number = typeof data === "string" ? BigFloat.parse(data) : undefined;
    return number === undefined
      ? { error: "a number is required", path: [] }
      : { value: numberValue(number) };
  }
  if (data === "true" || data === "1") return { value: boolValue(true) };
  if (data === "false" || data === "0") return { value: boolValue(false) };
  const lower = String(data).toLowerCase();
  const hint =
    lower === "true" || lower === "false" ? `; to convert from string, use lowercase "${lower}"` : "";
  return { error: `a bool is required${hint}`, path: [] };
}

function convertToSequence(
  { type: got, data }: Value,
  type: Extract<Type, { kind: "list" | "set" }>,
): ConversionResult {
  const converted: Value[] = [];
  for (const [index, element] of (isElements(data) ? data : []).entries()) {
    const conversion = convertCompatible(element, type.element);
    if (isConversionError(conversion)) return prependErrorStep({ index }, conversion);
    converted.push(conversion.value);
  }
  const same = unifyElements(converted, () => resultElement(got, type.element));
  if (same === undefined) return { error: `all ${type.kind} elements must have the same type`, path: [] };
  if (type.kind === "list") return { value: { type: listOf(same.type), data: same.values } };
  return { value: hoistMarks({ type: setOf(same.type), data: same.values }) };
}

function convertToMap({ type: got, data }: Value, element: Type): ConversionResult {
  const entries = isEntries(data) ? [...data] : [];
  const converted: Value[] = [];
  for (const [key, value] of entries) {
    const conversion = convertCompatible(value, element);
    if (isConversionError(conversion)) return prependErrorStep({ key }, conversion);
    converted.push(conversion.value);
  }
  const same = unifyElements(withInferredTypes(converted), () => resultElement(got, element));
  if (same === undefined) return { error: "all map elements must have the same type", path: [] };
  const map = new Map(entries.map(([key], i) => [key, same.values[i]!]));
  return { value: { type: mapOf(same.type), data: map } };
}

/**
 * Gives the untyped nulls and unknown values in a map the same type as the other elements. For example, the null in
 * `{a = "x", b = null}` becomes a null string.
 */
function withInferredTypes(values: readonly Value[]): readonly Value[] {
  const isOpen = ({ type }: Value): boolean => type.kind === "dynamic";
  const typed = values.filter((value) => !isOpen(value));
  const type = typed[0]?.type;
  if (type === undefined || typed.length === values.length) return values;
  if (!typed.every((value) => typeEquals(value.type, type))) return values;
  return values.map((value) => (isOpen(value) ? { ...value, type } : value));
}

/**
 * Converts the elements of a collection to their common type. Returns undefined if they have no common type.
 *
 * @param typeIfEmpty returns the element type for an empty collection
 */
function unifyElements(
  values: readonly Value[],
  typeIfEmpty: () => Type,
): { readonly type: Type; readonly values: readonly Value[] } | undefined {
  const first = values[0];
  if (first === undefined) return { type: withoutOptional(typeIfEmpty()), values };
  if (values.every((value) => typeEquals(value.type, first.type))) return { type: first.type, values };
  const type = unify(values.map((value) => value.type));
  if (type === undefined || type.kind === "dynamic") return undefined;
  const unified: Value[] = [];
  for (const value of values) {
    const conversion = convertCompatible(value, type);
    if (isConversionError(conversion)) return undefined;
    unified.push(conversion.value);
  }
  return { type, values: unified };
}

function convertToTuple({ data }: Value, types: readonly Type[]): ConversionResult {
  const converted: Value[] = [];
  for (const [index, element] of (isElements(data) ? data : []).entries()) {
    const conversion = convertCompatible(element, types[index]!);
    if (isConversionError(conversion)) return prependErrorStep({ index }, conversion);
    converted.push(conversion.value);
  }
  return { value: { type: tupleOf(converted.map((value) => value.type)), data: converted } };
}

function convertToObject(
  { type: got, data }: Value,
  wanted: Extract<Type, { kind: "object" }>,
): ConversionResult {
  const entries: ReadonlyMap<string, Value> = isEntries(data) ? data : new Map();
  const converted = new Map<string, Value>();
  for (const [name, type] of Object.entries(wanted.attributes)) {
    const inner = entries.get(name);
    if (inner === undefined && !wanted.optional?.has(name)) {
      return { error: `map has no element for required attribute ${JSON.stringify(name)}`, path: [] };
    }
    const step: PathStep = got.kind === "map" ? { key: name } : { attribute: name };
    const conversion: ConversionResult =
      inner === undefined ? { value: nullValue(withoutOptional(type)) } : convertCompatible(inner, type);
    if (isConversionError(conversion)) return prependErrorStep(step, conversion);
    converted.set(name, conversion.value);
  }
  return { value: objectOfType(wanted, converted) };
}

/** Predicts the type that results from converting a value of type `got` to `wanted`, based only on the types. */
function resultType(got: Type, wanted: Type): Type {
  switch (wanted.kind) {
    case "dynamic":
      return got;
    case "list":
    case "set":
    case "map": {
      const element = resultElement(got, wanted.element);
      return wanted.kind === "list"
        ? listOf(element)
        : wanted.kind === "set"
          ? setOf(element)
          : mapOf(element);
    }
    case "tuple": {
      const elements = got.kind === "tuple" ? got.elements : [];
      return tupleOf(wanted.elements.map((type, i) => resultType(elements[i] ?? dynamicType, type)));
    }
    case "object": {
      const inner = (name: string): Type => stepType(got, { attribute: name }) ?? dynamicType;
      const attributes = Object.entries(wanted.attributes);
      return objectOf(
        Object.fromEntries(attributes.map(([name, type]) => [name, resultType(inner(name), type)])),
      );
    }
    default:
      return wanted;
  }
}

function resultElement(got: Type, wanted: Type): Type {
  if ("element" in got) return resultType(got.element, wanted);
  const parts =
    got.kind === "tuple" ? got.elements : got.kind === "object" ? Object.values(got.attributes) : [];
  const types = parts.map((type) => resultType(type, wanted));
  return types.length === 0 ? withoutOptional(wanted) : (unify(types) ?? dynamicType);
}
