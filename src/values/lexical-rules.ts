/** @module Shared helpers for HCL identifiers, string quoting and escaping, and number literals. */

/** The pattern for the first character of an identifier. Source: HCL Native Syntax Specification, "Identifiers". */
export const identifierStart = String.raw`[\p{ID_Start}_]`;
export const identifierPart = String.raw`[\p{ID_Continue}-]`;

/** The pattern for an HCL identifier. It must be used in a regular expression with the `u` flag. */
export const identifierPattern = `${identifierStart}${identifierPart}*`;

const identifier = new RegExp(`^${identifierPattern}$`, "u");

export const isIdentifier = (text: string): boolean => identifier.test(text);

const goEscapes: Readonly<Record<string, string>> = {
  '"': '\\"',
  "\\": "\\\\",
  "\x07": "\\a",
  "\b": "\\b",
  "\f": "\\f",
  "\n": "\\n",
  "\r": "\\r",
  "\t": "\\t",
  "\v": "\\v",
};

/** Quotes and escapes a string like Go's `%q`. */
export function goQuote(text: string): string {
  const body = text.replace(/["\\]|(?! )[\p{C}\p{Z}]/gu, (found) => {
    const code = found.codePointAt(0)!;
    if (goEscapes[found] !== undefined) return goEscapes[found];
    const hex = code.toString(16);
    if (code < 0x80) return `\\x${hex.padStart(2, "0")}`;
    return code > 0xffff ? `\\U${hex.padStart(8, "0")}` : `\\u${hex.padStart(4, "0")}`;
  });
  return `"${body}"`;
}

/** Replaces each lone surrogate with U+FFFD, as Go's JSON decoder does. */
export const replaceLoneSurrogates = (text: string): string => text.replace(/\p{Surrogate}/gu, "\ufffd");

/**
 * Tests whether a decimal literal has leading zeros (`0400`) or trailing zeros after the point (`1.10`). Such a literal is
 * usually a file mode, a version or an identifier, and its zeros matter.
 */
export const hasRedundantZeros = (literal: string): boolean => /^(?:0\d+|\d+\.\d*0)$/.test(literal);

/** Percent-encodes all but the unreserved characters of RFC 3986. It throws for lone surrogates. */
export const percentEncode = (text: string): string =>
  encodeURIComponent(text).replace(/[!'()*]/g, (one) => `%${one.charCodeAt(0).toString(16).toUpperCase()}`);

/** Escapes one UTF-16 code unit as in JSON. */
export const toUnicodeEscape = (unit: string): string =>
  `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;
