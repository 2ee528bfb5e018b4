/**
 * @module Detects secrets in values that are not marked as sensitive. The patterns use bounded repetition because a
 * value can be megabytes long.
 */

import { isJsonObject } from "../values/json/json-tree.ts";
import { privateKeyPattern } from "../values/secrets/private-keys.ts";
import type { Json } from "./analyzer.ts";
import { asPlainString } from "./input/redact.ts";

export interface DetectedSecret {
  readonly path: readonly (string | number)[];
  /** A description of the type of secret, such as `a private key`. */
  readonly description: string;
  readonly text: string;
}

export const secretWord =
  "(?:pass(?:word|wd|phrase)|requirepass|(?:db|mysql|redis|smtp|admin|root|default)_(?:pass|pwd)|secret|token|(?:api|secret|secret[_-]access)[_-]?key(?:_base)?)";
const secretKey = new RegExp(`(?:${secretWord}|^authorization)$`, "i");
const value = String.raw`("[^"\n]{1,500}"|'[^'\n]{1,500}'|[^\s"',;&]{1,500})`;

/**
 * The regular expressions that detect secrets. If a pattern has a capture group, that group is the secret. Otherwise,
 * the entire match is.
 */
export const secretPatterns: readonly (readonly [description: string, pattern: RegExp])[] = [
  ["a private key", new RegExp(privateKeyPattern, "g")],
  ["a WireGuard key", /\b(?:Private|Preshared)Key {0,9}= {0,9}([A-Za-z0-9+/]{43}=)/g],
  [
    "an access token",
    /\b(?:(?:AKIA|ASIA)[A-Z0-9]{16}\b|gh[pousr]_\w{36,255}|github_pat_\w{22,255}|glpat-[\w-]{20,255}|xox[abps]-[\w-]{10,255}|sk_live_\w{16,255})/g,
  ],
  ["a URL with a password", /:\/\/[^\s/:@"']{0,200}:([^\s/@"']{1,500})@/g],
  ["an authorization header", /\bAuthorization: {0,3}(?:Bearer|Basic|token) ([^\s"']{1,4000})/gi],
  [
    "a password on a command line",
    new RegExp(
      String.raw`(?:\b(?:mysql|mariadb)[\w-]{0,9}(?= )[^\n|;&]{0,200}? -p|\bsshpass -p ?|\bcurl(?= )[^\n|;&]{0,200}? (?:-u|--user) ["']?[^\s:]{1,99}:| --password )${value}`,
      "g",
    ),
  ],
  [
    "a password",
    new RegExp(
      String.raw`(?:^[ \t]{0,40}(?:(?:requirepass|masterauth|bindpw|auth_pass)[ \t]{1,40}|psk=)|\bmachine \S{1,255}\s{1,40}login \S{1,99}\s{1,40}password )${value}`,
      "gim",
    ),
  ],
  ["a password in XML", /<password>([^<\n]{1,500})<\//gi],
  [
    "a password in PHP",
    new RegExp(String.raw`\bdefine\( ?["']\w{0,40}${secretWord}["'], ?(?=["'])${value}`, "gi"),
  ],
  ["a password in SQL", /\b(?:IDENTIFIED BY|PASSWORD) '([^'\n]{1,500})'/gi],
  [
    "a password or token",
    new RegExp(
      String.raw`(?=${secretWord})(?<!no|/|\$\{?\w{0,40})${secretWord}\\?["']?[ \t]{0,40}(?:=>?|:(?=[ \t"']))[ \t]{0,40}\\?${value}`,
      "gim",
    ),
  ],
];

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
