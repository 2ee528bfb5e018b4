/**
 * @module Decodes values from a JSON plan. Each value is stored as three parallel trees: the known data, an unknown
 * mask and a sensitive mask.
 * Source: https://opentofu.org/docs/internals/json-format/#change-representation
 */

import { isBarrier } from "../../compiler/index.ts";
import { BigFloat } from "../../values/big-float.ts";
import { CompactEntries, getLayout } from "../../values/compact-entries.ts";
import { objectOfType } from "../../values/concrete-type.ts";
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
import { memoize } from "../../values/memoize.ts";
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

const isEmptyMask = (mask: Json | undefined): boolean =>
  typeof mask === "object" && mask !== null ? Object.values(mask).every(isEmptyMask) : mask !== true;

const decodeUnmasked = memoize((type: Type) =>
  memoize((known: JsonObject) => decodeEntries({ known }, known, type)),
);

/** Like {@link decodePlanValue}, but reuses the result, because the instances on a host share the JSON of their login. */
const decodeLogin = (from: PlanValueWithMasks, type: Type): Value =>
  isJsonObject(from.known) && from.unknown === undefined && isEmptyMask(from.sensitive)
    ? decodeUnmasked(type)(from.known)
    : decodePlanValue(from, type);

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
  const { unknown, sensitive } = from;
  const decodeEntry = (name: string, inner: Type): Value => {
    const part = {
      known: fieldOf(known, name),
      unknown: fieldOf(unknown, name),
      sensitive: fieldOf(sensitive, name),
    };
    return name === "ssh" ? decodeLogin(part, inner) : decodePlanValue(part, inner);
  };
  const present = Object.keys(known).concat(isJsonObject(unknown) ? Object.keys(unknown) : []);
  if (type.kind === "object" && present.every((name) => Object.hasOwn(type.attributes, name))) {
    const layout = getTypeLayout(type.attributes);
    const slots = layout.names.map((name) => decodeEntry(name, type.attributes[name]!));
    return objectOfType(type, new CompactEntries(layout, slots));
  }
  const parts = new Map<string, Value>();
  for (const name of new Set([...(type.kind === "object" ? Object.keys(type.attributes) : []), ...present])) {
    const inner = type === unknownSchema ? unknownSchema : stepType(type, { attribute: name });
    parts.set(name, decodeEntry(name, inner ?? dynamicType));
  }
  return type.kind === "map" ? mapValue(type.element, parts) : objectValue(parts);
}

const getTypeLayout = memoize((attributes: Readonly<Record<string, Type>>) =>
  getLayout(Object.keys(attributes)),
);

const getElement = (json: Json | undefined, index: number): Json | undefined =>
  isJsonArray(json) ? json[index] : undefined;

/** Checks whether a JSON plan or state has `format_version` 1.x. Later minor versions are backward compatible. */
export const hasSupportedFormatVersion = (json: Json | undefined): json is Json =>
  /^1\./.test(textAt(json, "format_version") ?? "");

/** Returns the resources of a module and all of its descendant modules in a JSON state. */
export const listModuleResources = (module: Json): readonly Json[] => [
  ...withoutBarriers(arrayAt(module, "resources")),
  ...arrayAt(module, "child_modules").flatMap(listModuleResources),
];

/** Drops the barriers (rule C23) from the resources or the resource changes of a JSON plan or state. */
export const withoutBarriers = (resources: readonly Json[]): readonly Json[] =>
  resources.filter((resource) => !isBarrier(textAt(resource, "type"), textAt(resource, "name")));
