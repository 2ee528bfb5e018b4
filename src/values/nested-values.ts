/** @module Reads the nested parts of a value, and creates copies in which a part is replaced. */

import { BigFloat } from "./big-float.ts";
import { CompactEntries, isEntries, mapEntries, withEntry } from "./compact-entries.ts";
import type { Path, PathStep } from "./path.ts";
import { sortedSet } from "./set-order.ts";
import { dynamicType, objectOf, type Type, tupleOf } from "./type.ts";
import { isUnknown, Unknown, type Value, type ValuePayload } from "./value.ts";

/** A resource's attributes and nested blocks, keyed by name. The map has an entry for every name in the schema. */
export type ResourceAttributesAndBlocks = ReadonlyMap<string, Value>;

/** Returns the attributes and blocks of an object value, or undefined if the value is null. */
export const getFields = (object: Value): ResourceAttributesAndBlocks | undefined =>
  isEntries(object.data) ? object.data : undefined;

/**
 * Returns the elements or attribute values of a value in their stored order. Primitive, null and unknown values have no
 * children.
 */
export function children({ data }: Value): Iterable<Value> {
  if (isElements(data)) return data;
  return isEntries(data) ? data.values() : [];
}

/** Checks whether a value's data is an array, as it is for a known list, set or tuple. */
export function isElements(data: ValuePayload): data is readonly Value[] {
  return Array.isArray(data);
}

/** Checks whether a value contains no unknown values at any depth. */
export function isWhollyKnown(value: Value): boolean {
  const { data } = value;
  if (data === null || typeof data !== "object") return true;
  if (isElements(data)) return data.every(isWhollyKnown);
  if (data instanceof CompactEntries) return data.areKnown(isWhollyKnown);
  if (!isEntries(data)) return !isUnknown(value);
  for (const child of data.values()) if (!isWhollyKnown(child)) return false;
  return true;
}

/**
 * Checks whether all numbers in a value are finite. An expression can evaluate to infinity, which cannot be stored in
 * the state.
 */
export function isWhollyFinite(value: Value): boolean {
  if (value.data instanceof BigFloat) return value.data.isFinite;
  for (const child of children(value)) if (!isWhollyFinite(child)) return false;
  return true;
}

/**
 * Replaces each direct child of a value with the result of `change`, and returns the original value if no child
 * changes. The type of an object or tuple is updated to match, but the new elements of a collection must keep its
 * element type. Set elements are addressed by their index in set order.
 */
export function rebuild(value: Value, change: (child: Value, step: PathStep) => Value): Value {
  const { type, data } = value;
  if (isElements(data)) {
    let updated: Value[] | undefined;
    for (const [index, child] of data.entries()) {
      const replacement = change(child, { index });
      if (replacement === child) continue;
      updated ??= [...data];
      updated[index] = replacement;
    }
    return updated === undefined ? value : withElements(value, updated);
  }
  if (!isEntries(data)) return value;
  let hasSameTypes = true;
  const updated = mapEntries(data, (child, name) => {
    const replacement = change(child, type.kind === "object" ? { attribute: name } : { key: name });
    hasSameTypes &&= replacement.type === child.type;
    return replacement;
  });
  if (updated === data) return value;
  return hasSameTypes ? withTypeAndData(value, type, updated) : withEntries(value, updated);
}

const withElements = (value: Value, updated: readonly Value[]): Value =>
  withTypeAndData(
    value,
    elementsType(value.type, updated),
    value.type.kind === "set" ? sortedSet(updated) : updated,
  );

const withEntries = (value: Value, updated: ReadonlyMap<string, Value>): Value =>
  withTypeAndData(value, entriesType(value.type, updated), updated);

function withTypeAndData(value: Value, type: Type, data: ValuePayload): Value {
  return value.marks === undefined ? { type, data } : { type, data, marks: value.marks };
}

function elementsType(type: Type, elements: readonly Value[]): Type {
  if (type.kind !== "tuple" || elements.every((element, i) => element.type === type.elements[i])) return type;
  return tupleOf(elements.map((element) => element.type));
}

function entriesType(type: Type, entries: ReadonlyMap<string, Value>): Type {
  if (type.kind !== "object") return type;
  for (const [name, value] of entries) {
    if (type.attributes[name] !== value.type) return objectOf(attributeTypes(entries));
  }
  return type;
}

const attributeTypes = (entries: ReadonlyMap<string, Value>): Readonly<Record<string, Type>> =>
  Object.fromEntries([...entries].map(([name, value]) => [name, value.type]));

/**
 * Returns the value at `path`, or undefined if a key is missing, an index is out of range or the path leads through
 * null. A path into an unknown value yields an unknown value of the corresponding type.
 */
export function getPath(value: Value, path: Path): Value | undefined {
  let at: Value | undefined = value;
  for (const step of path) {
    if (at === undefined) return undefined;
    at = getStep(at, step);
  }
  return at;
}

/** Returns the string at `path`, or undefined if it is missing, null, unknown or of another type. */
export function getStringAt(value: Value | undefined, path: Path): string | undefined {
  const data = value && getPath(value, path)?.data;
  return typeof data === "string" ? data : undefined;
}

/**
 * Looks up one attribute, key or index in a value, like {@link getPath} with a single segment. Attribute names and map
 * keys are interchangeable.
 */
export function getStep(value: Value, step: PathStep): Value | undefined {
  const { type, data } = value;
  if (isEntries(data)) return "index" in step ? undefined : data.get(getStepName(step));
  if (isElements(data)) return "index" in step ? data[step.index] : undefined;
  if (!(data instanceof Unknown)) return undefined;
  const inner = stepType(type, step);
  return inner === undefined ? undefined : { type: inner, data };
}

function getStepName(step: Exclude<PathStep, { readonly index: number }>): string {
  return "attribute" in step ? step.attribute : step.key;
}

/** Returns the type of the given attribute, key or index within `type`, or undefined if it does not exist. */
export function stepType(type: Type, step: PathStep): Type | undefined {
  switch (type.kind) {
    case "dynamic":
      return dynamicType;
    case "list":
    case "set":
      return "index" in step ? type.element : undefined;
    case "tuple":
      return "index" in step ? type.elements[step.index] : undefined;
    case "map":
      return "index" in step ? undefined : type.element;
    case "object": {
      if ("index" in step) return undefined;
      const name = getStepName(step);
      return Object.hasOwn(type.attributes, name) ? type.attributes[name] : undefined;
    }
    default:
      return undefined;
  }
}

/**
 * Returns a copy of a value with the part at `path` replaced, or the original value if the path does not exist. The
 * replacement may be a function of the current part.
 */
export function setPath(value: Value, path: Path, replacement: Value | ((inner: Value) => Value)): Value {
  const [step, ...rest] = path;
  if (step === undefined) return typeof replacement === "function" ? replacement(value) : replacement;
  if (value.data instanceof Unknown) return value;
  const child = getStep(value, step);
  if (child === undefined) return value;
  const inner = setPath(child, rest, replacement);
  return inner === child ? value : withChild(value, step, inner, inner.type === child.type);
}

/**
 * Returns a copy of a value with one existing element or attribute replaced. `same` is true if the replacement has the
 * same type as the original.
 */
function withChild(value: Value, step: PathStep, child: Value, same: boolean): Value {
  const { data, type } = value;
  if ("index" in step) {
    return isElements(data) ? withElements(value, data.with(step.index, child)) : value;
  }
  if (!isEntries(data)) return value;
  const updated = withEntry(data, getStepName(step), child);
  return same ? withTypeAndData(value, type, updated) : withEntries(value, updated);
}
