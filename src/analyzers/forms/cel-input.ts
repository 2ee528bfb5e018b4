/**
 * @module Snapshots as values of CEL. The library has no unknown values, so reading one is noticed here.
 */

import { asArray, asObject, isJsonObject } from "../../values/json/json-tree.ts";
import type { ResourceChange } from "../analyzer.ts";
import { sensitiveValue } from "../input/redact.ts";
import type { CelInput } from "./cel-library.ts";

/** Called with the name of an unknown or sensitive value when an expression reads it: neither may pass for a harmless one. */
type OnUnknown = (name: string) => void;

/** Whole numbers are `int`, as in Kubernetes: `port + 1` has no overload for a `double`. */
export function celValue(json: unknown, unknown?: unknown, onUnknown?: OnUnknown): CelInput {
  if (typeof json === "number") return Number.isSafeInteger(json) ? BigInt(json) : json;
  if (Array.isArray(json))
    return json.map((item, index) => celValue(item, asArray(unknown)[index], onUnknown));
  if (!isJsonObject(json)) return (json ?? null) as CelInput;
  const mask = asObject(unknown);
  const entries = new Map(
    Object.keys({ ...json, ...mask }).map((name) => [name, celValue(json[name], mask[name], onUnknown)]),
  );
  if (onUnknown === undefined) return entries;
  const lookUp = entries.get.bind(entries);
  entries.get = (name) => {
    if ([mask[name]].flat().includes(true) || [json[name]].flat().includes(sensitiveValue)) onUnknown(name);
    return lookUp(name);
  };
  return entries;
}

/** The instance, and its objects by themselves. A setting that nobody wrote and the host will fill is null, as in `lint`. */
export function celInstance(resource: ResourceChange, onUnknown: OnUnknown) {
  const { change, conn3x } = resource;
  const { before, after, ...rest } = change;
  const isWritten = (name: string) => conn3x.written === null || name in conn3x.written || name === "ssh";
  const mask = Object.entries(asObject(change.after_unknown)).map(([name, inner]) => [
    name,
    isWritten(name) && inner,
  ]);
  const objects = {
    before: celValue(before, {}, onUnknown),
    after: celValue(after, Object.fromEntries(mask), onUnknown),
  };
  return {
    ...objects,
    resource: celObject(
      { ...resource, change: null },
      { change: celObject(rest, objects, onUnknown) },
      onUnknown,
    ),
  };
}

/** @param converted members that are values of CEL already */
export const celObject = (
  json: object,
  converted: Readonly<Record<string, CelInput>>,
  onUnknown: OnUnknown,
): CelInput =>
  new Map([
    ...Object.entries(json).map(([name, inner]) => [name, celValue(inner, {}, onUnknown)] as const),
    ...Object.entries(converted),
  ]);
