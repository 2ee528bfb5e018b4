/**
 * @module Indents and escapes JSON like OpenTofu, so that Conn3x and OpenTofu print a state identically.
 *
 * Source: Go's `encoding/json` (`MarshalIndent` with two spaces and HTML escaping), which OpenTofu uses to write
 * states.
 */
import { toUnicodeEscape } from "../../values/lexical-rules.ts";

const htmlUnsafeCharacters = /[<>&\u2028\u2029]/g;

/**
 * Escapes `<`, `>`, `&`, U+2028 and U+2029 in JSON text, as Go does. A global replacement is safe because these
 * characters can only occur inside JSON strings.
 */
export function escapeLikeGo(json: string): string {
  return json.replace(htmlUnsafeCharacters, toUnicodeEscape);
}

/** Encodes a string as JSON with the escaping that state files use. */
export const jsonString = (text: string): string => escapeLikeGo(JSON.stringify(text));

/**
 * Reformats JSON text with line breaks and two-space indentation.
 *
 * @param json one JSON value, with any whitespace
 * @param depth the indentation level of the line on which the value starts
 */
export function indentJson(json: string, depth: number): string {
  const out: string[] = [];
  let level = depth;
  let copied = 0;
  for (let at = 0; at < json.length; at++) {
    const code = json.charCodeAt(at);
    if (code === 0x22) {
      at = endOfString(json, at);
      continue;
    }
    if (isSpace(code)) {
      out.push(json.slice(copied, at));
      copied = at + 1;
    } else if (code === 0x7b || code === 0x5b) {
      out.push(json.slice(copied, at + 1));
      const next = skipSpace(json, at + 1);
      if (isClosing(json.charCodeAt(next))) {
        out.push(json[next]!);
        at = next;
      } else {
        level++;
        out.push(newLine(level));
      }
      copied = at + 1;
    } else if (isClosing(code)) {
      level--;
      out.push(json.slice(copied, at) + newLine(level) + json[at]);
      copied = at + 1;
    } else if (code === 0x2c) {
      out.push(json.slice(copied, at + 1) + newLine(level));
      copied = at + 1;
    } else if (code === 0x3a) {
      out.push(`${json.slice(copied, at + 1)} `);
      copied = at + 1;
    }
  }
  return out.join("") + json.slice(copied);
}

const isSpace = (code: number): boolean => code === 0x20 || code === 0x0a || code === 0x0d || code === 0x09;
const isClosing = (code: number): boolean => code === 0x7d || code === 0x5d;
const newLine = (level: number): string => `\n${"  ".repeat(level)}`;

function skipSpace(text: string, from: number): number {
  let at = from;
  while (isSpace(text.charCodeAt(at))) at++;
  return at;
}

/** Returns the index of the closing quote of the JSON string that begins at `start`. */
function endOfString(text: string, start: number): number {
  let at = start + 1;
  while (text.charCodeAt(at) !== 0x22) at += text.charCodeAt(at) === 0x5c ? 2 : 1;
  return at;
}
