/**
 * @module Records the sensitive strings that this process has evaluated.
 *
 * A mark covers a whole string: `"connect --token=${var.token}"` is sensitive, but the mark does not identify the token in
 * it. A program may print the token alone, so the evaluator registers it here. The registry is only searched for the parts of
 * given settings, so an entry has no effect on a run whose settings do not contain it. Entries stay until the process
 * ends, also in a program that starts several runs through the API.
 */

import { BigFloat } from "../big-float.ts";
import { children, isElements, isEntries } from "../nested-values.ts";
import type { Value } from "../value.ts";
import { StringSearchTrie } from "./string-search-trie.ts";

/**
 * The length limits of a secret, in characters. Shorter strings cannot be masked, and longer strings are files, which
 * are masked line by line.
 */
const length = { min: 4, max: 16 * 1024 };

/**
 * Up to this many secrets are searched for one by one, which is faster than using the index, especially in large file
 * contents.
 */
const maxUnindexed = 50;

const registered = new Set<string>();
let index = new StringSearchTrie(length.min);

/** Returns the strings and numbers of a value that are marked as sensitive or ephemeral, at any depth. */
export const markedStrings = (value: Value): readonly string[] =>
  (value.marks?.size ?? 0) > 0 ? collectStrings(value) : [...children(value)].flatMap(markedStrings);

/** Registers each string as a secret to be masked. */
export function registerSecrets(secrets: readonly string[]): void {
  for (const secret of secrets) {
    if (secret.length < length.min || secret.length > length.max || registered.has(secret)) continue;
    registered.add(secret);
    index.add(secret);
  }
}

/**
 * Registers the values of sensitive settings as secrets. A value that contains an already registered secret is skipped,
 * so in `--token=SECRET` only the token is masked.
 */
export const registerSensitiveSettings = (settings: readonly string[]): void =>
  registerSecrets(
    settings.filter((setting) => !registered.has(setting) && findRegisteredSecrets([setting]).length === 0),
  );

/** Returns the registered secrets that occur in any of the strings. */
export function findRegisteredSecrets(strings: readonly string[]): readonly string[] {
  if (registered.size <= maxUnindexed)
    return [...registered].filter((secret) => strings.some((string) => string.includes(secret)));
  const found = new Set<string>();
  for (const string of strings)
    for (let position = 0; position < string.length; position++)
      for (const secret of index.findAt(string, position) ?? []) found.add(secret);
  return [...found];
}

/** Returns a setting for a message, or a placeholder if the setting contains a registered secret. */
export const maskIfSecret = (setting: string): string =>
  findRegisteredSecrets([setting]).length > 0 ? "(sensitive value)" : setting;

/** Empties the registry, for test files that share a process. */
export function clearSecretRegistry(): void {
  registered.clear();
  index = new StringSearchTrie(length.min);
}

/** Collects all strings and numbers in a value, at any depth. Map keys and attribute names are not included. */
export function collectStrings({ data }: Value): readonly string[] {
  if (typeof data === "string") return [data];
  if (data instanceof BigFloat) return [data.toString()];
  if (isElements(data)) return data.flatMap(collectStrings);
  return isEntries(data) ? [...data.values()].flatMap(collectStrings) : [];
}
