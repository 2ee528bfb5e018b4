/** @module Parses block labels, which are identifiers or quoted strings without template sequences. */

import { Kind } from "../scan/tokens.ts";
import type { Label } from "../tree.ts";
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
export function parseLabels(p: Parser): Label[] {
  const labels: Label[] = [];
  for (let kind = peek(p); kind === Kind.Identifier || kind === Kind.OpenQuote; kind = peek(p)) {
    labels.push(kind === Kind.Identifier ? parseBareLabel(p) : parseQuotedLabel(p));
    if (p.failed) break;
  }
  return labels;
}

function parseBareLabel(p: Parser): Label {
  const start = tokenStart(p);
  const value = tokenText(p);
  advance(p);
  return { value, quoted: false, file: p.file, start, end: p.lastEnd };
}

function parseQuotedLabel(p: Parser): Label {
  const opener = p.at;
  const start = tokenStart(p);
  advance(p);
  let value = "";
  while (!accept(p, Kind.CloseQuote)) {
    const kind = peek(p);
    if (kind !== Kind.QuotedText) {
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

function failLabel(p: Parser, kind: Kind, start: number): void {
  if (kind === Kind.OpenInterpolation || kind === Kind.OpenDirective) {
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
