/** @module Implements UTF-8 and the three variants of UTF-16 (RFC 2781). */
import type { Charset } from "./charset.ts";

const utf16le: Charset = {
  encode: (text) => Buffer.from(text, "utf16le"),
  decode: (bytes) => new TextDecoder("utf-16le", { ignoreBOM: true }).decode(bytes),
};

const utf16be: Charset = {
  encode: (text) => Buffer.from(text, "utf16le").swap16(),
  decode: (bytes) => (bytes.length % 2 === 0 ? utf16le.decode(Buffer.from(bytes).swap16()) : undefined),
};

/** UTF-16 with a byte order mark. Input without the mark is big-endian. */
const utf16: Charset = {
  encode: (text) => utf16be.encode(`\ufeff${text}`),
  decode: (bytes) =>
    (bytes[0] === 0xff && bytes[1] === 0xfe ? utf16le : utf16be).decode(bytes)?.replace(/^\ufeff/, ""),
};

/** The Unicode encodings, keyed by their IANA names in lower case. */
export const unicodeCharsets: Readonly<Record<string, Charset>> = {
  "utf-8": { encode: (text) => Buffer.from(text), decode: (bytes) => bytes.toString() },
  "utf-16": utf16,
  "utf-16be": utf16be,
  "utf-16le": utf16le,
};
