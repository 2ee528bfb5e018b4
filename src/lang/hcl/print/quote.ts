/** @module Escapes and quotes strings as HCL string literals. */

const simpleEscapes: Readonly<Record<string, string>> = {
  "\n": "\\n",
  "\r": "\\r",
  "\t": "\\t",
  '"': '\\"',
  "\\": "\\\\",
};

/**
 * Matches the characters that must be escaped in an HCL string: quotes, backslashes, the first character of `${` or
 * `%{`, and non-printable characters.
 */
const needsEscape = /[\n\r\t"\\]|[$%](?=\{)|(?! )[^\p{L}\p{M}\p{N}\p{P}\p{S}]/gu;

/**
 * Returns the quoted HCL literal for a string. Unpaired surrogates cannot be encoded in a file, so they become U+FFFD.
 */
export const quote = (value: string): string => `"${escapeQuoted(value)}"`;

/** Escapes a string for use inside a quoted template, without adding the quotes. */
export const escapeQuoted = (value: string): string => value.replace(needsEscape, escapeCharacter);

function escapeCharacter(character: string): string {
  if (character === "$" || character === "%") return character + character;
  const simple = simpleEscapes[character];
  if (simple !== undefined) return simple;
  const code = character.codePointAt(0)!;
  if (code >= 0xd800 && code <= 0xdfff) return "\ufffd";
  return code > 0xffff
    ? `\\U${code.toString(16).padStart(8, "0")}`
    : `\\u${code.toString(16).padStart(4, "0")}`;
}
