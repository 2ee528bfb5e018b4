/**
 * @module Masks the secrets in the `configuration` of a plan. Constants and defaults carry no marks, so they are recognised by
 * their declaration, their name, or their text.
 * Source: https://opentofu.org/docs/internals/json-format/#configuration-representation
 */
import { providerSchema } from "../../core/index.ts";
import { isSecretName } from "../../diagnostics/source-masking.ts";
import { asObject, isJsonObject } from "../../values/json/json-tree.ts";
import type { Json, JsonObject } from "../analyzer.ts";
import { sensitiveValue } from "./redact.ts";

/** @param secrets the texts that are sensitive somewhere in the plan */
export function maskConstants(configuration: JsonObject, secrets: ReadonlySet<string>): Json {
  const value = (json: Json, isSecret: boolean): Json => {
    if (json === null || typeof json === "boolean" || json === "") return json;
    if (isSecret || (typeof json === "string" && secrets.has(json))) return sensitiveValue;
    return mapMembers(json, (inner, name) => value(inner, isSecretName(name)));
  };
  const part = (json: Json, path: readonly string[], isSecret: boolean): Json =>
    mapMembers(json, (inner, name) => {
      if (name === "constant_value" || (name === "default" && path.at(-2) === "variables"))
        return value(inner, isSecret || isDeclaredSecret(json));
      if (name === "expressions")
        return mapMembers(inner, (one, argument) =>
          part(one, [], isSecretArgument(asObject(json), argument)),
        );
      const isNamed = isSecretName(name) && path.at(-1) !== "module_calls";
      return part(inner, [...path, name], isSecret || isNamed || isDeclaredSecret(json));
    });
  return part(configuration, [], false);
}

/** @param declaration of a variable, an output or an attribute */
const isDeclaredSecret = (declaration: unknown): boolean =>
  ["sensitive", "ephemeral", "writeOnly"].some((flag) => asObject(declaration)[flag] === true);

/** Of a resource, provider or module call. What a module declares is not known if another engine fetches it. */
function isSecretArgument({ mode, type, source, module }: JsonObject, name: string): boolean {
  if (isSecretName(name)) return true;
  if (source !== undefined)
    return !isJsonObject(module) || isDeclaredSecret(asObject(module.variables)[name]);
  const schemas = mode === "data" ? providerSchema.dataSources : providerSchema.resources;
  return isDeclaredSecret(schemas.get(String(type))?.attributes[name]);
}

function mapMembers(json: Json, map: (inner: Json, name: string) => Json): Json {
  if (Array.isArray(json)) return json.map((item) => map(item, ""));
  if (!isJsonObject(json)) return json;
  return Object.fromEntries(Object.entries(json).map(([name, inner = null]) => [name, map(inner, name)]));
}
