/**
 * @module Decodes the escape sequences in the literal text of templates.
 *
 * Source: HCL Native Syntax Specification, "Template Literals".
 */

import { TokenKind } from "../scan/tokens.ts";
import { type Parser, reportSyntaxError, tokenStart, tokenText } from "./parser.ts";

/** Checks whether source text may contain escape sequences. */
export const hasEscapes = (text: string): boolean => /\\|\$\$\{|%%\{/.test(text);

const escapeSequence = /\\(?:u([0-9a-fA-F]{0,4})|U([0-9a-fA-F]{0,8})|([\s\S]?))|([$%])\4\{/gu;

const simpleEscapes: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", '"': '"', "\\": "\\" };

/** Decodes the `QuotedText` or `PlainText` token at the current position, and reports any invalid escape sequences. */
export function decodeToken(p: Parser, kind: TokenKind): string {
  const text = tokenText(p);
  if (!hasEscapes(text)) return text;
  if (kind === TokenKind.PlainText)
    return text.replace(/([$%])\1(\{)?/g, (pair, sign, brace) => (brace ? `${sign}{` : pair));
  const start = tokenStart(p);
  return text.replace(escapeSequence, (whole, short, long, symbol, marker, offset: number) => {
    if (marker !== undefined) return `${marker}{`;
    const simple = symbol === undefined ? undefined : simpleEscapes[symbol];
    if (simple !== undefined) return simple;
    const problem =
      symbol === undefined ? undefined : `A backslash followed by "${symbol}" is not a valid escape sequence`;
    return decodeUnicode(p, short ?? long, long !== undefined, problem, start + offset, whole.length);
  });
}

function decodeUnicode(
  p: Parser,
  digits: string | undefined,
  long: boolean,
  problem: string | undefined,
  start: number,
  length: number,
): string {
  const reportInvalid = (detail: string): string => {
    reportSyntaxError(p, "invalid-escape-sequence", "Invalid escape sequence", detail, start, start + length);
    return "";
  };
  if (problem !== undefined || digits === undefined) {
    return reportInvalid(
      `${problem}. The valid sequences are \\n, \\r, \\t, \\", \\\\, \\uNNNN and \\UNNNNNNNN. For a literal backslash, use \\\\.`,
    );
  }
  const expectedDigits = long ? 8 : 4;
  if (digits.length !== expectedDigits) {
    return reportInvalid(
      `\\${long ? "U" : "u"} must be followed by ${expectedDigits} hexadecimal digits. Pad the number with leading zeros.`,
    );
  }
  const code = Number.parseInt(digits, 16);
  if (code > 0x10ffff || (code >= 0xd800 && code <= 0xdfff)) {
    return reportInvalid(
      `U+${digits} is not a valid Unicode character. For a character above U+FFFF, use \\U and eight digits instead of a surrogate pair.`,
    );
  }
  return String.fromCodePoint(code);
}

/**
 * Matches the characters that NFC normalisation could affect. Strings with only code points below U+0300 are already
 * normalised.
 */
const mayBeDecomposed = /[\u0300-\u{10ffff}]/u;

/** Normalises a string to Unicode NFC, the form in which HCL stores all string values. */
export const normalizeText = (text: string): string =>
  mayBeDecomposed.test(text) ? text.normalize("NFC") : text;
