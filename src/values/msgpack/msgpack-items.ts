/**
 * @module Wraps `@msgpack/msgpack` to convert between MessagePack bytes and untyped JavaScript values ("items"). The
 * library is loaded on first use.
 */
import type { Decoder, DecoderOptions, ExtData } from "@msgpack/msgpack";
import { MsgpackError } from "./value-error.ts";

/**
 * A value that can be encoded as MessagePack. Integers wider than 32 bits must be bigints (see {@link integerItem}).
 */
export type MsgpackItem =
  | null
  | boolean
  | number
  | bigint
  | string
  | Uint8Array
  | ExtData
  | readonly MsgpackItem[]
  | { readonly [key: string]: MsgpackItem };

/**
 * A prefix that is added to every map key during decoding. Without it, JavaScript would reorder numeric keys such as
 * "10" and "9", and the library would reject the key `__proto__`.
 */
const keyPrefix = ".";

const asBuffer = (bytes: Uint8Array): Buffer => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);

let library: typeof import("@msgpack/msgpack") | undefined;

function loadLibrary(): NonNullable<typeof library> {
  library ??= require("@msgpack/msgpack");
  return library!;
}

const commonOptions = {
  useBigInt64: true,
  // The default codec would turn extension -1 into a date, but cty reads every extension as an unknown value.
  extensionCodec: {
    tryToEncode: (item: unknown) => (item instanceof loadLibrary().ExtData ? item : null),
    decode: (data: Uint8Array, type: number) => new (loadLibrary().ExtData)(type, data),
  },
};

const decoderOptions: DecoderOptions = {
  ...commonOptions,
  // The library's own UTF-8 decoder drops a leading byte order mark from long strings, which would change a file's content.
  rawStrings: true,
  keyDecoder: {
    canBeCached: () => true,
    decode: (bytes, start, length) => keyPrefix + asBuffer(bytes).toString("utf8", start, start + length),
  },
};

/**
 * Creates a decoder for an input of the given length in bytes.
 *
 * The library preallocates each array at its declared length, so a hundred bytes of nested array headers could exhaust
 * the heap, and `maxArrayLength` only limits individual arrays. Since every element takes at least one byte, this
 * decoder caps the total element count at the input length. It patches a private library method to do so, which is why
 * the library's version is pinned.
 */
function createDecoder(inputLength: number): Decoder {
  const decoder = new (loadLibrary().Decoder)(decoderOptions);
  const internals = decoder as unknown as { pushArrayState(length: number): void };
  const allocate = internals.pushArrayState.bind(decoder);
  let elements = 0;
  internals.pushArrayState = (length) => {
    elements += length;
    if (elements > inputLength)
      throw new RangeError("The declared number of array elements exceeds the input size in bytes");
    allocate(length);
  };
  return decoder;
}

/** Encodes an item as MessagePack. */
export const encodeItem = (item: MsgpackItem): Uint8Array =>
  loadLibrary().encode(item, { ...commonOptions, maxDepth: Number.POSITIVE_INFINITY });

/** Encodes a map with at most 15 integer keys. The library itself can only write string keys. */
export const encodeIntegerMap = (entries: readonly (readonly [number, MsgpackItem])[]): Uint8Array =>
  Buffer.concat([Uint8Array.of(0x80 + entries.length), ...entries.flat().map(encodeItem)]);

/**
 * Prepares an integer for encoding: as a number if it fits in 32 bits, and otherwise as a bigint. The library would
 * encode a larger number as a float, and it always uses nine bytes for a bigint.
 */
export const integerItem = (integer: number | bigint): MsgpackItem =>
  integer >= -(2 ** 31) && integer < 2 ** 32 ? Number(integer) : BigInt(integer);

/**
 * Prepares a string for encoding by replacing lone surrogates with U+FFFD. The library would otherwise write invalid
 * UTF-8.
 */
export const stringItem = (text: string): string => text.replace(/\p{Surrogate}/gu, "\ufffd");

/** Creates a MessagePack extension value from a type code and a payload. */
export const extensionItem = (type: number, body: Uint8Array): MsgpackItem =>
  new (loadLibrary().ExtData)(type, body);

/**
 * Decodes exactly one item. Inspect the result with the other functions of this module.
 *
 * @throws MsgpackError if the bytes are not MessagePack
 */
export function decodeItem(bytes: Uint8Array): unknown {
  const decoder = createDecoder(bytes.length);
  try {
    return decoder.decode(bytes);
  } catch (error) {
    throw new MsgpackError(`the bytes are not valid MessagePack (${(error as Error).message})`, {
      cause: error,
    });
  }
}

type MsgpackItemType = "nil" | "bool" | "int" | "float" | "string" | "array" | "map" | "extension";

/**
 * Returns the MessagePack type of a decoded value. Binary data counts as a string, as it does in OpenTofu's cty
 * library.
 */
export function itemKind(item: unknown): MsgpackItemType {
  if (item === null) return "nil";
  if (item instanceof Uint8Array) return "string";
  if (typeof item === "boolean") return "bool";
  if (typeof item === "bigint" || Number.isInteger(item)) return "int";
  if (typeof item === "number") return "float";
  if (Array.isArray(item)) return "array";
  return item instanceof loadLibrary().ExtData ? "extension" : "map";
}

function expectKind<T>(item: unknown, kind: MsgpackItemType): T {
  const found = itemKind(item);
  if (found !== kind) throw new MsgpackError(`${kind} is required, not ${found}`);
  return item as T;
}

// Each of the following functions throws a MsgpackError if the decoded value has the wrong MessagePack type.

export const asBool = (item: unknown): boolean => expectKind(item, "bool");

export const asString = (item: unknown): string => asBuffer(expectKind(item, "string")).toString("utf8");

export const asArray = (item: unknown): readonly unknown[] => expectKind(item, "array");

export const asExtension = (item: unknown): { readonly type: number; readonly data: Uint8Array } =>
  expectKind(item, "extension");

/** Returns a decoded integer as a number, or as a bigint if it is too large to represent exactly. */
export function asInteger(item: unknown): number | bigint {
  const integer = expectKind<number | bigint>(item, "int");
  return Number.isSafeInteger(Number(integer)) ? Number(integer) : integer;
}

/** Returns a decoded MessagePack map with integer keys. Throws if the value is not a map. */
export const asIntegerMap = (item: unknown): Readonly<Record<number, unknown>> => expectKind(item, "map");

/** Returns the number of entries in a decoded map. */
export const countEntries = (item: unknown): number => Object.keys(expectKind<object>(item, "map")).length;

/** Converts a string key to the name of its property in a decoded map. */
export const toPropertyName = (key: string): string => keyPrefix + key;

/**
 * Returns the entries of a decoded map with string keys, in their encoded order. For duplicate keys, the last value is
 * used.
 */
export const asEntries = (item: unknown): readonly (readonly [string, unknown])[] =>
  Object.entries(expectKind<object>(item, "map")).map(([key, value]) => {
    if (!key.startsWith(keyPrefix)) throw new MsgpackError("the keys of a map must be strings");
    return [key.slice(keyPrefix.length), value];
  });
