/**
 * @module Reads and writes `sensitive_attributes`, the paths of an instance's sensitive values in a state.
 *
 * Source: OpenTofu's state format version 4. A path step is `get_attr` with a name, or `index` with a number or a
 * string.
 */

import { BigFloat } from "../../values/big-float.ts";
import { isConversionError } from "../../values/convert.ts";
import { fromJson, parseJson, typeFromJson } from "../../values/json/json.ts";
import type { Json } from "../../values/json/json-tree.ts";
import { isJsonArray, isJsonObject } from "../../values/json/json-tree.ts";
import type { ValuePathWithMarks } from "../../values/marks.ts";
import { memoizeByString } from "../../values/memoize.ts";
import type { Path, PathStep } from "../../values/path.ts";
import { compareText } from "../../values/set-order.ts";
import { jsonString } from "./json-layout.ts";

const sensitive: ValuePathWithMarks["marks"] = new Set(["sensitive"]);

/**
 * Parses the `sensitive_attributes` field of a state. Paths in an unrecognised format are skipped, because a newer
 * version may have written them.
 */
export const readSensitivePaths = memoizeByString(100, readPaths);

function readPaths(text: string): readonly ValuePathWithMarks[] {
  const json = parseJson(text);
  if (!isJsonArray(json)) return [];
  return json.flatMap((item) => {
    const path = isJsonArray(item) ? item.map(readStep) : [undefined];
    return path.every((step) => step !== undefined) ? [{ path, marks: sensitive }] : [];
  });
}

function readStep(json: Json): PathStep | undefined {
  if (!isJsonObject(json)) return undefined;
  if (json.type === "get_attr" && typeof json.value === "string") return { attribute: json.value };
  if (json.type !== "index" || !isJsonObject(json.value)) return undefined;
  const type = typeFromJson(json.value.type ?? null);
  const key = type === undefined ? undefined : fromJson(json.value.value ?? null, type);
  if (key === undefined || isConversionError(key)) return undefined;
  const { data } = key.value;
  if (typeof data === "string") return { key: data };
  return data instanceof BigFloat ? { index: data.toNumber() } : undefined;
}

/** Serialises the paths that are marked as sensitive, sorted and without duplicates. */
export function serializeSensitivePaths(paths: readonly ValuePathWithMarks[]): string {
  const texts = paths.filter(({ marks }) => marks.has("sensitive")).map(({ path }) => serializePath(path));
  return `[${[...new Set(texts)].sort(compareText).join(",")}]`;
}

const serializePath = (path: Path): string => `[${path.map(serializeStep).join(",")}]`;

function serializeStep(step: PathStep): string {
  if ("attribute" in step) return `{"type":"get_attr","value":${jsonString(step.attribute)}}`;
  const [key, type] = "index" in step ? [step.index, "number"] : [jsonString(step.key), "string"];
  return `{"type":"index","value":{"value":${key},"type":"${type}"}}`;
}
