/** @module Converts JSON to a value without a type constraint. */
import { BigFloat } from "../big-float.ts";
import { dynamicType } from "../type.ts";
import {
  boolValue,
  nullValue,
  numberValue,
  objectValue,
  stringValue,
  tupleValue,
  type Value,
} from "../value.ts";
import { isJsonArray, type Json } from "./json-tree.ts";

/** Converts parsed JSON to an HCL value and infers its type, as `jsondecode` does. Arrays become tuples. */
export function impliedValue(json: Json): Value {
  if (json === null) return nullValue(dynamicType);
  if (typeof json === "string") return stringValue(json);
  if (typeof json === "boolean") return boolValue(json);
  if (json instanceof BigFloat) return numberValue(json);
  if (isJsonArray(json)) return tupleValue(json.map(impliedValue));
  const entries = Object.entries(json).map(
    ([name, inner]) => [name.normalize("NFC"), impliedValue(inner)] as const,
  );
  return objectValue(new Map(entries));
}
