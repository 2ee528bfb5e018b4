/** @module Generates calls of the encoding and decoding functions, including calls with invalid arguments. */
import { hash } from "node:crypto";
import { gzipSync } from "node:zlib";
import * as fc from "fast-check";
import { decodeFromCharset, findCharset } from "../../../src/lang/eval/functions/charsets/charset.ts";
import { charsetAliases } from "../../../src/lang/eval/functions/charsets/charset-names.ts";
import { characterIn, concatenation, number, oneWord, quote, text, value } from "./literals.ts";
import { yamlDocument } from "./yaml-documents.ts";

const call = (name: string, ...args: readonly fc.Arbitrary<string>[]): fc.Arbitrary<string> =>
  fc.tuple(...args).map((values) => `${name}(${values.join(", ")})`);

const toBase64 = (bytes: Uint8Array | string): string => Buffer.from(bytes).toString("base64");

/** Generates the input strings, and copies of them in which one character is replaced or removed. */
const withDamage = (source: fc.Arbitrary<string>, replacements: string): fc.Arbitrary<string> =>
  fc.oneof(
    source,
    fc.tuple(source, fc.nat(), fc.constantFrom("", ...replacements)).map(([original, at, replacement]) => {
      const characters = [...original];
      characters[at % (characters.length + 1)] = replacement;
      return characters.join("");
    }),
  );

const charsetNames = Object.entries(charsetAliases).flatMap((names) => names.join(" ").trim().split(" "));
const charset = fc.oneof(
  oneWord("UTF-8 UTF-16 UTF-16LE UTF-16BE GBK GB18030 Shift_JIS EUC-JP EUC-KR Big5"),
  fc.constantFrom(...charsetNames, "utf8", "ascii", "sjis", "UTF_16", " latin1 ", ""),
);

/** The characters that the tables of `iconv-lite` and OpenTofu do not share. `docs/reference/language.md` describes them. */
const unsharedCharacters = [
  [/^iso-8859-(?![19]$)/, /[\x80-\x9f]/],
  [/^(?:gbk|gb18030|shift_jis)$/, /[\ue000-\uf8ff\u1e3f]/],
  [/^koi8-u$/, /[ўЎ╝╬]/],
  [/^macintosh$/, /[¤€\u03a9\u2126\uf8ff]/],
] as const;

/** The ranges in which some characters have two codes, of which the libraries write different ones. */
const duplicateCodes = [/^(?:big5|euc-jp|shift_jis)$/, /[\x80\u2116-\u2570\u4e00-\u9fa5]/] as const;

function isComparable(input: string | Uint8Array, encoding: string): boolean {
  const name = findCharset(encoding);
  if (typeof name !== "string") return true;
  const [characters, differences] =
    typeof input === "string"
      ? [input.normalize(), [...unsharedCharacters, duplicateCodes]]
      : [decodeFromCharset(input, name), unsharedCharacters];
  return !differences.some(([names, pattern]) => names.test(name) && pattern.test(characters));
}

const scriptText = fc
  .constantFrom(
    [0, 0x7f],
    [0x80, 0x17f],
    [0x391, 0x45f],
    [0x2010, 0x266f],
    [0x3041, 0x30ff],
    [0x4e00, 0x9fa5],
    [0xac00, 0xd7a3],
    [0x1f600, 0x1f64f],
  )
  .chain(([min, max]) => concatenation(characterIn(min, max), 2));
const encodedBytes = fc.oneof(
  fc.uint8Array({ maxLength: 4 }),
  fc.uint8Array({ min: 0xa1, max: 0xfe, minLength: 2, maxLength: 2 }),
  fc
    .array(fc.constantFrom(0xfe, 0xff, 0, 0x41, 0xd8, 0xdc), { maxLength: 6 })
    .map((bytes) => Buffer.from(bytes)),
);

/**
 * Generates up to 200 kB of words from a small or large vocabulary. Such inputs span several DEFLATE blocks and windows,
 * and their symbols have very different frequencies.
 */
const longText = fc
  .tuple(fc.integer({ min: 1, max: 20_000 }), fc.constantFrom(1, 7, 300, 5000, 1e9), fc.nat())
  .map(([count, vocabulary, seed]) => {
    const digest = (input: string): Buffer => hash("md5", input, "buffer");
    return Array.from({ length: count }, (_, i) => {
      const word = digest(String(digest(`${seed} ${i}`).readUInt32BE() % vocabulary));
      return word.toString("base64").slice(0, 1 + (word[15]! % 18));
    }).join(" ");
  });

