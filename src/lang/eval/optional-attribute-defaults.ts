/**
 * @module Applies the defaults of optional object attributes to a value before it is converted to its type constraint.
 */

import { isEntries } from "../../values/compact-entries.ts";
import { convert, isConversionError } from "../../values/convert.ts";
import { isElements } from "../../values/nested-values.ts";
import { mapOf } from "../../values/type.ts";
import { unify } from "../../values/unify.ts";
import { isUnknown, objectValue, tupleValue, type Value } from "../../values/value.ts";

/**
 * The default values that a type constraint declares with `optional(type, default)`, including those in nested types.
 * The fields in use depend on whether the type is an object, a collection or a tuple.
 */
export interface OptionalAttributeDefaults {
  /** The default value of each optional attribute of an object type. */
  readonly values?: ReadonlyMap<string, Value>;
  /** The defaults that are nested in the attribute types of an object type. */
  readonly attributes?: ReadonlyMap<string, OptionalAttributeDefaults>;
  /** The defaults that are nested in the element type of a list, set or map. */
  readonly element?: OptionalAttributeDefaults;
  /** The defaults that are nested in the element types of a tuple, by index. */
  readonly elements?: ReadonlyMap<number, OptionalAttributeDefaults>;
}

/**
 * Replaces each missing or null optional attribute of a value with its default, recursively. Sensitive and ephemeral
 * values stay marked as such.
 * The caller must then convert the result to the declared type.
 */
export function applyDefaults(value: Value, defaults: OptionalAttributeDefaults | undefined): Value {
  if (defaults === undefined || value.data === null || isUnknown(value)) return value;
  if (defaults.values !== undefined || defaults.attributes !== undefined)
    return applyObjectDefaults(value, defaults);
  const { data, type } = value;
  if (isElements(data)) {
    const filled = data.map((element, i) =>
      applyDefaults(element, defaults.element ?? defaults.elements?.get(i)),
    );
    // Return a tuple, because the elements may have different types after defaults are added. The later type conversion
    // unifies them.
    return isUnchanged(data, filled) ? value : withMarks(tupleValue(filled), value);
  }
  if (!isEntries(data) || defaults.element === undefined) return value;
  const filled = new Map([...data].map(([key, element]) => [key, applyDefaults(element, defaults.element)]));
  if (isUnchanged([...data.values()], [...filled.values()])) return value;
  return type.kind === "map" ? rebuildMap(filled, value) : withMarks(objectValue(filled), value);
}

function applyObjectDefaults(value: Value, defaults: OptionalAttributeDefaults): Value {
  if (!isEntries(value.data)) return value;
  const filled = new Map(value.data);
  for (const [name, defaultValue] of defaults.values ?? []) {
    const attribute = filled.get(name);
    if (attribute === undefined || (attribute.data === null && attribute.marks === undefined))
      filled.set(name, defaultValue);
  }
  for (const [name, inner] of defaults.attributes ?? []) {
    const attribute = filled.get(name);
    if (attribute !== undefined) filled.set(name, applyDefaults(attribute, inner));
  }
  return withMarks(objectValue(filled), value);
}

/**
 * Builds a map from entries whose defaults have been applied. Returns an object instead if the entries no longer have a
 * common type.
 */
function rebuildMap(entries: ReadonlyMap<string, Value>, original: Value): Value {
  const type = unify([...entries.values()].map((element) => element.type));
  const object = withMarks(objectValue(entries), original);
  const map = type === undefined ? undefined : convert(object, mapOf(type));
  return map === undefined || isConversionError(map) ? object : map.value;
}

function isUnchanged(before: readonly Value[], after: readonly Value[]): boolean {
  return before.every((value, i) => value === after[i]);
}

function withMarks(value: Value, original: Value): Value {
  return original.marks === undefined ? value : { ...value, marks: original.marks };
}
