/**
 * @module Defines the state of the HCL scanner: its position in the source, and a stack that tracks how strings and
 * `${…}` expressions are nested.
 */
import { TokenBuffer, type TokenKind } from "./tokens.ts";

/**
 * The kind of input to scan: `configuration` for a configuration file or standalone expression, or `template` for a
 * template file.
 */
export type ScanMode = "configuration" | "template";

/**
 * The scanner's state while it reads code rather than string content, either at the top level of a file or inside
 * `${…}` or `%{…}`.
 */
export interface CodeNestingLevel {
  readonly kind: "code";
  readonly sequence: boolean;
  /** The number of open braces at this level. */
  braces: number;
}

export interface HeredocNestingLevel {
  readonly kind: "heredoc";
  readonly marker: string;
  /** Whether the scanner is at the start of a line, where the end marker can occur. */
  lineStart: boolean;
}

/**
 * An entry on the scanner's stack. It records whether the scanner is inside code, a heredoc, a quoted string or a
 * template file.
 */
export type ScannerNestingLevel =
  CodeNestingLevel | HeredocNestingLevel | { readonly kind: "quoted" } | { readonly kind: "template" };

export interface Scanner {
  readonly text: string;
  readonly buffer: TokenBuffer;
  readonly levels: ScannerNestingLevel[];
  /**
   * The context that is currently being scanned, such as code or a quoted string. It is the top of the `levels` stack.
   */
  level: ScannerNestingLevel;
  at: number;
}

export function createScanner(text: string, mode: ScanMode): Scanner {
  const level: ScannerNestingLevel =
    mode === "template" ? { kind: "template" } : { kind: "code", sequence: false, braces: 0 };
  return { text, buffer: new TokenBuffer(text.length), levels: [level], level, at: 0 };
}

export function push(s: Scanner, level: ScannerNestingLevel): void {
  s.levels.push(level);
  s.level = level;
}

export function pop(s: Scanner): void {
  s.levels.pop();
  s.level = s.levels[s.levels.length - 1]!;
}

/** Adds a token that starts at the current position, and advances past it. */
export function emit(s: Scanner, kind: TokenKind, length: number): void {
  s.buffer.add(kind, s.at, s.at + length);
  s.at += length;
}

/** The character codes that the scanner tests for, by name. */
export const charCodes = {
  tab: 9,
  lineFeed: 10,
  carriageReturn: 13,
  space: 32,
  quote: 34,
  hash: 35,
  dollar: 36,
  percent: 37,
  star: 42,
  plus: 43,
  minus: 45,
  dot: 46,
  slash: 47,
  less: 60,
  equal: 61,
  greater: 62,
  backslash: 92,
  openBrace: 123,
  closeBrace: 125,
  tilde: 126,
  byteOrderMark: 0xfeff,
} as const;
