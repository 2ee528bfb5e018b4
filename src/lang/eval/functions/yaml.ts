/** @module Implements `yamlencode` and `yamldecode`. */
import { BigFloat } from "../../../values/big-float.ts";
import { isElements, isEntries } from "../../../values/nested-values.ts";
import { sortedEntries } from "../../../values/set-order.ts";
import { dynamicType, stringType } from "../../../values/type.ts";
import { stringValue, type Value } from "../../../values/value.ts";
import type { EagerFunction } from "../function-definition.ts";
import { parameter, stringArgument } from "./arguments.ts";
import { decodeYaml } from "./yaml-decode.ts";

/**
 * Encodes a value as block-style YAML with sorted keys. Strings are double-quoted, except that multi-line strings
 * become literal blocks where possible.
 */
function encode(value: Value): string {
  const { data } = value;
  if (isElements(data) ? data.length > 0 : isEntries(data) && data.size > 0)
    return `${encodeBlock(value, "").trimStart()}\n`;
  const scalar = encodeScalar(value, "");
  return `${scalar}\n${data === null || typeof data === "boolean" || data instanceof BigFloat ? "...\n" : ""}`;
}

/** Encodes a non-empty collection in block style. Each entry starts with a line feed followed by `indent`. */
function encodeBlock({ data }: Value, indent: string): string {
  if (isElements(data)) {
    return data.map((item) => `\n${indent}- ${encodeSequenceItem(item, `${indent}  `, true)}`).join("");
  }
  const entries = isEntries(data) ? sortedEntries(data) : [];
  return entries
    .map(([key, item]) => `\n${indent}${encodeQuoted(key)}:${encodeMappingValue(item, indent)}`)
    .join("");
}

/** Encodes the item that follows `- ` in a sequence. A nested collection starts on the same line as the dash. */
function encodeSequenceItem(item: Value, indent: string, trim: boolean): string {
  if (!isNonEmptyCollection(item)) return encodeScalar(item, indent);
  const inner = encodeBlock(item, indent);
  return trim ? inner.trimStart() : inner;
}

/** Encodes the value that follows `key:` in a mapping. A nested sequence has the same indentation as its key. */
function encodeMappingValue(item: Value, indent: string): string {
  if (!isNonEmptyCollection(item)) return ` ${encodeScalar(item, `${indent}  `)}`;
  return encodeBlock(item, isElements(item.data) ? indent : `${indent}  `);
}

function isNonEmptyCollection({ data }: Value): boolean {
  return isElements(data) ? data.length > 0 : isEntries(data) && data.size > 0;
}

function encodeScalar({ data }: Value, indent: string): string {
  if (isElements(data)) return "[]";
  if (isEntries(data)) return "{}";
  if (typeof data === "string")
    return canBeLiteral(data) ? encodeLiteralBlock(data, indent || "  ") : encodeQuoted(data);
  return String(data);
}

/**
 * Checks whether a string can be written as a YAML literal block (`|`). It must contain a newline, and must not contain
 * unprintable characters or trailing spaces on any line.
 */
function canBeLiteral(value: string): boolean {
  return (
    value.includes("\n") &&
    !/ (?:\n|$)|[^\n\x20-\x7e\x85\xa0-\ud7ff\ue000-\ufefe\uff00-\ufffd\u{10000}-\u{10ffff}]/u.test(value)
  );
}

function encodeLiteralBlock(value: string, indent: string): string {
  const hint = /^[\n ]/.test(value) ? "2" : "";
  const chomping = value.endsWith("\n\n") || value === "\n" ? "+" : value.endsWith("\n") ? "" : "-";
  const lines = value.replace(/\n$/, "").split("\n");
  return `|${hint}${chomping}${lines.map((line) => (line === "" ? "\n" : `\n${indent}${line}`)).join("")}`;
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

function encodeQuoted(value: string): string {
  const body = value.replace(/["\\\u00a0\u2028\u2029\ufeff]|\p{Cc}/gu, (character) => {
    const known = escapes[character];
    if (known !== undefined) return known;
    const hex = character.charCodeAt(0).toString(16).toUpperCase();
    return hex.length <= 2 ? `\\x${hex.padStart(2, "0")}` : `\\u${hex.padStart(4, "0")}`;
  });
  return `"${body}"`;
}

export const yamlFunctions: readonly EagerFunction[] = [
  {
    name: "yamlencode",
    params: [parameter("value", dynamicType, { allowNull: true })],
    returnType: stringType,
    call: ([value]) => stringValue(encode(value!)),
  },
  {
    name: "yamldecode",
    params: [parameter("src", stringType)],
    returnType: dynamicType,
    call: ([source]) => decodeYaml(stringArgument(source)),
  },
];
