/**
 * @module Paths into JSON documents: `spec.ports[0].name`, `labels["app.example/tier"]`, `items[*].id`.
 */

import { isJsonArray, isJsonObject, type Json, type Show, tryParseJson } from "../../framework/index.ts";

/** Stands for every element of an array, and every member of an object. */
const wildcard = Symbol("every");

export type JsonPath = readonly (string | number | typeof wildcard)[];

const stepPattern = /(?:^|\.)([^\s.[\]"]+)|\[(\d+|\*)\]|\[("(?:[^"\\]|\\.)*")\]/gy;

/** @returns undefined for a text that is no path */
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

export const checkJsonPath = (text: string, show: Show): string | undefined =>
  parsePath(text) === undefined
    ? `must be a JSON path such as spec.ports[0].name, items[*].id or labels["a.b"]${show(`, not "${text}"`)}`
    : undefined;

export function getChild(json: Json | undefined, step: JsonPath[number]): Json | undefined {
  if (typeof step === "number") return isJsonArray(json) ? json[step] : undefined;
  return step !== wildcard && isJsonObject(json) && Object.hasOwn(json, step) ? json[step] : undefined;
}

/** `target` with what `source` has at the path, and with nothing there where `source` has nothing. */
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
    // Only a path that ends at elements adds any.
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
  // An object that exists only for what is at the path comes and goes with that.
  const isOnlyHolder = target === undefined || (source === undefined && Object.keys(target).length > 0);
  return members.length === 0 && isOnlyHolder ? undefined : Object.fromEntries(members);
}
