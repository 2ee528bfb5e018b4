/** @module Defines the token kinds and the compact token list that the parser and formatter use. */

/** The kinds of tokens. `EndOfFile` must be 0, and the binary operators from `Or` to `Percent` must be consecutive. */
export const TokenKind = {
  EndOfFile: 0,
  /** A line ending, either `\n` or `\r\n`. */
  Newline: 1,
  /** A `#` or `//` comment, including its line ending. */
  LineComment: 2,
  /** A block comment, or a `#` or `//` comment on the last line of a file that has no final newline. */
  Comment: 3,
  Identifier: 4,
  Number: 5,
  OpenQuote: 6,
  CloseQuote: 7,
  /** The opening line of a heredoc, including its line ending, such as `<<-EOT\n`. */
  OpenHeredoc: 8,
  /** The end marker of a heredoc, including surrounding whitespace but not the line ending. */
  CloseHeredoc: 9,
  /** Text in a quoted string, with escapes not yet decoded. A literal `$` or `%` is a separate token, as is `$${`. */
  QuotedText: 10,
  /** At most one line of text in a heredoc or template file, including its line ending. Backslashes are literal. */
  PlainText: 11,
  /** The start of an interpolation: `${` or `${~`. */
  OpenInterpolation: 12,
  /** The start of a directive: `%{` or `%{~`. */
  OpenDirective: 13,
  /** The end of an interpolation or directive: `}` or `~}`. */
  CloseSequence: 14,
  OpenBrace: 15,
  CloseBrace: 16,
  OpenBracket: 17,
  CloseBracket: 18,
  OpenParenthesis: 19,
  CloseParenthesis: 20,
  Dot: 21,
  Comma: 22,
  Ellipsis: 23,
  Colon: 24,
  DoubleColon: 25,
  Question: 26,
  Assign: 27,
  FatArrow: 28,
  Or: 29,
  And: 30,
  Equal: 31,
  NotEqual: 32,
  Less: 33,
  LessOrEqual: 34,
  Greater: 35,
  GreaterOrEqual: 36,
  Plus: 37,
  Minus: 38,
  Star: 39,
  Slash: 40,
  Percent: 41,
  Not: 42,
  /** A character that is not allowed at its position. */
  Invalid: 43,
  /**
   * A line break inside a quoted string, which is a syntax error. The token has zero length if the scanner guesses that
   * the closing quote was forgotten.
   */
  BrokenLine: 44,
  /** An unterminated block comment, which extends to the end of the file. */
  UnclosedComment: 45,
} as const;

export type TokenKind = (typeof TokenKind)[keyof typeof TokenKind];

/**
 * The tokens of a source text, stored in parallel arrays.
 *
 * Token `i` has the kind `kinds[i]` and spans `starts[i]` to `ends[i]`, in UTF-16 code units. Only spaces and tabs
 * occur between tokens. The last token is `EndOfFile`.
 */
export interface Tokens {
  readonly kinds: Uint8Array;
  readonly starts: Uint32Array;
  readonly ends: Uint32Array;
  readonly count: number;
}

/** Collects tokens in parallel arrays that grow as needed. */
export class TokenBuffer {
  #kinds: Uint8Array;
  #starts: Uint32Array;
  #ends: Uint32Array;
  #count = 0;

  constructor(textLength: number) {
    const capacity = (textLength >> 2) + 16;
    this.#kinds = new Uint8Array(capacity);
    this.#starts = new Uint32Array(capacity);
    this.#ends = new Uint32Array(capacity);
  }

  add(kind: TokenKind, start: number, end: number): void {
    const at = this.#count++;
    if (at === this.#kinds.length) this.#grow();
    this.#kinds[at] = kind;
    this.#starts[at] = start;
    this.#ends[at] = end;
  }

  /** Returns the collected tokens. The arrays are not copied, so no tokens may be added afterwards. */
  tokens(): Tokens {
    return { kinds: this.#kinds, starts: this.#starts, ends: this.#ends, count: this.#count };
  }

  #grow(): void {
    const capacity = this.#kinds.length * 2;
    const kinds = new Uint8Array(capacity);
    const starts = new Uint32Array(capacity);
    const ends = new Uint32Array(capacity);
    kinds.set(this.#kinds);
    starts.set(this.#starts);
    ends.set(this.#ends);
    this.#kinds = kinds;
    this.#starts = starts;
    this.#ends = ends;
  }
}
