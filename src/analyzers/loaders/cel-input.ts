/**
 * @module Converts plan JSON to Common Expression Language (CEL) values. The CEL library does not support unknown
 * values, so this module detects when a policy expression reads one.
 */

import { asArray, asObject, isJsonObject } from "../../values/json/json-tree.ts";
import type { ResourceChange } from "../analyzer.ts";
import { sensitiveValue } from "../input/redact.ts";
import type { CelInput } from "./cel-library.ts";

/**
 * A callback that is invoked when a CEL expression reads an unknown or sensitive value. The expression only sees a
 * placeholder, so without this callback the rule could pass by accident.
 */
type UnknownValueListener = (name: string) => void;

/**
 * Converts JSON to a CEL value. As in Kubernetes, whole numbers become `int`, because an expression such as `port + 1`
 * would fail if `port` were a `double`.
 */
export function toCelValue(json: unknown, unknown?: unknown, onUnknown?: UnknownValueListener): CelInput {
  if (typeof json === "number") return Number.isSafeInteger(json) ? BigInt(json) : json;
  if (Array.isArray(json))
    return json.map((item, index) => toCelValue(item, asArray(unknown)[index], onUnknown));
  if (!isJsonObject(json)) return (json ?? null) as CelInput;
  const mask = asObject(unknown);
  const entries = new Map(
    Object.keys({ ...json, ...mask }).map((name) => [name, toCelValue(json[name], mask[name], onUnknown)]),
  );
  if (onUnknown === undefined) return entries;
  const lookUp = entries.get.bind(entries);
  entries.get = (name) => {
    if ([mask[name]].flat().includes(true) || [json[name]].flat().includes(sensitiveValue)) onUnknown(name);
    return lookUp(name);
  };
  return entries;
}

/**
 * Returns the CEL variables `resource`, `before` and `after` for a resource instance. Computed attributes that the
 * configuration does not set are null rather than unknown, so that rules behave the same in `plan` and `lint`.
 */
export function toCelInstance(resource: ResourceChange, onUnknown: UnknownValueListener) {
  const { change, conn3x } = resource;
  const { before, after, ...rest } = change;
  const isWritten = (name: string) => conn3x.written === null || name in conn3x.written || name === "ssh";
  const mask = Object.entries(asObject(change.after_unknown)).map(([name, inner]) => [
    name,
    isWritten(name) && inner,
  ]);
  const objects = {
    before: toCelValue(before, {}, onUnknown),
    after: toCelValue(after, Object.fromEntries(mask), onUnknown),
  };
  return {
    ...objects,
    resource: toCelObject(
      { ...resource, change: null },
      { change: toCelObject(rest, objects, onUnknown) },
      onUnknown,
    ),
  };
}

/**
 * Converts a JSON object to a CEL map.
 *
 * @param converted additional entries that are already CEL values
 */
export const toCelObject = (
  json: object,
  converted: Readonly<Record<string, CelInput>>,
  onUnknown: UnknownValueListener,
): CelInput =>
  new Map([
    ...Object.entries(json).map(([name, inner]) => [name, toCelValue(inner, {}, onUnknown)] as const),
    ...Object.entries(converted),
  ]);
