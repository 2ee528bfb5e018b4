/**
 * @module Upgrades many stored objects efficiently. The `ssh` block makes up most of each object's JSON and is the same
 * for all objects on a host, so it is parsed and validated only once.
 */
import { sshSettingsName } from "../../host/login/index.ts";
import { getFields } from "../../revision/proposed-new-state.ts";
import { JsonScanner } from "../../values/json/json-scanner.ts";
import { JsonSyntaxError } from "../../values/json/json-syntax-error.ts";
import { newJsonObject, readNextJson } from "../../values/json/json-text.ts";
import type { JsonObject } from "../../values/json/json-tree.ts";
import { memoize } from "../../values/memoize.ts";
import { setPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import type { BlockSchema } from "../../values/schema/schema.ts";
import type { Value } from "../../values/value.ts";
import { decodeStoredObject, upgradeState } from "./upgrade-state.ts";

/** Creates a function that returns the same results as {@link upgradeState}, but caches the parsed `ssh` blocks. */
export function createStateUpgrader(): typeof upgradeState {
  const loginsOf = memoize((_: BlockSchema) => new Map<string, Value>());
  return (type, schema, version, text) => {
    const { ssh } = schema.blocks;
    const parts = version === schema.version ? splitLogin(text) : undefined;
    if (ssh === undefined || parts === undefined) return upgradeState(type, schema, version, text);
    const logins = loginsOf(ssh);
    const login = logins.get(parts.login);
    const upgraded =
      login === undefined
        ? upgradeState(type, schema, version, text)
        : decodeStoredObject(type, schema, parts.rest);
    const { value, diagnostics } = upgraded;
    if (value === undefined) return upgraded;
    if (login !== undefined) return { value: setPath(value, at("ssh"), login), diagnostics };
    logins.set(parts.login, getFields(value)!.get("ssh")!);
    return upgraded;
  };
}

/**
 * Splits a resource's state JSON into the raw text of its login and the remaining attributes. Returns undefined
 * if the text is not a JSON object.
 */
function splitLogin(text: string): { readonly login: string; readonly rest: JsonObject } | undefined {
  const scanner = new JsonScanner(text);
  const rest = newJsonObject();
  let login = "";
  try {
    scanner.object((name) => {
      if (name === "ssh" || name === sshSettingsName) login += name + scanner.raw();
      else rest[name] = readNextJson(scanner);
    });
    scanner.finish();
  } catch (error) {
    if (error instanceof JsonSyntaxError) return undefined;
    throw error;
  }
  return { login, rest };
}
