/**
 * @module Decodes values from a JSON plan. Each value is stored as three parallel trees: the known data, an unknown
 * mask and a sensitive mask.
 * Source: https://opentofu.org/docs/internals/json-format/#change-representation
 */

import { BigFloat } from "../../values/big-float.ts";
import {
  arrayAt,
  fieldOf,
  isJsonArray,
  isJsonObject,
  type Json,
  type JsonObject,
  textAt,
} from "../../values/json/json-tree.ts";
import { withMark } from "../../values/marks.ts";
import { stepType } from "../../values/nested-values.ts";
import { dynamicType, mapOf, type Type } from "../../values/type.ts";
import {
  boolValue,
  listValue,
  mapValue,
  nullValue,
  numberValue,
  objectValue,
  setValue,
  stringValue,
  tupleValue,
  unknownValue,
  type Value,
} from "../../values/value.ts";

export interface PlanValueWithMasks {
  readonly known: Json | undefined;
  /** A mask that is `true` at each path whose value is known only after the apply. */
  readonly unknown?: Json | undefined;
  /** A mask that is `true` at each path whose value is sensitive. */
  readonly sensitive?: Json | undefined;
}

/**
 * The placeholder type for resources of other providers, whose schema is unavailable. Every object is decoded as a map.
 */
export const unknownSchema: Type = mapOf(dynamicType);

/**
 * Combines a JSON plan's known data, unknown mask and sensitive mask into one value of the given type. If part of the
 * data is dynamically typed or does not match, its type is inferred from the JSON.
 */
export function decodePlanValue(from: PlanValueWithMasks, type: Type): Value {
  const value = from.unknown === true ? unknownValue(type) : decodeKnownValue(from, type);
  return from.sensitive === true ? withMark(value, "sensitive") : value;
}

function decodeKnownValue(from: PlanValueWithMasks, type: Type): Value {
  const { known } = from;
  if (isJsonArray(known)) return decodeElements(from, known, type);
  if (isJsonObject(known)) return decodeEntries(from, known, type);
  if (typeof known === "string") return stringValue(known);
  if (typeof known === "boolean") return boolValue(known);
  if (known instanceof BigFloat) return numberValue(known);
  return nullValue(type);
}

function decodeElements(from: PlanValueWithMasks, known: readonly Json[], type: Type): Value {
  const parts = known.map((element, index) =>
    decodePlanValue(
      {
        known: element,
        unknown: getElement(from.unknown, index),
        sensitive: getElement(from.sensitive, index),
      },
      type === unknownSchema ? unknownSchema : (stepType(type, { index }) ?? dynamicType),
    ),
  );
  if (type.kind === "list") return listValue(type.element, parts);
  return type.kind === "set" ? setValue(type.element, parts) : tupleValue(parts);
}

function decodeEntries(from: PlanValueWithMasks, known: JsonObject, type: Type): Value {
  const names = new Set([
    ...(type.kind === "object" ? Object.keys(type.attributes) : []),
    ...Object.keys(known),
    ...(isJsonObject(from.unknown) ? Object.keys(from.unknown) : []),
  ]);
  const parts = new Map<string, Value>();
  for (const name of names) {
    const part = {
      known: fieldOf(known, name),
      unknown: fieldOf(from.unknown, name),
      sensitive: fieldOf(from.sensitive, name),
    };
    const inner = type === unknownSchema ? unknownSchema : stepType(type, { attribute: name });
    parts.set(name, decodePlanValue(part, inner ?? dynamicType));
  }
  return type.kind === "map" ? mapValue(type.element, parts) : objectValue(parts);
}

const getElement = (json: Json | undefined, index: number): Json | undefined =>
  isJsonArray(json) ? json[index] : undefined;

/** Checks whether a JSON plan or state has `format_version` 1.x. Later minor versions are backward compatible. */
export const hasSupportedFormatVersion = (json: Json | undefined): json is Json =>
  /^1\./.test(textAt(json, "format_version") ?? "");

/** Returns the resources of a module and all of its descendant modules in a JSON state. */
export const listModuleResources = (module: Json): readonly Json[] => [
  ...arrayAt(module, "resources"),
  ...arrayAt(module, "child_modules").flatMap(listModuleResources),
];
