/**
 * @module Finds the position at which parsing can resume after an error, so that one run reports all errors in a file.
 */
import { closingKinds } from "../scan/brackets.ts";
import { TokenKind } from "../scan/tokens.ts";
import type { Expression } from "../syntax-tree.ts";
import {
  describeLine,
  type ExpressionParser,
  fail,
  failHere,
  type Parser,
  peek,
  placeholder,
} from "./parser.ts";

/**
 * Recovers from an error in an item of a bracketed list by skipping to the next separator or the end of the list.
 *
 * If the item contains an unmatched bracket, its end cannot be determined, and the parser remains failed.
 *
 * @param first the index of the item's first token
 * @param end the index of the token that closes the list, or -1 if the list is unclosed
 * @param newlines whether a newline also separates items
 */
export function recoverInList(p: Parser, first: number, end: number, newlines: boolean): void {
  if (end === -1 || p.at > end || p.stopped) return;
  const { kinds } = p.tokens;
  let at = first;
  for (; at < end; at++) {
    const kind = kinds[at]!;
    if (closingKinds[kind] !== 0) {
      if (p.matchingBrackets[at] === -1) return;
      at = p.matchingBrackets[at]!;
    } else if (at >= p.at) {
      if (kind === TokenKind.Comma) break;
      if (newlines && (kind === TokenKind.Newline || kind === TokenKind.LineComment)) break;
    }
  }
  p.at = Math.min(at, end);
  p.failed = false;
}

/**
 * Recovers from a syntax error by skipping the rest of the current attribute or block.
 * If it contains an unclosed bracket, parsing resumes at the next line that looks like an attribute or block and has
 * the same or less indentation.
 * @param first the index of the first token of the attribute or block
 * @param end the index of the enclosing block's closing brace, or of the file's last token if there is no such brace
 * @returns whether the end of the attribute or block was found reliably
 */
export function recoverInBody(p: Parser, first: number, end: number): boolean {
  p.failed = false;
  if (p.stopped) return false;
  const { kinds } = p.tokens;
  for (let at = first; at < end; at++) {
    const kind = kinds[at]!;
    if (closingKinds[kind] !== 0) {
      if (p.matchingBrackets[at] === -1) {
        recoverByIndentation(p, first, end);
        return false;
      }
      at = p.matchingBrackets[at]!;
    } else if (at >= p.at && isLineEnd(kind)) {
      p.at = at;
      return true;
    }
  }
  p.at = Math.max(p.at, end);
  return true;
}

/**
 * Recovers from an unclosed bracket by using indentation to find the next attribute or block. The search starts at the
 * line of the error, because earlier lines have already been parsed.
 */
function recoverByIndentation(p: Parser, first: number, end: number): void {
  const { kinds } = p.tokens;
  const indentationAt = (token: number): number => indentation(p, p.tokens.starts[token]!);
  const limit = indentationAt(first);
  let from = Math.min(p.at, end);
  while (from > first + 1 && !isLineEnd(kinds[from - 1]!)) from--;
  for (let at = from; at < end; at++) {
    if (!isLineEnd(kinds[at - 1]!)) continue;
    const closes = kinds[at] === TokenKind.CloseBrace && indentationAt(at) < limit;
    if (closes || (looksLikeItem(p, at) && indentationAt(at) <= limit)) {
      p.at = at;
      return;
    }
  }
  p.at = Math.max(p.at, end);
}

const isLineEnd = (kind: number): boolean => kind === TokenKind.Newline || kind === TokenKind.LineComment;

/** Checks whether the tokens at `start` have the form `name =` or form a block header. */
function looksLikeItem(p: Parser, start: number): boolean {
  const { kinds } = p.tokens;
  if (kinds[start] !== TokenKind.Identifier) return false;
  if (kinds[start + 1] === TokenKind.Assign) return true;
  for (let at = start + 1; ; at++) {
    if (kinds[at] === TokenKind.OpenBrace) return true;
    if (kinds[at] === TokenKind.OpenQuote && p.matchingBrackets[at] !== -1) at = p.matchingBrackets[at]!;
    else if (kinds[at] !== TokenKind.Identifier) return false;
  }
}

/** Returns the number of leading spaces and tabs on the line that contains a source offset. */
export function indentation(p: Parser, offset: number): number {
  const lineStart = p.text.lastIndexOf("\n", offset - 1) + 1;
  let at = lineStart;
  while (p.text[at] === " " || p.text[at] === "\t") at++;
  return at - lineStart;
}

const bracketNames: Readonly<Record<number, readonly [name: string, closer: string]>> = {
  [TokenKind.OpenBrace]: ["brace", "}"],
  [TokenKind.OpenBracket]: ["bracket", "]"],
  [TokenKind.OpenParenthesis]: ["parenthesis", ")"],
};

/**
 * Reports an unexpected token inside brackets. If the opening bracket is never closed, that error is reported instead.
 */
export function failInBrackets(
  p: Parser,
  opener: number,
  code: string,
  summary: string,
  detail: string,
): void {
  peek(p);
  if (p.matchingBrackets[opener] === -1) failUnclosed(p, opener);
  else failHere(p, code, summary, detail);
}

/**
 * Parses an expression inside brackets. If the file ends here, it reports "unclosed bracket", which is more helpful
 * than "missing expression".
 */
export function parseInBrackets(p: Parser, opener: number, parseExpression: ExpressionParser): Expression {
  if (peek(p) !== TokenKind.EndOfFile) return parseExpression(p);
  failUnclosed(p, opener);
  return placeholder(p);
}

/** Reports a syntax error that points to an unclosed opening bracket. */
export function failUnclosed(p: Parser, opener: number): void {
  const [name, closer] = bracketNames[p.tokens.kinds[opener]!]!;
  const start = p.tokens.starts[opener]!;
  fail(
    p,
    "unclosed-bracket",
    `Unclosed ${name}`,
    `The "${p.text[start]}" on ${describeLine(p, start)} is never closed. Add the matching "${closer}".`,
    start,
    start + 1,
  );
}
