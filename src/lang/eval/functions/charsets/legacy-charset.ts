/**
 * @module Implements the encodings that predate Unicode, using the tables of `iconv-lite`.
 *
 * Some encodings have several codes for one character, and `iconv-lite` does not always choose the same code as
 * OpenTofu's library, `golang.org/x/text`. This module therefore reads the library's table and inverts it itself.
 */
import type { Charset } from "./charset.ts";

/** Loads the library on first use, because its tables are large. */
const loadIconv = (): typeof import("iconv-lite") => require("iconv-lite");

/** The encodings with two-byte codes. EUC-JP also has three-byte codes, which start with 0x8F. */
const multiByteNames = new Set(["big5", "euc-jp", "euc-kr", "gbk", "shift_jis"]);

/** The codes that OpenTofu maps to other characters than `iconv-lite` does. */
const corrections: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "koi8-u": { "\xae": "\u045e", "\xbe": "\u040e" },
  macintosh: { "\xbd": "\u03a9", "\xdb": "\u20ac", "\xf0": "\uf8ff" },
};

/** Matches the characters for which OpenTofu's Chinese and Japanese tables lack the codes that `iconv-lite` uses. */
const userDefined = /[\ue000-\uf8ff\u1e3f]/;

function isUndefinedInOpenTofu(name: string, character: string): boolean {
  if (name === "gbk" || name === "shift_jis") return userDefined.test(character);
  return /^iso-8859-(?![19]$)/.test(name) && /[\x80-\x9f]/.test(character);
}

/** Creates the encoding with the given IANA name, which must be in lower case and known to `iconv-lite`. */
export function createLegacyCharset(name: string): Charset {
  if (name === "gb18030") return gb18030;
  const characters = readTable(name);
  const codes = new Map<string, string>();
  // OpenTofu uses a character's last code in Big5, and its first code in the other encodings.
  for (const [code, character] of characters)
    if (name === "big5" || !codes.has(character)) codes.set(character, code);
  // OpenTofu decodes this control character, but does not encode it.
  if (name === "shift_jis") codes.delete("\x80");
  return {
    encode: (text) => {
      const encoded = Array.from(text, (character) => codes.get(character));
      return encoded.includes(undefined) ? undefined : Buffer.from(encoded.join(""), "latin1");
    },
    decode: (bytes) => {
      let text = "";
      let code = "";
      for (const byte of bytes) {
        code += String.fromCharCode(byte);
        text += characters.get(code) ?? "";
        if (characters.has(code)) code = "";
        else if (code.length === 3) return undefined;
      }
      return code === "" ? text : undefined;
    },
  };
}

/** Maps each code of an encoding to its character. A code is a string with one character for each byte. */
function readTable(name: string): ReadonlyMap<string, string> {
  const iconv = loadIconv();
  const table = new Map<string, string>();
  /** Adds the codes that consist of the prefix and one more byte, and returns the sequences that are not codes. */
  const addCodes = (prefix: string): readonly string[] =>
    Array.from({ length: 256 }, (_, byte) => prefix + String.fromCharCode(byte)).filter((code) => {
      const character = corrections[name]?.[code] ?? iconv.decode(Buffer.from(code, "latin1"), name);
      if (character.includes("\ufffd")) return true;
      if (!isUndefinedInOpenTofu(name, character)) table.set(code, character);
      return false;
    });
  const leadBytes = addCodes("");
  const pairs = multiByteNames.has(name) ? leadBytes.flatMap(addCodes) : [];
  if (name === "euc-jp") for (const pair of pairs) if (pair.startsWith("\x8f")) addCodes(pair);
  return table;
}

/** GB 18030 has one code for every Unicode character. Its editions assign different codes to private-use characters. */
const gb18030: Charset = {
  encode: (text) => (userDefined.test(text) ? undefined : loadIconv().encode(text, "gb18030")),
  decode: (bytes) => {
    const text = loadIconv().decode(bytes, "gb18030", { stripBOM: false });
    return userDefined.test(text) ? undefined : text;
  },
};
