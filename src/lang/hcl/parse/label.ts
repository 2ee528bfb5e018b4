/** @module Parses block labels. A label is an identifier or a quoted string that does not contain `${…}` or `%{…}`. */

import { TokenKind } from "../scan/tokens.ts";
import type { BlockLabel } from "../syntax-tree.ts";
import { decodeToken } from "./literal.ts";
import {
  accept,
  advance,
  describeLine,
  fail,
  failHere,
  type Parser,
  peek,
  tokenStart,
  tokenText,
} from "./parser.ts";

/** Parses all consecutive labels at the current position. */
export function parseLabels(p: Parser): BlockLabel[] {
  const labels: BlockLabel[] = [];
  for (let kind = peek(p); kind === TokenKind.Identifier || kind === TokenKind.OpenQuote; kind = peek(p)) {
    labels.push(kind === TokenKind.Identifier ? parseBareLabel(p) : parseQuotedLabel(p));
    if (p.failed) break;
  }
  return labels;
}

function parseBareLabel(p: Parser): BlockLabel {
  const start = tokenStart(p);
  const value = tokenText(p);
  advance(p);
  return { value, quoted: false, file: p.file, start, end: p.lastEnd };
}

function parseQuotedLabel(p: Parser): BlockLabel {
  const opener = p.at;
  const start = tokenStart(p);
  advance(p);
  let value = "";
  while (!accept(p, TokenKind.CloseQuote)) {
    const kind = peek(p);
    if (kind !== TokenKind.QuotedText) {
      failLabel(p, kind, start);
      const closer = p.matchingBrackets[opener]!;
      if (closer === -1) break;
      p.failed = false;
      p.at = closer;
      continue;
    }
    value += decodeToken(p, kind);
    advance(p);
  }
  return { value, quoted: true, file: p.file, start, end: p.lastEnd };
}

function failLabel(p: Parser, kind: TokenKind, start: number): void {
  if (kind === TokenKind.OpenInterpolation || kind === TokenKind.OpenDirective) {
    const sign = tokenText(p).slice(0, 2);
    failHere(
      p,
      "template-in-label",
      "Invalid template sequence in a label",
      `A label must be a literal string, so it cannot contain a "${sign}" sequence. To include these characters literally, use "${sign[0]}${sign}".`,
    );
  } else {
    fail(
      p,
      "unclosed-string",
      "Unterminated string",
      `The label that starts on ${describeLine(p, start)} has no closing quote ("). Add one at the end of the label.`,
      start,
      start + 1,
    );
  }
}
