/**
 * @module Stores the division of the last applied content of a file in the private data of its instance:
 *
 *     "divisions": { "content": { "sha256": "…", "lengths": "11,16,11" } }
 *
 * Only the embedded engine uses the field, and the provider never receives it. The hash keeps a division from being used
 * for a text that another engine or a state edit has stored since.
 */
import { decodePrivate, decodePrivateField, encodePrivateField, lastApplied } from "../../core/index.ts";
import { asObject, type Json } from "../../values/json/json-tree.ts";
import type { ValuePathWithMarks } from "../../values/marks.ts";
import { getStringAt } from "../../values/nested-values.ts";
import { formatPath, type Path } from "../../values/path.ts";
import type { ResourceSchema } from "../../values/schema/schema.ts";
import { computeSha256 } from "../../values/sha256.ts";
import type { Division, Value } from "../../values/value.ts";

/** An object with its private data and its sensitive paths. */
interface MarkedInstance {
  readonly schema: ResourceSchema;
  readonly object: Value;
  readonly private: Uint8Array;
  readonly marks: readonly ValuePathWithMarks[];
}

export const hasDivision = ({ division }: ValuePathWithMarks): boolean => division !== undefined;

/** Returns the provider's part of the private data. */
export function withoutStoredDivisions(bytes: Uint8Array): Uint8Array {
  const json = decodePrivateField(bytes);
  if (json?.divisions === undefined) return bytes;
  const { divisions: _, ...others } = json;
  return encodePrivateField(others);
}

/** Replaces the provider's part of the private data, and keeps the divisions. */
export function replaceProviderData(stored: Uint8Array, own: Uint8Array): Uint8Array {
  const divisions = decodePrivateField(stored)?.divisions;
  return divisions === undefined ? own : encodePrivateField({ ...decodePrivateField(own), divisions });
}

/** Returns the private data with the first division of each path that describes the last applied text. */
export function storeDivisions(instance: MarkedInstance): Uint8Array {
  const own = withoutStoredDivisions(instance.private);
  const divisions: Record<string, Json> = {};
  for (const { path, division } of instance.marks) {
    if (division === undefined) continue;
    const text = division.join("");
    if (text !== getAppliedText(instance, path)) continue;
    const lengths = division.map((part) => part.length).join(",");
    divisions[formatPath(path)] ??= { sha256: computeSha256(text), lengths };
  }
  if (Object.keys(divisions).length === 0) return own;
  return encodePrivateField({ ...decodePrivateField(own), divisions });
}

/** Returns the sensitive paths of a stored instance with their divisions. */
export function loadDivisions(instance: MarkedInstance): readonly ValuePathWithMarks[] {
  const stored = decodePrivateField(instance.private)?.divisions;
  if (stored === undefined) return instance.marks;
  return instance.marks.map((mark) => {
    const { sha256, lengths } = asObject(asObject(stored)[formatPath(mark.path)]);
    if (typeof lengths !== "string") return mark;
    const text = getAppliedText(instance, mark.path);
    if (text === undefined || computeSha256(text) !== sha256) return mark;
    return { ...mark, division: splitByLengths(text, lengths.split(",").map(Number)) };
  });
}

const getAppliedText = ({ schema, object, private: bytes }: MarkedInstance, path: Path): string | undefined =>
  getStringAt(lastApplied(object, decodePrivate(schema, bytes)), path);

function splitByLengths(text: string, lengths: readonly number[]): Division {
  let end = 0;
  return lengths.map((length) => {
    end += length;
    return text.slice(end - length, end);
  });
}
