/** @module Detects secrets in values that are not marked as sensitive. */

import { isJsonObject } from "../values/json/json-tree.ts";
import { secretPatterns, secretWord } from "../values/secrets/secret-patterns.ts";
import type { Json } from "./analyzer.ts";
import { asPlainString } from "./input/redact.ts";

export interface DetectedSecret {
  readonly path: readonly (string | number)[];
  /** A description of the type of secret, such as `a private key`. */
  readonly description: string;
  readonly text: string;
}

const secretKey = new RegExp(`(?:${secretWord}|^authorization)$`, "i");

/** Checks whether a matched value is a keyword, variable reference, path or placeholder instead of a real secret. */
const isHarmlessValue = (text: string): boolean =>
  text.length < 4 ||
  /^(?:true|false|none|null|always|never|required|optional|enabled|disabled|\d{1,5}|[x*.]+)$/i.test(text) ||
  // Ignore name service sources, so that a line such as `passwd: files` in nsswitch.conf(5) is not mistaken for a
  // password.
  /^(?:files|compat|cache|ldap|systemd|winbind)$/i.test(text) ||
  /^(?:[$%{<`(/~@!=\\\s-]|\.\.?\/|\w+:\/|(?:env|file|vault):|(?:process\.env|var|local)\.|[\w.]+[([])|\u2026|\$[{(]/.test(
    text,
  );

/** Memoizes the secret search for each string, because most strings are identical across hosts. */
const searchCache = new Map<string, readonly Omit<DetectedSecret, "path">[]>();
const maxCacheEntries = 2000;

function findSecretsInString(text: string): readonly Omit<DetectedSecret, "path">[] {
  const known = searchCache.get(text);
  if (known !== undefined) return known;
  // `matchAll` copies its pattern, which costs more than searching a short string.
  const matching = secretPatterns.filter(([, pattern]) => text.search(pattern) >= 0);
  const found = matching.flatMap(([description, pattern]) =>
    [...text.matchAll(pattern)].flatMap(([all, group]) => {
      const secret = group?.replace(/^["']|["']$/g, "");
      return secret !== undefined && isHarmlessValue(secret) ? [] : [{ description, text: secret ?? all }];
    }),
  );
  if (searchCache.size >= maxCacheEntries) searchCache.clear();
  searchCache.set(text, found);
  return found;
}

/**
 * Searches a JSON value recursively and returns the strings that look like secrets.
 *
 * @param name the name of the value, which defaults to the last element of `path`
 */
export function findSecrets(
  json: Json | undefined,
  path: DetectedSecret["path"] = [],
  name = path.at(-1),
): readonly DetectedSecret[] {
  if (Array.isArray(json)) return json.flatMap((item, index) => findSecrets(item, [...path, index]));
  // Steps such as `ini` have separate `key` and `value` settings. Use `key` as the name of the value, so that
  // `key = "password"` identifies `value` as a secret.
  if (isJsonObject(json))
    return Object.keys(json)
      .filter((key) => json[key] !== null)
      .flatMap((key) => findSecrets(json[key], [...path, key], key === "value" ? String(json.key) : key));
  const text = asPlainString(json);
  if (text === undefined) return [];
  if (secretKey.test(String(name)) && !isHarmlessValue(text))
    return [{ path, description: "a password or token", text }];
  return findSecretsInString(text).map((found) => ({ ...found, path }));
}
