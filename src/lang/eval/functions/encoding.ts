/** @module Implements the encoding and decoding functions for Base64, JSON, CSV, URLs and gzip. */

import { constants, crc32, deflateRawSync, gunzipSync } from "node:zlib";
import { impliedValue } from "../../../values/json/implied-value.ts";
import { toJson } from "../../../values/json/json.ts";
import { jsonText, parseJson } from "../../../values/json/json-text.ts";
import { isWhollyKnown } from "../../../values/nested-values.ts";
import { dynamicType, listOf, objectOf, stringType } from "../../../values/type.ts";
import { isUnknown, stringValue, unknownValue, type Value } from "../../../values/value.ts";
import {
  type EagerFunction,
  type FunctionError,
  functionError,
  isFunctionError,
} from "../function-definition.ts";
import { parameter, stringArgument, stringFunction } from "./arguments.ts";
import { parseCsv } from "./csv.ts";

const strictUtf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** Decodes bytes as UTF-8. Returns undefined if they are not valid UTF-8. */
export function decodeUtf8(bytes: Uint8Array): string | undefined {
  try {
    return strictUtf8.decode(bytes);
  } catch {
    return undefined;
  }
}

/** Decodes a Base64 string. Padding is required, and line breaks are ignored. */
function fromBase64(encoded: string): Uint8Array | FunctionError {
  const compact = encoded.replace(/[\r\n]/g, "");
  const isValid = /^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/.test(compact);
  if (isValid) return Buffer.from(compact, "base64");
  return functionError(`failed to decode base64 data ${JSON.stringify(encoded)}`);
}

function bytesToString(bytes: Uint8Array | FunctionError): string | FunctionError {
  if ("error" in bytes) return bytes;
  return decodeUtf8(bytes) ?? functionError("the result of decoding the provided string is not valid UTF-8");
}

/**
 * Compresses a string with gzip and encodes it as Base64. To match the output of Go's gzip package, the header's OS
 * field is "unknown", and the stream ends with a flush and an empty block.
 */
function gzip(value: string): string {
  const bytes = Buffer.from(value);
  const trailer = Buffer.alloc(8);
  trailer.writeUInt32LE(crc32(bytes), 0);
  trailer.writeUInt32LE(bytes.length >>> 0, 4);
  return Buffer.concat([
    Buffer.from([0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff]),
    deflateRawSync(bytes, { finishFlush: constants.Z_SYNC_FLUSH }),
    Buffer.from([1, 0, 0, 0xff, 0xff]),
    trailer,
  ]).toString("base64");
}

/** The maximum size of decompressed data, in bytes. It protects against zip bombs. */
const maximumDecompressedBytes = 256 * 2 ** 20;

function gunzip(encoded: string): string | FunctionError {
  const bytes = fromBase64(encoded);
  if ("error" in bytes) return bytes;
  try {
    return bytesToString(gunzipSync(bytes, { maxOutputLength: maximumDecompressedBytes }));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ERR_BUFFER_TOO_LARGE")
      return functionError(
        `failed to uncompress the given bytes: the result exceeds ${maximumDecompressedBytes / 2 ** 20} MiB`,
      );
    return functionError("failed to uncompress the given bytes: the data is not in gzip format");
  }
}