const jsonScalar = fc.oneof(
  oneWord("0 -0 -0.0 1.50 1E3 1e-7 01 1. .5 +1 12345678901234567890123 true false null"),
  concatenation(oneWord("a é \\n \\/ \\b \\u0000 \\u00e9 e\\u0301 \\ud83d \\ude00 \\x \t"), 3).map(
    (body) => `"${body}"`,
  ),
);
const jsonDocument = fc.letrec<{ node: string }>((tie) => ({
  node: fc.oneof(
    { maxDepth: 3 },
    jsonScalar,
    fc.array(tie("node"), { maxLength: 3 }).map((items) => `[${items.join(", ")}]`),
    fc
      .array(fc.tuple(oneWord('"a" "b" "" "__proto__" "é"'), tie("node")), { maxLength: 3 })
      .map((entries) => `{${entries.map((entry) => entry.join(":")).join(",\n")}}`),
  ),
})).node;

const csvField = fc.constantFrom(
  "a",
  "b",
  "",
  " c",
  "é",
  "e\u0301",
  "__proto__",
  '"d,e"',
  '"f""g"',
  '"h\r\ni"',
  "j\rk",
);
const csvDocument = fc
  .tuple(
    fc.integer({ min: 1, max: 3 }),
    fc.constantFrom("\n", "\r\n", "\n\n"),
    fc.constantFrom("", "\n", "\r"),
  )
  .chain(([columns, separator, end]) =>
    fc
      .array(fc.array(csvField, { minLength: columns, maxLength: columns }), { maxLength: 3 })
      .map((rows) => rows.map((row) => row.join(",")).join(separator) + end),
  );

const string = text.map(quote);
const base64 = (bytes: fc.Arbitrary<Uint8Array | string>): fc.Arbitrary<string> =>
  withDamage(bytes.map(toBase64), "=\n\r -_A").map(quote);

/** Generates calls of `base64gzip` with long strings. */
export const longGzipCall = call("base64gzip", longText.map(quote));

/** The generator of calls for each function or group of functions. */
export const generatedCalls: Readonly<Record<string, fc.Arbitrary<string>>> = {
  base64encode: call("base64encode", string),
  base64decode: call("base64decode", base64(text)),
  base64gzip: call("base64gzip", string),
  base64gunzip: call(
    "base64gunzip",
    base64(
      fc.array(text, { maxLength: 2 }).map((parts) => Buffer.concat(parts.map((part) => gzipSync(part)))),
    ),
  ),
  csvdecode: call("csvdecode", withDamage(csvDocument, '",\r\n').map(quote)),
  jsonencode: call("jsonencode", value),
  jsondecode: call("jsondecode", withDamage(jsonDocument, ',]}" \ufeff').map(quote)),
  textencodebase64: fc
    .tuple(scriptText, charset)
    .filter((args) => isComparable(...args))
    .map((args) => `textencodebase64(${args.map(quote).join(", ")})`),
  textdecodebase64: fc
    .tuple(base64(encodedBytes), charset)
    .filter(([source, name]) =>
      isComparable(Buffer.from(source.replace(/\\n|\\U\w{8}/g, ""), "base64"), name),
    )
    .map(([source, name]) => `textdecodebase64(${source}, ${quote(name)})`),
  urlencode: call("urlencode", string),
  urldecode: call(
    "urldecode",
    fc.oneof(text.map(encodeURIComponent), concatenation(oneWord("+ % %4 %2b %zz %c3%A9 é z"), 4)).map(quote),
  ),
  yamlencode: call("yamlencode", value),
  yamldecode: call("yamldecode", yamlDocument.map(quote)),
  "hash functions": oneWord("md5 sha1 sha256 sha512 base64sha256 base64sha512").chain((name) =>
    call(name, string),
  ),
  "number formats": fc.oneof(
    call("tostring", number),
    call("format", oneWord("%v %#v %d %+d %f %+.1f %e %g %05d %s").map(quote), number),
    oneWord("abs ceil floor").chain((name) => call(name, number)),
  ),
};
