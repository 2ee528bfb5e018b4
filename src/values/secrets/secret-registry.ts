/**
 * @module Records the sensitive strings that this process has evaluated, so that they can be masked in output.
 *
 * OpenTofu marks all of `"connect --token=${var.token}"` as sensitive, but a program may print just the token, so the
 * evaluator registers the token here, and every redactor masks it. Secrets stay registered until the process exits, even
 * across several runs started through the API.
 */

import { BigFloat } from "../big-float.ts";
import { isEntries } from "../compact-entries.ts";
import { children, isElements } from "../nested-values.ts";
import type { Value } from "../value.ts";
import { StringSearchTrie } from "./string-search-trie.ts";

/**
 * The minimum and maximum length of a secret that is masked in all diagnostics, not just those of its own resource.
 * Masking a short value such as `true` would garble ordinary text, and indexing a very long one would take seconds.
 */
export const globalSecretLength = { min: 8, max: 1024 * 1024 };

/** The minimum and maximum length of a registered secret, in characters. */
const length = { min: 4, max: globalSecretLength.max };

/**
 * With this many secrets or fewer, searching for each one directly is faster than using the trie index, especially in
 * large files.
 */
const maxUnindexed = 50;

const registered = new Set<string>();
let inOrder: string[] = [];
const publicAddresses = new Set<string>();
const unusedWords = new Set<string>();
const shortSecrets = new Set<string>();
const opaqueTexts = new Set<string>();
let index = new StringSearchTrie(length.min);

/** Returns the strings and numbers of a value that are marked as sensitive or ephemeral, at any depth. */
export const markedStrings = (value: Value): readonly string[] =>
  (value.marks?.size ?? 0) > 0 ? collectStrings(value) : [...children(value)].flatMap(markedStrings);

/** Registers each string as a secret to be masked. */
export function registerSecrets(secrets: readonly string[]): void {
  for (const secret of secrets) {
    unusedWords.delete(secret);
    if (secret.length < length.min && secret.trim() !== "") shortSecrets.add(secret);
    if (secret.length < length.min || secret.length > length.max || registered.has(secret)) continue;
    registered.add(secret);
    inOrder.push(secret);
    index.add(secret);
  }
}

/** Matches an ordinary word, a host name, a mail address, a path, a URL without a login, or an IPv4 address. */
const ordinaryWord = /^(?:(?:https?:\/\/|[a-z.]+@)?[a-z._/-]+|\d+(?:\.\d+){3})$/;

/** Registers the values of a decrypted document, which often has values such as `production` next to its secrets. */
export function registerDocumentValues(values: readonly string[]): void {
  const added = values.filter((value) => value.length >= length.min && !registered.has(value));
  registerSecrets(added);
  for (const value of added) if (ordinaryWord.test(value)) unusedWords.add(value);
}

/** Checks whether a string is an ordinary word of a document, which nothing has used as a sensitive value so far. */
export const isUnusedWord = (text: string): boolean => unusedWords.has(text);

/** Returns all registered secrets. Later secrets are appended to the same array. */
export const listRegisteredSecrets = (): readonly string[] => inOrder;

/**
 * Registers the values of sensitive settings as secrets. A value that contains an already registered secret is skipped,
 * so in `--token=SECRET` only the token is masked.
 */
export const registerSensitiveSettings = (settings: readonly string[]): void =>
  registerSecrets(
    settings.filter((setting) => registered.has(setting) || findRegisteredSecrets([setting]).length === 0),
  );

/** Returns the registered secrets that occur in any of the strings. */
export function findRegisteredSecrets(strings: readonly string[]): readonly string[] {
  if (registered.size <= maxUnindexed)
    return inOrder.filter((secret) => strings.some((string) => string.includes(secret)));
  const found = new Set<string>();
  for (const string of strings)
    for (let position = 0; position < string.length; position++)
      for (const secret of index.findAt(string, position) ?? []) found.add(secret);
  return [...found];
}

/** Records a text that the configuration has declared sensitive as a whole, whichever other secrets it contains. */
export const registerOpaqueText = (text: string): void => void opaqueTexts.add(text);

export const isOpaqueText = (text: string): boolean => opaqueTexts.has(text);

/** Returns the secrets in a string that are too short to be registered and masked. */
export const findShortSecrets = (text: string): readonly string[] =>
  [...shortSecrets].filter((secret) => text.includes(secret));

/** Returns a setting's value for use in a message, or "(sensitive value)" if it contains a known secret. */
export const maskIfSecret = (setting: string): string =>
  findRegisteredSecrets([setting]).length > 0 ? "(sensitive value)" : setting;

/** Records a host name or IP address that the configuration gives as a non-sensitive value. */
export function registerPublicAddress(address: string): void {
  if (findRegisteredSecrets([address]).length === 0) publicAddresses.add(address.toLowerCase());
}

/** Records the host of a sensitive URL as public if it occurs in a non-sensitive part from which the URL was built. */
export function registerPublicHost(url: string, parts: readonly Value[]): void {
  if (!/^[a-z][\w+.-]*:\/\/\S+$/i.test(url) || !URL.canParse(url)) return;
  const { hostname } = new URL(url);
  const containsHost = (part: Value): boolean =>
    !part.marks?.size &&
    (typeof part.data === "string" ? part.data.includes(hostname) : [...children(part)].some(containsHost));
  if (parts.some(containsHost)) registerPublicAddress(hostname);
}

/** Checks whether a string is an address that needs no masking. It does need it if it is also a registered secret. */
export const isPublicAddress = (text: string): boolean =>
  publicAddresses.has(text.toLowerCase()) && !registered.has(text);

/** Forgets all registered secrets, so that test files in the same process do not affect each other. */
export function clearSecretRegistry(): void {
  registered.clear();
  inOrder = [];
  publicAddresses.clear();
  unusedWords.clear();
  shortSecrets.clear();
  opaqueTexts.clear();
  index = new StringSearchTrie(length.min);
}

/** Collects all strings and numbers in a value, at any depth. Map keys and attribute names are not included. */
export function collectStrings(value: Value): readonly string[] {
  const found: string[] = [];
  const visit = ({ data }: Value): void => {
    if (data === null) return;
    if (typeof data === "string") found.push(data);
    else if (data instanceof BigFloat) found.push(data.toString());
    else if (isElements(data) || isEntries(data)) data.forEach(visit);
  };
  visit(value);
  return found;
}