function urlEncode(value: string): string {
  return encodeURIComponent(value)
    .replace(/%20/g, "+")
    .replace(/[!'()*]/g, (character) => `%${character.charCodeAt(0).toString(16).toUpperCase()}`);
}

function urlDecode(value: string): string | FunctionError {
  const invalidEscape = /%(?![0-9A-Fa-f]{2}).{0,2}/s.exec(value);
  if (invalidEscape !== null) {
    return functionError(
      `failed to decode URL '${value}': invalid URL escape ${JSON.stringify(invalidEscape[0])}`,
    );
  }
  const hex = value.replace(/%([0-9A-Fa-f]{2})|([^%]+)/g, (_, escaped, plain) => {
    return escaped ?? Buffer.from(String(plain).replaceAll("+", " ")).toString("hex");
  });
  const decoded = decodeUtf8(Buffer.from(hex, "hex"));
  return decoded ?? functionError("the result of decoding the provided string is not valid UTF-8");
}

const jsonencode: EagerFunction = {
  name: "jsonencode",
  params: [parameter("val", dynamicType, { allowNull: true, allowUnknown: true })],
  returnType: stringType,
  call: ([value]) => {
    if (!isWhollyKnown(value!)) return unknownValue(stringType, { notNull: true, ...jsonPrefix(value!) });
    try {
      return stringValue(jsonText(toJson(value!, value!.type), { escapeHtml: true }));
    } catch (error) {
      if (error instanceof RangeError) return functionError(error.message);
      throw error;
    }
  },
};

/**
 * Returns the first character that `jsonencode` will produce for a partly unknown value: `[` for a list, or `{` for an
 * object.
 */
function jsonPrefix(value: Value): { readonly prefix?: string } {
  if (isUnknown(value)) return {};
  const { kind } = value.type;
  if (kind === "list" || kind === "set" || kind === "tuple") return { prefix: "[" };
  return kind === "map" || kind === "object" ? { prefix: "{" } : {};
}

const jsondecode: EagerFunction = {
  name: "jsondecode",
  params: [parameter("str", stringType)],
  returnType: dynamicType,
  call: ([encoded]) => {
    if (stringArgument(encoded).trim() === "") return functionError("EOF");
    try {
      return impliedValue(parseJson(stringArgument(encoded)));
    } catch (error) {
      if (error instanceof SyntaxError) return functionError(`invalid JSON: ${error.message}`);
      throw error;
    }
  },
};

const csvdecode: EagerFunction = {
  name: "csvdecode",
  params: [parameter("str", stringType)],
  returnType: dynamicType,
  call: ([encoded]) => {
    const records = parseCsv(stringArgument(encoded));
    if (isFunctionError(records)) return records;
    const [header, ...rows] = records;
    if (header === undefined) return functionError("missing header line");
    const duplicate = header.find((name, i) => header.indexOf(name) !== i);
    if (duplicate !== undefined) return functionError(`duplicate column name ${JSON.stringify(duplicate)}`);
    const type = objectOf(Object.fromEntries(header.map((name) => [name, stringType])));
    const data = rows.map((row): Value => {
      return { type, data: new Map(header.map((name, i) => [name, stringValue(row[i] ?? "")])) };
    });
    return { type: listOf(type), data };
  },
};

/**
 * Returns the encoder for a named character encoding, or undefined if the encoding is not supported. The encoder
 * returns undefined for a string that it cannot represent.
 */
function findTextEncoder(encoding: string): ((value: string) => Uint8Array | undefined) | undefined {
  switch (encoding.toUpperCase().replace(/_/g, "-")) {
    case "UTF-8":
    case "UTF8":
      return (value) => Buffer.from(value);
    case "UTF-16LE":
      return (value) => Buffer.from(value, "utf16le");
    case "UTF-16BE":
      return (value) => Buffer.from(value, "utf16le").swap16();
    case "US-ASCII":
    case "ASCII":
      return (value) => encodeSingleByte(value, 0x7f);
    case "ISO-8859-1":
    case "LATIN1":
      return (value) => encodeSingleByte(value, 0xff);
    case "WINDOWS-1252":
      return toWindows1252;
    default:
      return undefined;
  }
}

function encodeSingleByte(value: string, maximumCode: number): Uint8Array | undefined {
  return [...value].every((character) => character.codePointAt(0)! <= maximumCode)
    ? Buffer.from(value, "latin1")
    : undefined;
}

/**
 * The windows-1252 characters from 0x80 to 0x9F, where ISO 8859-1 has control characters. Node's decoder does not map
 * this range.
 */
const windows1252 = "€\x81‚ƒ„…†‡ˆ‰Š‹Œ\x8dŽ\x8f\x90‘’“”•–—˜™š›œ\x9džŸ";

function toWindows1252(value: string): Uint8Array | undefined {
  const latin = [...value].map((character) => {
    const position = windows1252.indexOf(character);
    return position === -1 ? character : String.fromCharCode(0x80 + position);
  });
  const lost = [...value].some(
    (character) => /[\x80-\x9f]/.test(character) && !windows1252.includes(character),
  );
  return lost ? undefined : encodeSingleByte(latin.join(""), 0xff);
}

function fromWindows1252(bytes: Uint8Array): string {
  return Buffer.from(bytes)
    .toString("latin1")
    .replace(/[\x80-\x9f]/g, (character) => windows1252[character.charCodeAt(0) - 0x80]!);
}

const unsupportedEncodingError = (encoding: string): FunctionError =>
  functionError(`${JSON.stringify(encoding)} is not a supported IANA encoding name or alias`, 1);

function encodeText(value: string, encoding: string): string | FunctionError {
  const encode = findTextEncoder(encoding);
  if (encode === undefined) return unsupportedEncodingError(encoding);
  const bytes = encode(value);
  if (bytes !== undefined) return Buffer.from(bytes).toString("base64");
  return functionError(`the given string contains characters that cannot be represented in ${encoding}`, 0);
}

function decodeText(encoded: string, encoding: string): string | FunctionError {
  const bytes = fromBase64(encoded);
  if ("error" in bytes) return { ...bytes, argument: 0 };
  if (/^windows-1252$/i.test(encoding)) return fromWindows1252(bytes);
  try {
    return new TextDecoder(encoding, { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch (error) {
    if (error instanceof RangeError) return unsupportedEncodingError(encoding);
    return functionError(`the given string contains bytes that cannot be decoded as ${encoding}`, 0);
  }
}

export const encodingFunctions: readonly EagerFunction[] = [
  stringFunction("base64encode", ["str"], (value) => Buffer.from(value).toString("base64")),
  stringFunction("base64decode", ["str"], (encoded) => bytesToString(fromBase64(encoded))),
  stringFunction("base64gzip", ["str"], gzip),
  stringFunction("base64gunzip", ["str"], gunzip),
  stringFunction("urlencode", ["str"], urlEncode),
  stringFunction("urldecode", ["str"], urlDecode),
  stringFunction("textencodebase64", ["string", "encoding"], encodeText),
  stringFunction("textdecodebase64", ["source", "encoding"], decodeText),
  jsonencode,
  jsondecode,
  csvdecode,
];
