/**
 * @module Builds JSON strings as OpenTofu prints them: numbers are exact, sensitive values are in clear text, and
 * unknown values are omitted.
 */

import { BigFloat } from "../../values/big-float.ts";
import { CompactEntries, isEntries, type Layout } from "../../values/compact-entries.ts";
import { jsonText, toJson } from "../../values/json/json.ts";
import { memoize, minMemoizedEntries } from "../../values/memoize.ts";
import { isElements } from "../../values/nested-values.ts";
import { compareText, sortedEntries } from "../../values/set-order.ts";
import { numberType } from "../../values/type.ts";
import { isUnknown, type Value } from "../../values/value.ts";
import { escapeLikeGo, jsonString } from "../state/json-layout.ts";
import type { Json } from "./snapshot.ts";

/** Formats a value as single-line JSON. Unknown values are omitted from objects and become null in lists. */
export function exactJson(value: Value | undefined): string {
  if (value === undefined || isUnknown(value)) return "null";
  const { data } = value;
  if (data === null) return "null";
  if (typeof data === "string") return jsonString(data);
  if (typeof data === "boolean") return String(data);
  if (data instanceof BigFloat) return escapeLikeGo(jsonText(toJson({ type: numberType, data }, numberType)));
  if (isElements(data)) return `[${data.map(exactJson).join(",")}]`;
  if (!isEntries(data)) return "null";
  const known = sortedEntries(data).filter(([, inner]) => !isUnknown(inner));
  return `{${known.map(([name, inner]) => `${jsonString(name)}:${exactJson(inner)}`).join(",")}}`;
}

/** Returns the same data as parsing {@link exactJson}. Objects with the same `ssh` block or large map share its data. */
export function toJsonData(value: Value | undefined): Json {
  const data = value?.data ?? null;
  if (data === null || typeof data !== "object") return data;
  if (isElements(data)) return data.map(toJsonData);
  if (!isEntries(data)) return JSON.parse(exactJson(value));
  if (!(data instanceof CompactEntries))
    return data.size < minMemoizedEntries ? toMapData(data) : toLargeMapData(data);
  const object = { ...getBlank(data.layout) };
  data.forEach((inner, name) => {
    if (isUnknown(inner)) delete object[name];
    else if (inner.data !== null) object[name] = name === "ssh" ? toLoginData(inner) : toJsonData(inner);
  });
  return object;
}

function toMapData(entries: ReadonlyMap<string, Value>): Json {
  const known = sortedEntries(entries).filter(([, inner]) => !isUnknown(inner));
  return Object.fromEntries(known.map(([name, inner]) => [name, toJsonData(inner)]));
}

const toLargeMapData = memoize(toMapData);

const toLoginData = memoize<Value, Json>(toJsonData);

/** Returns an object of nulls with sorted names. A copy of it is much smaller than an object that grows by each name. */
const getBlank = memoize(
  ({ names }: Layout): Record<string, Json> =>
    Object.fromEntries(names.toSorted(compareText).map((name) => [name, null])),
);

/**
 * Builds a JSON object from values that are already serialized, which preserves the precision of numbers. Undefined
 * properties are omitted.
 */
export function objectJson(members: Readonly<Record<string, string | undefined>>): string {
  const present = Object.entries(members).filter(
    (member): member is [string, string] => member[1] !== undefined,
  );
  return `{${present.map(([name, text]) => `${jsonString(name)}:${text}`).join(",")}}`;
}

export const arrayJson = (texts: readonly string[]): string => `[${texts.join(",")}]`;

/** Serializes plain JavaScript data as JSON, with the same escaping as Go. */
export const plainJson = (data: unknown): string => escapeLikeGo(JSON.stringify(data));

/** Serializes plain data like {@link plainJson}, except that a function in it returns the JSON for its place. */
export function mixedJson(data: unknown): string {
  if (typeof data === "function") return data();
  if (typeof data !== "object" || data === null) return plainJson(data ?? null);
  if (Array.isArray(data)) return arrayJson(data.map(mixedJson));
  const members = Object.entries(data).filter(([, inner]) => inner !== undefined);
  return `{${members.map(([name, inner]) => `${jsonString(name)}:${mixedJson(inner)}`).join(",")}}`;
}
