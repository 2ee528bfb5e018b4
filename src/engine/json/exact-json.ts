/**
 * @module Builds JSON strings as OpenTofu prints them: numbers are exact, sensitive values are in clear text, and
 * unknown values are omitted.
 */

import { BigFloat } from "../../values/big-float.ts";
import { isEntries } from "../../values/compact-entries.ts";
import { jsonText, toJson } from "../../values/json/json.ts";
import { isElements } from "../../values/nested-values.ts";
import { sortedEntries } from "../../values/set-order.ts";
import { numberType } from "../../values/type.ts";
import { isUnknown, type Value } from "../../values/value.ts";
import { escapeLikeGo, jsonString } from "../state/json-layout.ts";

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
