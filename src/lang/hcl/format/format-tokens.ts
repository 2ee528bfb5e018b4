/** @module Defines the formatter's representation of tokens, which records the number of spaces before each token. */
import { scan } from "../scan/scan.ts";
import { TokenKind } from "../scan/tokens.ts";

export interface FormatToken {
  readonly kind: TokenKind;
  readonly text: string;
  /**
   * The offset of the token in the source text. A token that the formatter inserts reuses the offset of a neighbouring
   * token.
   */
  readonly start: number;
  /** The number of spaces before the token. The formatter adjusts it to indent and align the code. */
  spaces: number;
}

const byteOrderMark = 0xfeff;

/**
 * Scans a configuration into tokens with their existing spacing, counting a tab as one space. The last token is
 * `EndOfFile`.
 */
export function scanFormatTokens(text: string): FormatToken[] {
  const { kinds, starts, ends, count } = scan(text, "configuration");
  const tokens: FormatToken[] = [];
  let end = text.charCodeAt(0) === byteOrderMark ? 1 : 0;
  for (let at = 0; at < count; at++) {
    const start = starts[at]!;
    tokens.push({
      kind: kinds[at] as TokenKind,
      text: text.slice(start, ends[at]),
      start,
      spaces: start - end,
    });
    end = ends[at]!;
  }
  return tokens;
}

/**
 * Checks whether a token ends a line. Line breaks inside a heredoc do not count, because the formatter treats the whole
 * heredoc as part of one line.
 */
export const endsLine = ({ kind }: FormatToken): boolean =>
  kind === TokenKind.Newline || kind === TokenKind.LineComment;

/**
 * Returns 1 for an opening bracket, `${` or `%{`, -1 for the corresponding closing token, and 0 for any other token.
 */
export function bracketChange({ kind }: FormatToken): -1 | 0 | 1 {
  switch (kind) {
    case TokenKind.OpenBrace:
    case TokenKind.OpenBracket:
    case TokenKind.OpenParenthesis:
    case TokenKind.OpenInterpolation:
    case TokenKind.OpenDirective:
      return 1;
    case TokenKind.CloseBrace:
    case TokenKind.CloseBracket:
    case TokenKind.CloseParenthesis:
    case TokenKind.CloseSequence:
      return -1;
    default:
      return 0;
  }
}

/** Joins tokens and their leading spaces into source text. */
export function joinTokens(tokens: readonly FormatToken[]): string {
  const parts: string[] = [];
  for (const { spaces, text } of tokens) {
    if (spaces > 0) parts.push(" ".repeat(spaces));
    parts.push(text);
  }
  return parts.join("");
}
