/**
 * @module Defines the parser state and the helpers for consuming tokens and reporting errors.
 *
 * A parsing function that finds an error calls {@link fail} once and returns a partial node. While
 * {@link Parser.failed} is set, its callers return without reporting further errors, until one of them recovers and
 * clears the flag.
 */
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import type { SourceFile, SourceRange } from "../../../diagnostics/source.ts";
import { matchBrackets } from "../scan/brackets.ts";
import { explainInvalidToken } from "../scan/invalid-tokens.ts";
import { scan } from "../scan/scan.ts";
import type { ScanMode } from "../scan/scanner.ts";
import { TokenKind, type Tokens } from "../scan/tokens.ts";
import type { Expression, KeywordLiteral } from "../syntax-tree.ts";

/**
 * The maximum nesting depth of blocks and expressions. Each operator in `a + b + c` counts as a level. The limit is
 * half the depth at which Node's default call stack would overflow.
 */
const maximumDepth = 500;

/** The mutable state that all parsing functions share. */
export interface Parser {
  readonly file: SourceFile;
  readonly text: string;
  readonly tokens: Tokens;
  /** The index of the matching bracket for each token, or -1. See `brackets.ts`. */
  readonly matchingBrackets: Int32Array;
  readonly diagnostics: Diagnostic[];
  /** The index of the next token, which may be a comment or a newline that {@link peek} will skip. */
  at: number;
  /** The source offset at which the last consumed token ends. */
  lastEnd: number;
  /**
   * Whether the parser currently treats newlines as separators. It does so in blocks and object literals, but not
   * inside parentheses or square brackets.
   */
  newlines: boolean;
  /** Whether the parser has hit an error from which it has not yet recovered. See {@link fail}. */
  failed: boolean;
  /** Whether the parser has given up on the rest of the file and reports no further errors. */
  stopped: boolean;
  /** The nesting depth at the current position. */
  depth: number;
  /** The source ranges that were skipped because of syntax errors, in source order. */
  readonly gaps: SourceRange[];
  /**
   * The height of the syntax tree of the last parsed expression. The parser limits it so that recursing over the tree
   * cannot overflow the stack.
   */
  height: number;
}

/**
 * A function that parses one expression. It is passed as a callback to the code that parses lists, objects and
 * templates, which contain nested expressions.
 */
export type ExpressionParser = (p: Parser) => Expression;

export function createParser(file: SourceFile, mode: ScanMode): Parser {
  const tokens = scan(file.text, mode);
  return {
    file,
    text: file.text,
    tokens,
    matchingBrackets: matchBrackets(tokens),
    diagnostics: [],
    at: 0,
    lastEnd: 0,
    newlines: true,
    failed: false,
    stopped: false,
    gaps: [],
    depth: 0,
    height: 0,
  };
}

/** Returns the kind of the next token, after skipping comments and insignificant newlines. */
export function peek(p: Parser): TokenKind {
  const { kinds } = p.tokens;
  for (;;) {
    const kind = kinds[p.at] as TokenKind;
    if (kind === TokenKind.LineComment) {
      if (p.newlines) return TokenKind.Newline;
    } else if (kind === TokenKind.Newline) {
      if (p.newlines) return kind;
    } else if (kind !== TokenKind.Comment) {
      return kind;
    }
    p.at++;
  }
}

/** Consumes the token that {@link peek} returned. The position never moves past the end of the file. */
export function advance(p: Parser): void {
  p.lastEnd = p.tokens.ends[p.at]!;
  if (p.at < p.tokens.count - 1) p.at++;
}

/** Consumes the next token if it has the given kind, and returns whether it did. */
export function accept(p: Parser, kind: TokenKind): boolean {
  if (peek(p) !== kind) return false;
  advance(p);
  return true;
}

/** Returns the source offset of the token that {@link peek} returned. */
export const tokenStart = (p: Parser): number => p.tokens.starts[p.at]!;

export const tokenText = (p: Parser): string => p.text.slice(p.tokens.starts[p.at], p.tokens.ends[p.at]);

export const isKeyword = (p: Parser, keyword: string): boolean =>
  peek(p) === TokenKind.Identifier && tokenText(p) === keyword;

/**
 * Reports an error and marks the parser as failed until a caller recovers. Does nothing if the parser has already
 * failed.
 */
export function fail(
  p: Parser,
  code: string,
  summary: string,
  detail: string,
  start: number,
  end: number,
): void {
  if (p.failed) return;
  p.failed = true;
  reportSyntaxError(p, code, summary, detail, start, end);
}

/** Reports an error without marking the parser as failed, so parsing continues normally. */
export function reportSyntaxError(
  p: Parser,
  code: string,
  summary: string,
  detail: string,
  start: number,
  end: number,
): void {
  if (p.stopped) return;
  p.diagnostics.push(errorDiagnostic(code, summary, detail, { range: { file: p.file, start, end } }));
}

/**
 * Reports a syntax error at the next token, or at the end of the line if no token is left on it. If the token is never
 * valid in HCL, such as a single quote, a more specific message replaces the given one.
 */
export function failHere(p: Parser, code: string, summary: string, detail: string): void {
  if (p.failed) return;
  const kind = peek(p);
  const atLineEnd = kind === TokenKind.Newline || kind === TokenKind.EndOfFile;
  const start = atLineEnd ? Math.max(0, p.lastEnd - 1) : tokenStart(p);
  const end = atLineEnd ? p.lastEnd : p.tokens.ends[p.at]!;
  const known = explainInvalidToken(p.tokens, p.at, p.text);
  if (known === undefined) fail(p, code, summary, detail, start, end);
  else fail(p, known.code, known.summary, known.detail, known.start ?? start, known.end ?? end);
}

/**
 * Increments the nesting depth. Reports an error and returns false if the limit is exceeded. The caller must decrement
 * `p.depth` in either case.
 */
export function enterNesting(p: Parser): boolean {
  if (++p.depth <= maximumDepth) return true;
  failTooDeep(p, tokenStart(p), tokenStart(p) + 1);
  return false;
}

/** Checks that `levels` nested template directives stay within the depth limit, and reports an error otherwise. */
export function checkDepth(p: Parser, levels: number, start: number, end: number): boolean {
  if (p.depth + levels <= maximumDepth) return true;
  failTooDeep(p, start, end);
  return false;
}

/**
 * Records the height of a new syntax tree node, which is one more than that of its tallest child. Reports an error if
 * the tree is so deep that recursion could overflow the stack.
 */
export function recordHeight(p: Parser, childHeight: number, start: number): void {
  p.height = childHeight + 1;
  if (p.height > maximumDepth) failTooDeep(p, start, p.lastEnd);
}

/** Reports that the code is nested too deeply, and skips the rest of the file to avoid misleading follow-up errors. */
function failTooDeep(p: Parser, start: number, end: number): void {
  if (p.failed) return;
  fail(
    p,
    "nesting-too-deep",
    "Nesting too deep",
    `Blocks and expressions can be nested at most ${maximumDepth} levels deep, and each chained operator counts as one level. Move parts of the expression into local values.`,
    start,
    end,
  );
  p.stopped = true;
  p.at = p.tokens.count - 1;
}

/**
 * Creates a null literal that stands in for a missing or invalid expression. It occurs only in trees with syntax
 * errors.
 */
export function placeholder(p: Parser): KeywordLiteral {
  const start = Math.min(tokenStart(p), p.text.length);
  return { kind: "keyword", value: null, file: p.file, start, end: start };
}

/** Formats the line number of a source offset for an error message, as in "line 3". */
export const describeLine = (p: Parser, offset: number): string => `line ${p.file.lineOf(offset)}`;
