/** @module Helpers that read JSON values from a state file and throw a `StateError` if a value has the wrong type. */
import type { InstanceKey } from "../../values/address.ts";
import { JsonScanner, type JsonValueType } from "../../values/json/json-scanner.ts";
import { toSingleLine } from "./write-state.ts";

/** Thrown if a state file cannot be used, for example because it is corrupt or encrypted. */
export class StateError extends Error {
  override readonly name = "StateError";
  readonly code: string;
  readonly detail: string;

  constructor(code: string, summary: string, detail: string) {
    super(summary);
    this.code = code;
    this.detail = detail;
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
  return scanner.plain() as string;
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

/** Reads the fields that the instances of a resource usually have in common. Equal fields share one result. */
export interface SharedFieldReaders {
  sensitivePaths(scanner: JsonScanner): string;
  private(scanner: JsonScanner): Uint8Array;
  dependencies(scanner: JsonScanner): readonly string[];
}

/** Creates the readers for the instances of one resource. `address` is used in error messages. */
export const createSharedFieldReaders = (address: string): SharedFieldReaders => ({
  sensitivePaths: createCachingReader((scanner) =>
    scanner.kind() === "null" ? "[]" : toSingleLine(scanner.raw()),
  ),
  private: createCachingReader((scanner) => {
    expect(scanner, "string", "private");
    return new Uint8Array(Buffer.from(scanner.string(), "base64"));
  }),
  dependencies: createCachingReader((scanner) => {
    const list = scanner.plain();
    if (Array.isArray(list) && list.every((item): item is string => typeof item === "string")) return list;
    throw corruptStateError(`An instance of ${address} has dependencies that are not a list of addresses.`);
  }),
});

/**
 * Returns a function that reads the next value, but calls `read` only once for each distinct source text. A value that
 * repeats the previous one is not even scanned. Such values make up more than half of a large state.
 */
function createCachingReader<T>(read: (scanner: JsonScanner) => T): (scanner: JsonScanner) => T {
  const results = new Map<string, T>();
  let previous: { readonly source: string; readonly result: T } | undefined;
  return (scanner) => {
    if (previous !== undefined && scanner.skipIfEqual(previous.source)) return previous.result;
    const hasDelimiters = ["array", "string"].includes(scanner.kind());
    const source = scanner.validated();
    const result = results.getOrInsertComputed(source, () => read(new JsonScanner(source)));
    if (hasDelimiters && Buffer.byteLength(source) === source.length) previous = { source, result };
    return result;
  };
}
