/**
 * @module Provides specific errors for tokens that are never valid in HCL. Most of them are syntax from other
 * languages.
 */
import { identifierPattern } from "../../../values/lexical-rules.ts";
import { TokenKind, type Tokens } from "./tokens.ts";

/** The diagnostic for an invalid token. */
export interface InvalidTokenError {
  readonly code: string;
  readonly summary: string;
  readonly detail: string;
  /** The source offset at which the error starts, if it differs from the start of the token. */
  readonly start?: number;
  readonly end?: number;
}

const typographicQuoteError: InvalidTokenError = {
  code: "typographic-quotes",
  summary: "Invalid typographic quotes",
  detail: 'Strings must be enclosed in straight double quotes: "text".',
};

const characterErrors: Readonly<Record<string, InvalidTokenError>> = {
  "'": {
    code: "single-quotes",
    summary: "Invalid single quotes",
    detail: 'Strings must be enclosed in double quotes: "text".',
  },
  "`": {
    code: "backquoted-string",
    summary: "Invalid backquotes",
    detail:
      'Strings must be enclosed in double quotes. For a multi-line string, use a heredoc that starts with "<<EOT" and ends with "EOT" on its own line.',
  },
  "“": typographicQuoteError,
  "”": typographicQuoteError,
  "„": typographicQuoteError,
  "‘": typographicQuoteError,
  "’": typographicQuoteError,
  $: {
    code: "template-sequence-outside-string",
    summary: "Template sequence outside a string",
    detail:
      'The "${ … }" syntax is valid only inside a string. Elsewhere, write the expression without "${" and "}".',
  },
  ";": {
    code: "unexpected-semicolon",
    summary: "Unexpected semicolon",
    detail: "Arguments and blocks are separated by newlines, not semicolons. Start each one on a new line.",
  },
  "&": {
    code: "unknown-operator",
    summary: "Unsupported operator",
    detail: 'Bitwise operators are not supported. For a logical "and", use "&&".',
  },
  "|": {
    code: "unknown-operator",
    summary: "Unsupported operator",
    detail: 'Bitwise operators are not supported. For a logical "or", use "||".',
  },
  "^": {
    code: "unknown-operator",
    summary: "Unsupported operator",
    detail: "Bitwise operators are not supported. For exponentiation, use pow(base, exponent).",
  },
  "~": {
    code: "unknown-operator",
    summary: "Unsupported operator",
    detail:
      'Bitwise operators are not supported. For a logical "not", use "!". The whitespace strip marker is valid only next to the braces of a template sequence: ${~ … ~}.',
  },
  "\r": {
    code: "bare-carriage-return",
    summary: "Carriage return without line feed",
    detail: "Lines must end with LF or CRLF. Save the file with one of these line endings.",
  },
  "\ufffd": {
    code: "invalid-utf8",
    summary: "Invalid character encoding",
    detail: "The file contains bytes that are not valid UTF-8. Save it with UTF-8 encoding.",
  },
  "\u00a0": {
    code: "no-break-space",
    summary: "Invalid no-break space",
    detail: "This character looks like a space but is a no-break space. Replace it with a regular space.",
  },
  "\ufeff": {
    code: "unexpected-byte-order-mark",
    summary: "Unexpected byte order mark",
    detail: "An invisible byte order mark is allowed only at the beginning of the file. Delete it.",
  },
};
const heredocIntroducer = new RegExp(`<<-?${identifierPattern}`, "uy");

/**
 * Returns a tailored error if the token at index `at` is never valid in HCL, such as a single quote or a semicolon.
 * Otherwise, returns undefined.
 */
export function explainInvalidToken(
  { kinds, starts, ends }: Tokens,
  at: number,
  text: string,
): InvalidTokenError | undefined {
  const start = starts[at]!;
  switch (kinds[at]) {
    case TokenKind.Invalid: {
      const character = text.slice(start, ends[at]);
      return (
        characterErrors[character] ?? {
          code: "invalid-character",
          summary: "Invalid character",
          detail: `The character ${describeCharacter(character)} is not allowed here. Remove it, or put it in quotes if it is part of a string.`,
        }
      );
    }
    case TokenKind.UnclosedComment:
      return {
        code: "unclosed-comment",
        summary: "Unclosed comment",
        detail: 'The comment that starts here is never closed. Add "*/" at the end of the comment.',
        end: start + 2,
      };
    case TokenKind.Less:
      return explainHeredoc(text, start);
    case TokenKind.Star:
      if (text[start - 1] !== "*") break;
      return {
        code: "unknown-operator",
        summary: "Unsupported operator",
        detail: "For exponentiation, use pow(base, exponent).",
        start: start - 1,
      };
  }
  return undefined;
}

function explainHeredoc(text: string, start: number): InvalidTokenError | undefined {
  for (const from of [start, start - 1]) {
    heredocIntroducer.lastIndex = Math.max(from, 0);
    const introducer = heredocIntroducer.exec(text)?.[0];
    if (introducer === undefined) continue;
    return {
      code: "text-after-heredoc-marker",
      summary: "Unexpected text after heredoc marker",
      detail: `The line must end immediately after "${introducer}", without trailing spaces or a comment. The content of the heredoc starts on the next line.`,
      start: from,
      end: from + introducer.length,
    };
  }
  return undefined;
}

function describeCharacter(character: string): string {
  const code = character.codePointAt(0)!;
  const name = `U+${code.toString(16).toUpperCase().padStart(4, "0")}`;
  return /[\p{L}\p{N}\p{P}\p{S}]/u.test(character) ? `"${character}" (${name})` : name;
}
