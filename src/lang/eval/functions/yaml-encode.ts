/**
 * @module Encodes a value as YAML with exactly the same layout as OpenTofu, which uses a port of libyaml.
 *
 * The `yaml` package folds and escapes strings differently, so a switch of engines would rewrite files.
 */
import { isEntries } from "../../../values/compact-entries.ts";
import { isElements } from "../../../values/nested-values.ts";
import { sortedEntries } from "../../../values/set-order.ts";
import type { Value } from "../../../values/value.ts";

/** A quoted string is folded at the first space after this column. */
const foldColumn = 80;
/** A key with more UTF-8 bytes than this is written on its own line after `?`. */
const longestSimpleKey = 128;

/** Matches the characters that libyaml escapes. They include all characters above U+FFFF, such as emoji. */
const unprintable = /[^\n\x20-\x7e\xa0-\ud7ff\ue000-\ufefe\uff00-\ufffd]/u;
const lineBreak = /[\n\r\x85\u2028\u2029]/;

/** Encodes a known value as a block-style document with sorted keys. */
export function encodeYaml(value: Value): string {
  const { data } = value;
  if (typeof data === "string") return encodeString(data, 0, "  ");
  // A document that ends in a plain scalar is terminated explicitly.
  return encodeNode(value, "") + (isElements(data) || isEntries(data) ? "" : "...\n");
}

/**
 * Encodes a value and ends its last line.
 *
 * @param indent the indentation of all lines after the first
 * @param column the zero-based column in which the value starts
 */
function encodeNode({ data }: Value, indent: string, column = indent.length): string {
  if (typeof data === "string") return encodeString(data, column, indent);
  if (isElements(data))
    return data.map((item) => `- ${encodeNode(item, `${indent}  `)}`).join(indent) || "[]\n";
  if (!isEntries(data)) return `${data}\n`;
  const entries = sortedEntries(data).map(([key, item]) => encodeEntry(key, item, indent));
  return entries.join(indent) || "{}\n";
}

function encodeEntry(key: string, item: Value, indent: string): string {
  const inner = `${indent}  `;
  if (lineBreak.test(key) || Buffer.byteLength(key) > longestSimpleKey)
    return `? ${encodeString(key, inner.length, inner)}${indent}: ${encodeNode(item, inner)}`;
  const label = `"${escapeCharacters(key).join("")}":`;
  const { data } = item;
  // A nested sequence has the same indentation as its key.
  if (isElements(data) && data.length > 0) return `${label}\n${indent}${encodeNode(item, indent)}`;
  if (isEntries(data) && data.size > 0) return `${label}\n${inner}${encodeNode(item, inner)}`;
  return `${label} ${encodeNode(item, inner, indent.length + label.length + 1)}`;
}

/** Encodes a string as a literal block if it has several lines and needs no escapes, and otherwise in double quotes. */
function encodeString(text: string, column: number, indent: string): string {
  const canBeLiteral =
    text.includes("\n") && !unprintable.test(text) && !/ (?:[\n\u2028\u2029]|$)/.test(text);
  return canBeLiteral ? encodeLiteralBlock(text, indent) : encodeQuoted(text, column, indent);
}

function encodeLiteralBlock(text: string, indent: string): string {
  const indentHint = /^[ \n\u2028\u2029]/.test(text) ? "2" : "";
  const lines = text.replace(/[^\n\u2028\u2029]+/g, (line) => indent + line);
  if (!lineBreak.test(text.at(-1)!)) return `|${indentHint}-\n${lines}\n`;
  return `|${indentHint}${lineBreak.test(text.at(-2) ?? "\n") ? "+" : ""}\n${lines}`;
}

function encodeQuoted(text: string, startColumn: number, indent: string): string {
  const characters = escapeCharacters(text);
  let column = startColumn + 1;
  const pieces = characters.map((character, i) => {
    const isInside = i > 0 && i < characters.length - 1;
    if (character === " " && column > foldColumn && isInside && characters[i - 1] !== " ") {
      // A parser skips the spaces at the start of a line, unless the first one is escaped.
      const start = characters[i + 1] === " " ? `${indent}\\` : indent;
      column = start.length;
      return `\n${start}`;
    }
    column += character.length;
    return character;
  });
  return `"${pieces.join("")}"\n`;
}

const escapes: Readonly<Record<string, string>> = {
  '"': '\\"',
  "\\": "\\\\",
  "\0": "\\0",
  "\x07": "\\a",
  "\b": "\\b",
  "\t": "\\t",
  "\n": "\\n",
  "\v": "\\v",
  "\f": "\\f",
  "\r": "\\r",
  "\x1b": "\\e",
  "\x85": "\\N",
  "\xa0": "\\_",
  "\u2028": "\\L",
  "\u2029": "\\P",
};

/** Returns each character of a string as it is written in double quotes. */
function escapeCharacters(text: string): readonly string[] {
  // OpenTofu escapes every character of a string that starts with a byte order mark.
  const escapesAll = text.startsWith("\ufeff");
  return Array.from(text, (character) =>
    escapesAll || unprintable.test(character) || /["\\\n\u2028\u2029]/.test(character)
      ? toEscapeSequence(character)
      : character,
  );
}

function toEscapeSequence(character: string): string {
  const hex = character.codePointAt(0)!.toString(16).toUpperCase();
  const [letter, digits] = hex.length <= 2 ? ["x", 2] : hex.length <= 4 ? ["u", 4] : ["U", 8];
  return escapes[character] ?? `\\${letter}${hex.padStart(digits, "0")}`;
}
