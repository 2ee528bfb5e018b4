/**
 * @module Parses and applies paths into JSON documents, such as `spec.ports[0].name`, `labels["app.example/tier"]` or
 * `items[*].id`.
 */

import { isJsonArray, isJsonObject, type Json, type Show, tryParseJson } from "../../framework/index.ts";

/** The path segment `*`, which matches every element of an array and every key of an object. */
const wildcard = Symbol("every");

/** A parsed JSON path: a sequence of object keys, array indexes and wildcards. */
export type JsonPath = readonly (string | number | typeof wildcard)[];

const stepPattern = /(?:^|\.)([^\s.[\]"]+)|\[(\d+|\*)\]|\[("(?:[^"\\]|\\.)*")\]/gy;

/** Parses a JSON path. Returns undefined if the syntax is invalid. */
export function parsePath(text: string): JsonPath | undefined {
  const matches = [...text.matchAll(stepPattern)];
  if (text === "" || matches.map(([whole]) => whole).join("") !== text) return undefined;
  const steps = matches.map(([, name, index, key]) => {
    if (name === "*" || index === "*") return wildcard;
    if (key !== undefined) return tryParseJson(key) as string | undefined;
    return name ?? Number(index);
  });
  return steps.every((step) => step !== undefined) ? steps : undefined;
}

/** Returns a validation message if the string is not a valid JSON path. */
export const checkJsonPath = (text: string, show: Show): string | undefined =>
  parsePath(text) === undefined
    ? `must be a JSON path such as spec.ports[0].name, items[*].id or labels["a.b"]${show(`, not "${text}"`)}`
    : undefined;

/**
 * Returns the array element or object value that one path segment selects, or undefined if it is missing or the segment
 * is a wildcard.
 */
export function getChild(json: Json | undefined, step: JsonPath[number]): Json | undefined {
  if (typeof step === "number") return isJsonArray(json) ? json[step] : undefined;
  return step !== wildcard && isJsonObject(json) && Object.hasOwn(json, step) ? json[step] : undefined;
}

/**
 * Returns a copy of `target` with the value at `path` taken from `source`. If `source` has no such value, it is removed
 * from the copy.
 */
export function copyAtPath(
  target: Json | undefined,
  source: Json | undefined,
  path: JsonPath,
): Json | undefined {
  const [step, ...rest] = path;
  if (step === undefined) return source;
  const copyChild = (key: string | number) =>
    step === wildcard || step === key
      ? copyAtPath(getChild(target, key), getChild(source, key), rest)
      : getChild(target, key);
  if (isJsonArray(target)) {
    // Only extend the array if the path ends at its elements, as in `items[*]`. A path such as `items[*].id` never adds
    // elements.
    const length = Math.max(target.length, rest.length === 0 && isJsonArray(source) ? source.length : 0);
    return Array.from({ length }, (_, index) => copyChild(index)).filter((element) => element !== undefined);
  }
  if (target !== undefined && !isJsonObject(target)) return target;
  const members = Object.keys({
    ...target,
    ...(isJsonObject(source) && (step !== wildcard || rest.length === 0) && source),
  })
    .map((key) => [key, copyChild(key)])
    .filter(([, member]) => member !== undefined);
  // Do not leave an empty parent object behind if the copied value was, or would have been, its only key.
  const isOnlyHolder = target === undefined || (source === undefined && Object.keys(target).length > 0);
  return members.length === 0 && isOnlyHolder ? undefined : Object.fromEntries(members);
}
