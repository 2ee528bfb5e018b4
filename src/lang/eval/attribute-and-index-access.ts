/** @module Evaluates attribute access (`.name`) and indexing (`[key]`) on a value. */

import type { SourceRange } from "../../diagnostics/source.ts";
import { didYouMean } from "../../diagnostics/suggestions.ts";
import { BigFloat } from "../../values/big-float.ts";
import { isEntries } from "../../values/compact-entries.ts";
import { convert, isConversionError } from "../../values/convert.ts";
import { isElements } from "../../values/nested-values.ts";
import { numberType, stringType, type Type } from "../../values/type.ts";
import { isUnevaluated } from "../../values/unevaluated-value.ts";
import { Unknown, unknownValue, type Value } from "../../values/value.ts";
import { dynamicUnknown, type Evaluator, reportFailure, withMarksOf } from "./evaluator.ts";
import { reportUnevaluated } from "./unevaluated-operands.ts";

/**
 * Returns an attribute of an object or an element of a map. Reports an error and returns an unknown value if it does
 * not exist.
 *
 * @param range the source range of the attribute name
 */
export function getAttribute(value: Value, rawName: string, range: SourceRange, evaluator: Evaluator): Value {
  const { type, data } = value;
  // Map keys are normalised to Unicode NFC, but declared names keep their original spelling, so try both forms.
  const name = isEntries(data) && data.has(rawName) ? rawName : rawName.normalize("NFC");
  if (data === null) {
    return reportFailure(
      evaluator,
      range,
      "null-attribute-access",
      "Attempt to get attribute from null value",
      "This value is null, so it does not have any attributes.",
    );
  }
  if (type.kind === "dynamic") return withMarksOf(dynamicUnknown, value);
  if (type.kind === "object") return getObjectAttribute(value, type.attributes, name, range, evaluator);
  if (type.kind !== "map")
    return reportFailure(
      evaluator,
      range,
      "unsupported-attribute",
      "Unsupported attribute",
      describeInvalidAttributeAccess(type, name),
    );
  if (!isEntries(data)) return withMarksOf(unknownValue(type.element), value);
  const element = data.get(name);
  if (element !== undefined) return withMarksOf(element, value);
  const hint = evaluator.secret || hasMarks(value) ? "" : didYouMean(name, data.keys());
  const detail = `This map does not have an element with the key ${JSON.stringify(name)}.${hint}`;
  return reportFailure(evaluator, range, "missing-map-element", "Missing map element", detail);
}

function getObjectAttribute(
  value: Value,
  attributes: Readonly<Record<string, Type>>,
  name: string,
  range: SourceRange,
  evaluator: Evaluator,
): Value {
  if (!Object.hasOwn(attributes, name)) {
    if (isUnevaluated(value)) return reportUnevaluated(value, range, evaluator);
    const hint = didYouMean(name, Object.keys(attributes));
    const detail = `This object does not have an attribute named ${JSON.stringify(name)}.${hint}`;
    return reportFailure(evaluator, range, "unsupported-attribute", "Unsupported attribute", detail);
  }
  const attribute = isEntries(value.data) ? value.data.get(name) : undefined;
  return withMarksOf(attribute ?? unknownValue(attributes[name]!), value);
}

function describeInvalidAttributeAccess(type: Type, name: string): string {
  if ((type.kind === "list" || type.kind === "set") && type.element.kind === "object") {
    const attributes = type.element.attributes;
    if (type.kind === "list" && Object.hasOwn(attributes, name)) {
      return `Can't access attributes on a list of objects. Did you mean to access attribute ${JSON.stringify(name)} for a specific element of the list, or across all elements of the list?`;
    }
    return `Can't access attributes on a ${type.kind} of objects. Did you mean to access an attribute across all elements of the ${type.kind}?`;
  }
  if (type.kind === "string" || type.kind === "number" || type.kind === "bool") {
    return `Can't access attributes on a primitive-typed value (${type.kind}).`;
  }
  return "This value does not have any attributes.";
}

