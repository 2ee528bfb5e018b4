/** @module Inspects the bytes of a state, which may be too many for one string. */
import { createHash } from "node:crypto";
import { JsonScanner } from "../../values/json/json-scanner.ts";
import { JsonSyntaxError } from "../../values/json/json-syntax-error.ts";
import { asObject, isJsonObject, parseJsonOrUndefined } from "../../values/json/json-tree.ts";

/** Checks whether a state consists only of whitespace, which both engines treat as a missing state. */
export const isBlank = (content: Buffer): boolean =>
  content.every((byte) => " \t\r\n".includes(String.fromCharCode(byte)));

/**
 * Hashes the content of a state, ignoring formatting, JSON key order and the serial. A server may reformat the JSON,
 * and OpenTofu increments the serial even if the content is unchanged. Journals store the result, so it must not change.
 *
 * @returns a hexadecimal hash, or `none` if the state is missing or empty
 */
export function contentHash(content: Buffer | undefined): string {
  if (content === undefined || isBlank(content)) return "none";
  const hash = createHash("sha256");
  try {
    const scanner = new JsonScanner(content);
    for (const part of normalize(scanner, 0)) hash.update(part);
    scanner.finish();
  } catch (error) {
    if (!(error instanceof JsonSyntaxError)) throw error;
    // The parser rejects invalid JSON later.
    return createHash("sha256").update(content).digest("hex");
  }
  return hash.digest("hex");
}

/** The nesting level of an instance, which is the largest value that always fits in a string. */
const instanceDepth = 4;

/** Returns the pieces of the next value's compact JSON with sorted keys. Buffers keep them outside the JavaScript heap. */
function normalize(scanner: JsonScanner, depth: number): readonly (Buffer | string)[] {
  const kind = scanner.kind();
  if (depth === instanceDepth || (kind !== "object" && kind !== "array"))
    return [Buffer.from(JSON.stringify(scanner.plain(), sortKeys))];
  let items: (readonly (Buffer | string)[])[] = [];
  if (kind === "array") scanner.array(() => items.push(normalize(scanner, depth + 1)));
  else {
    const members = new Map<string, (typeof items)[number]>();
    scanner.object((name) =>
      members.set(name, [`${JSON.stringify(name)}:`, ...normalize(scanner, depth + 1)]),
    );
    if (depth === 0) for (const name of ["serial", "terraform_version"]) members.delete(name);
    items = Object.values(sortEntries([...members]));
  }
  const joined = items.flatMap((item, i) => (i === 0 ? item : [",", ...item]));
  return kind === "array" ? ["[", ...joined, "]"] : ["{", ...joined, "}"];
}

const sortEntries = <T>(entries: [string, T][]): Record<string, T> =>
  Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)));

/** A `JSON.stringify` replacer that sorts the keys of objects. */
const sortKeys = (_name: string, value: unknown): unknown =>
  isJsonObject(value) ? sortEntries(Object.entries(value)) : value;

/** Reads the serial and the lineage. Both engines write them first, so a large state rarely has to be parsed. */
export function readVersionFields(content: Buffer): {
  readonly serial?: unknown;
  readonly lineage?: unknown;
} {
  const head = /^\{[^{[]*?"lineage": ?"[^"\\]*"/.exec(content.toString("utf8", 0, 1000))?.[0];
  const { serial, lineage } = asObject(
    parseJsonOrUndefined(head?.includes('"serial"') ? `${head}}` : String(content)),
  );
  return { serial, lineage };
}
