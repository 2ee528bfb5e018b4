/** @module Quotes names for use in messages, so that they always fit on one line. */
import { toUnicodeEscape } from "../values/lexical-rules.ts";

/** Matches the characters to escape: quotes, backslashes, line breaks, lone surrogates and control characters. */
const needsEscape =
  /["\\\p{Cc}\p{Cs}\u061c\u200b\u200e\u200f\u2028-\u202e\u2060-\u2069\ufeff\ufff9-\ufffb]/gu;

const shortEscapes: Readonly<Record<string, string>> = {
  '"': '\\"',
  "\\": "\\\\",
  "\n": "\\n",
  "\r": "\\r",
  "\t": "\\t",
};

/** Returns a string in double quotes, with special characters escaped as in HCL. */
export const quoted = (text: string): string =>
  `"${text.replace(needsEscape, (character) => shortEscapes[character] ?? toUnicodeEscape(character))}"`;
