/** @module Implements the encoding and decoding functions for Base64, JSON, CSV, URLs and gzip. */

import { type Gunzip, gunzipSync } from "node:zlib";
import { tryDecodeUtf8 } from "../../../diagnostics/decode-text.ts";
import { toJson } from "../../../values/json/json.ts";
import { jsonText } from "../../../values/json/json-text.ts";
import { percentEncode } from "../../../values/lexical-rules.ts";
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
import { isBase64 } from "./base64.ts";
import { decodeFromCharset, encodeInCharset, findCharset } from "./charsets/charset.ts";
import { parseCsv } from "./csv.ts";
import { gzip } from "./gzip/gzip.ts";
import { decodeJson } from "./json-decode.ts";
import { reuseLargeResults } from "./reuse-large-results.ts";

/** Decodes a Base64 string. Padding is required, and line breaks are ignored. */
function fromBase64(encoded: string): Uint8Array | FunctionError {
  if (isBase64(encoded)) return Buffer.from(encoded.replace(/[\r\n]/g, ""), "base64");
  return functionError(`failed to decode base64 data ${JSON.stringify(encoded)}`);
}

function bytesToString(bytes: Uint8Array | FunctionError): string | FunctionError {
  if ("error" in bytes) return bytes;
  return (
    tryDecodeUtf8(bytes) ?? functionError("the result of decoding the provided string is not valid UTF-8")
  );
}

/** The maximum size of decompressed data, in bytes. It protects against zip bombs. */
const maximumDecompressedBytes = 256 * 2 ** 20;

function gunzip(encoded: string): string | FunctionError {
  const bytes = fromBase64(encoded);
  if ("error" in bytes) return bytes;
  try {
    const options = { maxOutputLength: maximumDecompressedBytes, info: true };
    // Node's type declarations do not describe the result for the `info` option.
    const { buffer, engine } = gunzipSync(bytes, options) as unknown as { buffer: Buffer; engine: Gunzip };
    if (engine.bytesWritten === bytes.length) return bytesToString(buffer);
    return functionError("failed to uncompress the given bytes: other data follows the gzip stream");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ERR_BUFFER_TOO_LARGE")
      return functionError(
        `failed to uncompress the given bytes: the result exceeds ${maximumDecompressedBytes / 2 ** 20} MiB`,
      );
    return functionError("failed to uncompress the given bytes: the data is not in gzip format");
  }
}

function urlEncode(value: string): string {
  return percentEncode(value).replaceAll("%20", "+");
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
  const decoded = tryDecodeUtf8(Buffer.from(hex, "hex"));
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

const decodeJsonOnce = reuseLargeResults(decodeJson);

const jsondecode: EagerFunction = {
  name: "jsondecode",
  params: [parameter("str", stringType)],
  returnType: dynamicType,
  call: ([encoded]) => decodeJsonOnce(stringArgument(encoded)),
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

function textencodebase64(value: string, encoding: string): string | FunctionError {
  const charset = findCharset(encoding);
  if (typeof charset !== "string") return functionError(charset.error, 1);
  return (
    encodeInCharset(value, charset)?.toBase64() ??
    functionError(`the given string contains characters that cannot be represented in ${encoding}`, 0)
  );
}

function textdecodebase64(encoded: string, encoding: string): string | FunctionError {
  const charset = findCharset(encoding);
  if (typeof charset !== "string") return functionError(charset.error, 1);
  const bytes = fromBase64(encoded);
  if ("error" in bytes) return { ...bytes, argument: 0 };
  const text = decodeFromCharset(bytes, charset);
  // Like OpenTofu, this rejects a replacement character even if the input really contains one.
  if (!text.includes("\ufffd")) return text;
  return functionError(`the given string contains bytes that cannot be decoded as ${encoding}`, 0);
}

export const encodingFunctions: readonly EagerFunction[] = [
  stringFunction("base64encode", ["str"], (value) => Buffer.from(value).toString("base64")),
  stringFunction("base64decode", ["str"], (encoded) => bytesToString(fromBase64(encoded))),
  stringFunction("base64gzip", ["str"], (value) => gzip(Buffer.from(value)).toString("base64")),
  stringFunction("base64gunzip", ["str"], gunzip),
  stringFunction("urlencode", ["str"], urlEncode),
  stringFunction("urldecode", ["str"], urlDecode),
  stringFunction("textencodebase64", ["string", "encoding"], textencodebase64),
  stringFunction("textdecodebase64", ["source", "encoding"], textdecodebase64),
  jsonencode,
  jsondecode,
  csvdecode,
];
