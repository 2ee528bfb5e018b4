/**
 * @module Masks secrets in the `configuration` section of a plan. Constants and variable defaults are not marked as
 * sensitive, so secrets are recognized by their declaration, name or value.
 * Source: https://opentofu.org/docs/internals/json-format/#configuration-representation
 */
import { providerSchema } from "../../core/index.ts";
import { isSecretName } from "../../diagnostics/source-masking.ts";
import { asObject, isJsonObject } from "../../values/json/json-tree.ts";
import type { Json, JsonObject } from "../analyzer.ts";
import { sensitiveValue } from "./redact.ts";

/**
 * Returns a copy of a plan's `configuration` section in which secret constants are masked.
 *
 * @param secrets the strings that are marked as sensitive anywhere in the plan
 */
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

/** Checks whether a variable, output or attribute is declared as sensitive, ephemeral or write-only. */
const isDeclaredSecret = (declaration: unknown): boolean =>
  ["sensitive", "ephemeral", "writeOnly"].some((flag) => asObject(declaration)[flag] === true);

/**
 * Checks whether an argument of a resource, provider or module call is secret. All arguments of a remote module count
 * as secret, because its variable declarations are not available.
 */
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
