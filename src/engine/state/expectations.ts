/** @module Helpers that read JSON values from a state file and throw a `StateError` if a value has the wrong type. */
import type { InstanceKey } from "../../values/address.ts";
import { type JsonKind, JsonScanner } from "../../values/json/json-scanner.ts";
import { oneLine } from "./write-state.ts";

/** Thrown for a file that is not a usable state. */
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

export const corrupt = (why: string): StateError =>
  new StateError(
    "state-corrupt",
    "State file is corrupt",
    `${why} Restore it from the .backup file in the same directory or from your own backup.`,
  );

export function expect(scanner: JsonScanner, kind: JsonKind, what: string): void {
  if (scanner.kind() !== kind) throw corrupt(`Expected a JSON ${kind} for ${what}.`);
}

export function expectString(scanner: JsonScanner, what: string): string {
  expect(scanner, "string", what);
  return detached(scanner.string());
}

export function expectCount(scanner: JsonScanner, what: string): number {
  const count = scanner.plain();
  if (typeof count !== "number" || !Number.isSafeInteger(count) || count < 0) {
    throw corrupt(`The "${what}" field is not a whole number.`);
  }
  return count;
}

export function expectKey(scanner: JsonScanner, address: string): InstanceKey {
  const key = scanner.plain();
  if (typeof key === "string" || (typeof key === "number" && Number.isSafeInteger(key))) return key;
  throw corrupt(`An instance of ${address} has a key that is neither a string nor a whole number.`);
}

/**
 * A cache of parsed values, keyed by their JSON text. The instances of a resource share their dependencies and usually
 * their private data and sensitive paths. Without the cache, these copies would take up much of a large state's memory.
 */
export interface KnownParts {
  readonly lists: Map<string, readonly string[]>;
  readonly bytes: Map<string, Uint8Array>;
  readonly texts: Map<string, string>;
}

export const noKnownParts = (): KnownParts => ({ lists: new Map(), bytes: new Map(), texts: new Map() });

/** Copies a string. A V8 substring is a view of its parent string, which would keep the whole state file in memory. */
export const detached = (text: string): string => Buffer.from(text).toString();

/** Returns a single-line copy of JSON text that no longer references the content of the state file. */
export const compactText = (json: string): string => (json.includes("\n") ? oneLine(json) : detached(json));

export function expectBytes(scanner: JsonScanner, known: KnownParts): Uint8Array {
  expect(scanner, "string", "private");
  const text = scanner.string();
  const found = known.bytes.get(text);
  if (found !== undefined) return found;
  const bytes = fromBase64(text);
  known.bytes.set(detached(text), bytes);
  return bytes;
}

/** Reads the next value as single-line JSON text. Equal values share one string. */
export function sharedText(scanner: JsonScanner, known: KnownParts): string {
  const text = scanner.raw();
  const found = known.texts.get(text);
  if (found !== undefined) return found;
  const compact = compactText(text);
  known.texts.set(detached(text), compact);
  return compact;
}

export function expectStrings(scanner: JsonScanner, address: string, known: KnownParts): readonly string[] {
  const text = scanner.raw();
  const found = known.lists.get(text);
  if (found !== undefined) return found;
  const list = new JsonScanner(text).plain();
  if (!Array.isArray(list) || !list.every((item): item is string => typeof item === "string")) {
    throw corrupt(`An instance of ${address} has dependencies that are not a list of addresses.`);
  }
  known.lists.set(detached(text), list);
  return list;
}

const fromBase64 = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, "base64"));
