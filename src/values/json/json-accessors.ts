/**
 * @module Reads the members of parsed JSON. A member that is missing or has an unexpected type counts as absent, because
 * newer versions of other programs may extend their formats.
 */
import { BigFloat } from "../big-float.ts";
import { isJsonArray, isJsonObject, type Json, type JsonObject } from "./json-text.ts";

const none: JsonObject = {};

export const objectAt = (json: Json | undefined, name: string): JsonObject => {
  const found = fieldOf(json, name);
  return isJsonObject(found) ? found : none;
};

export const arrayAt = (json: Json | undefined, name: string): readonly Json[] => {
  const found = fieldOf(json, name);
  return isJsonArray(found) ? found : [];
};

export const textAt = (json: Json | undefined, name: string): string | undefined => {
  const found = fieldOf(json, name);
  return typeof found === "string" ? found : undefined;
};

export const numberAt = (json: Json | undefined, name: string): number | undefined => {
  const found = fieldOf(json, name);
  return found instanceof BigFloat ? found.toNumber() : undefined;
};

/** Undefined for what is not there; null is a value. */
export function fieldOf(json: Json | undefined, name: string): Json | undefined {
  return isJsonObject(json) && Object.hasOwn(json, name) ? json[name] : undefined;
}

/** A key of an instance: of `for_each` a text, of `count` a number. */
export const keyAt = (json: Json | undefined, name: string): string | number | undefined =>
  textAt(json, name) ?? numberAt(json, name);
