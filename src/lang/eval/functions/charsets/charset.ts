/** @module Converts between strings and the character encodings of `textencodebase64` and `textdecodebase64`. */
import { charsetAliases, externalEngineCharsets } from "./charset-names.ts";

/** Loads the library on first use, because its tables are large. */
const loadIconv = (): typeof import("iconv-lite") => require("iconv-lite");

/**
 * Converts an IANA name or alias to the name for the other functions, or returns the reason why the encoding is
 * unavailable. Case and surrounding spaces are ignored.
 */
export function findCharset(encoding: string): string | { readonly error: string } {
  const wanted = encoding.trim().toLowerCase();
  const isListed = (names: string): boolean => wanted !== "" && names.split(" ").includes(wanted);
  const name = Object.keys(charsetAliases).find((key) => key === wanted || isListed(charsetAliases[key]!));
  // `iconv-lite` knows IBM00858 only as cp858.
  if (name !== undefined) return name === "ibm00858" ? "cp858" : name;
  const reason = isListed(externalEngineCharsets)
    ? "is not supported by the embedded engine; use -engine=tofu or -engine=terraform"
    : "is not a supported IANA encoding name or alias";
  return { error: `${JSON.stringify(encoding)} ${reason}` };
}

/** Encodes a string, or returns undefined if the encoding lacks one of its characters. */
export function encodeInCharset(text: string, charset: string): Uint8Array | undefined {
  // OpenTofu writes UTF-16 as big-endian, and the library as little-endian.
  if (charset === "utf-16") return encodeInCharset(`\ufeff${text}`, "utf-16be");
  const bytes = loadIconv().encode(text, charset);
  // The library replaces a missing character with "?".
  return decodeFromCharset(bytes, charset) === text ? bytes : undefined;
}

/** Decodes bytes, and replaces invalid ones with U+FFFD. */
export function decodeFromCharset(bytes: Uint8Array, charset: string): string {
  // Without a byte order mark, UTF-16 is big-endian (RFC 2781). The library would guess, and it ignores invalid UTF-16.
  if (charset === "utf-16")
    return new TextDecoder(bytes[0] === 0xff && bytes[1] === 0xfe ? "utf-16le" : "utf-16be").decode(bytes);
  if (charset.startsWith("utf-")) return new TextDecoder(charset, { ignoreBOM: true }).decode(bytes);
  return loadIconv().decode(bytes, charset, { stripBOM: false });
}
