/** @module Helpers that read JSON values from a state file and throw a `StateError` if a value has the wrong type. */
import type { InstanceKey } from "../../values/address.ts";
import { JsonScanner, type JsonValueType } from "../../values/json/json-scanner.ts";
import { toSingleLine } from "./write-state.ts";

/** Thrown if a state file cannot be used, for example because it is corrupt or encrypted. */
export class StateError extends Error {
  override readonly name = "StateError";
  constructor(
    readonly code: string,
    summary: string,
    readonly detail: string,
  ) {
    super(summary);
  }
}

export const corruptStateError = (reason: string): StateError =>
  new StateError(
    "state-corrupt",
    "State file is corrupt",
    `${reason} Restore the state file from the .backup file in the same directory or from your own backup.`,
  );

export function expect(scanner: JsonScanner, kind: JsonValueType, description: string): void {
  if (scanner.kind() !== kind) throw corruptStateError(`Expected a JSON ${kind} for ${description}.`);
}

export function expectString(scanner: JsonScanner, description: string): string {
  expect(scanner, "string", description);
  return detachString(scanner.string());
}

export function expectCount(scanner: JsonScanner, description: string): number {
  const count = scanner.plain();
  if (typeof count !== "number" || !Number.isSafeInteger(count) || count < 0) {
    throw corruptStateError(`The "${description}" field is not a whole number.`);
  }
  return count;
}

export function expectKey(scanner: JsonScanner, address: string): InstanceKey {
  const key = scanner.plain();
  if (typeof key === "string" || (typeof key === "number" && Number.isSafeInteger(key))) return key;
  throw corruptStateError(`An instance of ${address} has a key that is neither a string nor a whole number.`);
}

/**
 * A cache of parsed values, keyed by their JSON text. The instances of a resource share their dependencies and usually
 * their private data and sensitive paths. Without the cache, these copies would take up much of a large state's memory.
 */
export interface ParsedJsonCache {
  readonly lists: Map<string, readonly string[]>;
  readonly bytes: Map<string, Uint8Array>;
  readonly texts: Map<string, string>;
}

export const createInternCache = (): ParsedJsonCache => ({
  lists: new Map(),
  bytes: new Map(),
  texts: new Map(),
});

/** Copies a string. A V8 substring is a view of its parent string, which would keep the whole state file in memory. */
export const detachString = (text: string): string => Buffer.from(text).toString();

/** Copies JSON text onto a single line. Unlike a substring, the copy does not keep the whole state file in memory. */
export const compactText = (json: string): string =>
  json.includes("\n") ? toSingleLine(json) : detachString(json);

export function expectBytes(scanner: JsonScanner, cache: ParsedJsonCache): Uint8Array {
  expect(scanner, "string", "private");
  const text = scanner.string();
  const found = cache.bytes.get(text);
  if (found !== undefined) return found;
  const bytes = fromBase64(text);
  cache.bytes.set(detachString(text), bytes);
  return bytes;
}

/** Reads the next value as single-line JSON text. Equal values share one string. */
export function readInternedJson(scanner: JsonScanner, cache: ParsedJsonCache): string {
  const text = scanner.raw();
  const found = cache.texts.get(text);
  if (found !== undefined) return found;
  const compact = compactText(text);
  cache.texts.set(detachString(text), compact);
  return compact;
}

export function expectStrings(
  scanner: JsonScanner,
  address: string,
  cache: ParsedJsonCache,
): readonly string[] {
  const text = scanner.raw();
  const found = cache.lists.get(text);
  if (found !== undefined) return found;
  const list = new JsonScanner(text).plain();
  if (!Array.isArray(list) || !list.every((item): item is string => typeof item === "string")) {
    throw corruptStateError(`An instance of ${address} has dependencies that are not a list of addresses.`);
  }
  cache.lists.set(detachString(text), list);
  return list;
}

const fromBase64 = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, "base64"));
