/**
 * @module Encodes and decodes unknown ("known after apply") values as MessagePack extensions, as OpenTofu does. The
 * payload holds any known constraints (refinements), such as "not null".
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
/**
 * The MessagePack map keys for the constraints on an unknown value. Conn3x ignores keys 3 and 4, which hold numeric
 * bounds.
 */
const refinementKey = { nullness: 1, prefix: 2, minLength: 5, maxLength: 6 };
/**
 * The maximum length, in UTF-8 bytes, of the known prefix of an unknown string. OpenTofu's cty library uses this limit
 * because decoders reject payloads over 1 KiB.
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
 * Truncates the known prefix of an unknown string to the size limit, without splitting a character. A shorter prefix is
 * less precise but still correct.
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

/** Decodes a MessagePack extension as an unknown value. Supported constraints, such as "not null", are preserved. */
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
