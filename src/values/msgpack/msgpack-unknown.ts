/**
 * @module Encodes and decodes unknown values in cty's MessagePack format, as extension items whose body contains the
 * refinements.
 */

import type { Type } from "../type.ts";
import { type Unknown, type UnknownValueRefinement, unknownValue, type Value } from "../value.ts";
import {
  asBool,
  asExtension,
  asInteger,
  asIntegerMap,
  asString,
  decodeItem,
  encodeIntegerMap,
  extensionItem,
  integerItem,
  type MsgpackItem,
  stringItem,
} from "./msgpack-items.ts";
import { MsgpackError } from "./value-error.ts";

const plainExtension = 0;
const refinedExtension = 12;
/** The keys of the refinement map. Keys 3 and 4 contain the bounds of a number, which Conn3x ignores. */
const refinementKey = { nullness: 1, prefix: 2, minLength: 5, maxLength: 6 };
/**
 * The maximum length of a string prefix in UTF-8 bytes. cty uses this limit because decoders reject bodies over 1 KiB.
 */
const maxPrefixBytes = 256;

/**
 * Encodes an unknown value as an extension item.
 *
 * @param type the declared type of the value. Refinements are omitted if it is dynamic.
 */
export function writeUnknown(unknown: Unknown, type: Type): MsgpackItem {
  const entries = type.kind === "dynamic" ? [] : refinementEntries(unknown.refinement ?? {}, type);
  return entries.length === 0
    ? extensionItem(plainExtension, new Uint8Array(1))
    : extensionItem(refinedExtension, encodeIntegerMap(entries));
}

function refinementEntries(
  { notNull, prefix, minLength, maxLength }: UnknownValueRefinement,
  type: Type,
): readonly [number, MsgpackItem][] {
  const isCollection = type.kind === "list" || type.kind === "set" || type.kind === "map";
  const entries: [number, MsgpackItem][] = [];
  if (notNull === true) entries.push([refinementKey.nullness, false]);
  if (type.kind === "string" && prefix)
    entries.push([refinementKey.prefix, stringItem(truncatePrefix(prefix))]);
  if (isCollection && minLength) entries.push([refinementKey.minLength, integerItem(minLength)]);
  if (isCollection && maxLength !== undefined)
    entries.push([refinementKey.maxLength, integerItem(maxLength)]);
  return entries;
}

/**
 * Truncates a string prefix to the size limit at a character boundary. A shorter prefix is less precise, but still
 * correct.
 */
function truncatePrefix(prefix: string): string {
  if (Buffer.byteLength(prefix) <= maxPrefixBytes) return prefix;
  let kept = "";
  let bytes = 0;
  for (const character of prefix) {
    bytes += Buffer.byteLength(character);
    if (bytes > maxPrefixBytes) break;
    kept += character;
  }
  return kept;
}

/** Decodes any extension item as an unknown value, and keeps the refinements that Conn3x supports. */
export function readUnknown(item: unknown, type: Type): Value {
  const { type: extension, data } = asExtension(item);
  if (extension !== refinedExtension || data.length <= 1 || type.kind === "dynamic")
    return unknownValue(type);
  const refinement = readRefinement(asIntegerMap(decodeItem(data)));
  return unknownValue(type, Object.keys(refinement).length === 0 ? undefined : refinement);
}

function readRefinement({
  [refinementKey.nullness]: isNull,
  [refinementKey.prefix]: prefix,
  [refinementKey.minLength]: minLength,
  [refinementKey.maxLength]: maxLength,
}: Readonly<Record<number, unknown>>): UnknownValueRefinement {
  return {
    ...(isNull !== undefined && !asBool(isNull) && { notNull: true }),
    ...(prefix !== undefined && { prefix: asString(prefix) }),
    ...(minLength !== undefined && { minLength: readLength(minLength) }),
    ...(maxLength !== undefined && { maxLength: readLength(maxLength) }),
  };
}

function readLength(item: unknown): number {
  const length = asInteger(item);
  if (typeof length === "bigint" || length < 0) throw new MsgpackError(`${length} is not a valid length`);
  return length;
}