/**
 * Checks whether a value is marked as sensitive or ephemeral. Error messages must not suggest the keys of such a value,
 * because they may be secret too.
 */
const hasMarks = ({ marks }: Value): boolean => marks !== undefined && marks.size > 0;

const noSuchElement = "The given key does not identify an element in this collection value";

/**
 * Evaluates `collection[key]` for a list, tuple, map or object. Reports an error and returns an unknown value if the
 * key is invalid.
 *
 * @param range the source range of the key
 */
export function getElement(collection: Value, key: Value, range: SourceRange, evaluator: Evaluator): Value {
  const invalid = (detail: string): Value =>
    reportFailure(evaluator, range, "invalid-index", "Invalid index", detail);
  if (collection.data === null) {
    const detail = "This value is null, so it does not have any indices.";
    return reportFailure(evaluator, range, "null-index-access", "Attempt to index null value", detail);
  }
  if (key.data === null) return invalid("Can't use a null value as an indexing key.");
  const found = findElement(collection, key, evaluator.secret || hasMarks(collection) || hasMarks(key));
  if (typeof found === "string")
    return isUnevaluated(collection) ? reportUnevaluated(collection, range, evaluator) : invalid(found);
  return withMarksOf(found, collection, key);
}

/**
 * Looks up an element by index or key. Returns the element, which may be unknown, or an error message if it does not
 * exist.
 */
function findElement(collection: Value, key: Value, hideKeys: boolean): Value | string {
  const { type } = collection;
  switch (type.kind) {
    case "dynamic":
      return dynamicUnknown;
    case "list":
    case "tuple":
      return findElementByIndex(collection, type, key);
    case "map":
    case "object":
      return findElementByKey(collection, type, key, hideKeys);
    case "set":
      return "Elements of a set are identified only by their value and don't have any separate index or key to select with, so it's only possible to perform operations across all elements of the set.";
    default:
      return "This value does not have any indices.";
  }
}

function findElementByIndex(
  { data }: Value,
  type: Extract<Type, { kind: "list" | "tuple" }>,
  key: Value,
): Value | string {
  const conversion = convert(key, numberType);
  if (isConversionError(conversion)) return `${noSuchElement}: ${conversion.error}.`;
  const position = conversion.value.data;
  const unknownElement = unknownValue(type.kind === "list" ? type.element : dynamicUnknown.type);
  if (!(position instanceof BigFloat)) return unknownElement;
  if (!position.isInteger) {
    return `${noSuchElement}: indexing a sequence requires a whole number, but the given index has a fractional part.`;
  }
  if (position.sign < 0) {
    return `${noSuchElement}: a negative number is not a valid index for a sequence.`;
  }
  const index = position.toNumber();
  if (isElements(data)) {
    if (data.length === 0) return `${noSuchElement}: the collection has no elements.`;
    return data[index] ?? `${noSuchElement}.`;
  }
  if (type.kind === "list") return unknownElement;
  const element = type.elements[index];
  return element === undefined ? `${noSuchElement}.` : unknownValue(element);
}

function findElementByKey(
  { data }: Value,
  type: Extract<Type, { kind: "map" | "object" }>,
  key: Value,
  hideKeys: boolean,
): Value | string {
  const conversion = convert(key, stringType);
  if (isConversionError(conversion)) return `${noSuchElement}: ${conversion.error}.`;
  const name = conversion.value.data;
  if (name instanceof Unknown) return unknownValue(type.kind === "map" ? type.element : dynamicUnknown.type);
  if (typeof name !== "string") return `${noSuchElement}.`;
  if (isEntries(data)) {
    return data.get(name) ?? `${noSuchElement}.${hideKeys ? "" : didYouMean(name, data.keys())}`;
  }
  if (type.kind === "map") return unknownValue(type.element);
  if (Object.hasOwn(type.attributes, name)) return unknownValue(type.attributes[name]!);
  return `${noSuchElement}.${hideKeys ? "" : didYouMean(name, Object.keys(type.attributes))}`;
}
