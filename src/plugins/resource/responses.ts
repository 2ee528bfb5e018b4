/**
 * @module Validates and converts the values in a resource plug-in's responses. All functions throw
 * `InvalidPluginResponseError` for invalid input.
 */
import { quoted } from "../../diagnostics/quote-names.ts";
import { friendlyTypeName } from "../../values/format-type.ts";
import { fromJson } from "../../values/json/json.ts";
import { tryParseJson } from "../../values/json/json-text.ts";
import { isJsonObject, type Json } from "../../values/json/json-tree.ts";
import { type Plain, type PlainObject, toPlain } from "../../values/plain-data.ts";
import type { AttributeSchema } from "../../values/schema/schema.ts";
import type { Type } from "../../values/type.ts";
import { InvalidPluginResponseError } from "./client.ts";

/** The attributes that a plug-in declares, excluding the common attributes that Conn3x adds to every resource type. */
export type PluginDeclaredAttributes = ReadonlyMap<string, AttributeSchema>;

type AttributeFlagName = "computed" | "observed" | "identity";

/**
 * Returns the schema of an attribute that the plug-in declares.
 *
 * @param flag a flag that must be set on the attribute
 */
export function requireAttribute(
  ownAttributes: PluginDeclaredAttributes,
  name: string,
  flag?: AttributeFlagName,
): AttributeSchema {
  const attribute = ownAttributes.get(name);
  if (attribute === undefined)
    throw new InvalidPluginResponseError(
      `refers to the attribute ${quoted(name)}, which is not in the schema`,
    );
  if (flag !== undefined && !attribute[flag])
    throw new InvalidPluginResponseError(
      `refers to the attribute ${quoted(name)}, which the schema does not mark as ${flag}`,
    );
  return attribute;
}

export function decodeAttributeValue(name: string, json: Json | undefined, type: Type): Plain {
  const read = json === undefined ? undefined : fromJson(json, type);
  if (read !== undefined && "value" in read) return toPlain(read.value);
  throw new InvalidPluginResponseError(
    `contains a value for ${quoted(name)} that is not a JSON-encoded ${friendlyTypeName(type)}`,
  );
}

/**
 * Parses a JSON object of attribute values that a plug-in returned. The plug-in's schema must mark each attribute with
 * the given flag, such as `computed`. An empty string is treated as `{}`.
 */
export function parseAttributes(
  text: string,
  ownAttributes: PluginDeclaredAttributes,
  flag: AttributeFlagName,
): PlainObject {
  const json = tryParseJson(text || "{}");
  if (!isJsonObject(json))
    throw new InvalidPluginResponseError("contains attributes that are not encoded as a JSON object");
  return Object.fromEntries(
    Object.entries(json).map(([name, value]) => [
      name,
      decodeAttributeValue(name, value, requireAttribute(ownAttributes, name, flag).type),
    ]),
  );
}

/** Returns the string unchanged, or throws if it contains a NUL character, which shells cannot handle. */
export function requireShellSafe(text: string): string {
  if (text.includes("\0"))
    throw new InvalidPluginResponseError("contains a NUL character in a string that is passed to the shell");
  return text;
}
