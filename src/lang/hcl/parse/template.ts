/**
 * @module Parses quoted templates, heredocs and template files, which are text with `${…}` and `%{…}` sequences.
 *
 * As in HCL, parsing has two passes. The first produces a flat list of pieces and applies `~` markers and heredoc
 * indentation. The second nests the directives into a tree. Source: HCL Native Syntax Specification, "Templates".
 */
import { identifierPattern } from "../../../values/lexical-rules.ts";
import { leadingWhiteSpace, trimEnd } from "../scan/characters.ts";
import { TokenKind } from "../scan/tokens.ts";
import type { TemplateExpression, TemplatePart } from "../syntax-tree.ts";
import { decodeToken, hasEscapes, normalizeText } from "./literal.ts";
import {
  advance,
  type ExpressionParser,
  fail,
  failHere,
  type Parser,
  peek,
  recordHeight,
  reportSyntaxError,
  tokenStart,
  tokenText,
} from "./parser.ts";
import { removeCommonIndentation } from "./template-indentation.ts";
import { parseSequence } from "./template-sequence.ts";
import { buildTemplate, type UnassembledTemplatePart } from "./template-tree.ts";

/** Parses the quoted template or heredoc at the current position. */
export function parseTemplate(p: Parser, parseExpression: ExpressionParser): TemplateExpression {
  const opener = p.at;
  const start = tokenStart(p);
  const introducer = tokenText(p);
  const quoted = peek(p) === TokenKind.OpenQuote;
  advance(p);
  const indented = introducer.startsWith("<<-");
  const closer = quoted ? TokenKind.CloseQuote : TokenKind.CloseHeredoc;
  // The copy has no spare capacity, which would be the largest part of a short string.
  const parts = parseParts(p, closer, opener, indented, parseExpression).slice();
  if (peek(p) === closer) advance(p);
  recordHeight(p, p.height, start);
  const { file, lastEnd: end } = p;
  if (quoted) return { kind: "template", form: "quoted", parts, file, start, end };
  const marker = readMarker(p, introducer, start);
  return { kind: "template", form: "heredoc", heredoc: { marker, indented }, parts, file, start, end };
}

const introducerPattern = new RegExp(String.raw`^<<-?(["']?)(${identifierPattern})\1(.*)`, "su");

/**
 * Extracts the marker, such as `EOT`, from the opening line of a heredoc. Reports an error if the marker is quoted or
 * followed by other text.
 */
function readMarker(p: Parser, introducer: string, start: number): string {
  const [, quotes = "", marker = "", rest = ""] = introducerPattern.exec(introducer) ?? [];
  const end = start + introducer.trimEnd().length;
  if (quotes !== "") {
    const detail = `A heredoc marker must not be quoted. Use <<${marker}. Template sequences are always evaluated in a heredoc, so escape a literal "\${" as "$\${".`;
    reportSyntaxError(p, "quoted-heredoc-marker", "Quoted heredoc marker", detail, start, end);
  } else if (!/^\r?\n$/.test(rest)) {
    const detail = `The line must end immediately after ${marker}, without trailing spaces or a comment.`;
    reportSyntaxError(
      p,
      "text-after-heredoc-marker",
      "Unexpected text after heredoc marker",
      detail,
      start,
      Math.max(end, start + introducer.indexOf(marker) + marker.length),
    );
  }
  return marker;
}

/**
 * Parses the text, interpolations and directives of a template up to its closing token, which is not consumed. Sets
 * `p.height` to the depth of the most deeply nested expression.
 *
 * @param opener the index of the token that opened the template, or -1 for a template file
 */
export function parseParts(
  p: Parser,
  closer: TokenKind,
  opener: number,
  indented: boolean,
  parseExpression: ExpressionParser,
): TemplatePart[] {
  const pieces: UnassembledTemplatePart[] = [];
  let height = 0;
  let stripNext = false;
  let brokenLines = 0;
  for (;;) {
    const kind = peek(p);
    if (kind === closer) break;
    if (kind === TokenKind.QuotedText || kind === TokenKind.PlainText) {
      parseText(p, kind, pieces, stripNext, indented);
      stripNext = false;
    } else if (kind === TokenKind.OpenInterpolation || kind === TokenKind.OpenDirective) {
      if (tokenText(p).length === 3) stripLast(pieces);
      const piece = parseSequence(p, kind, closer, parseExpression);
      height = Math.max(height, p.height);
      stripNext = piece?.strip.right ?? false;
      if (piece !== undefined) pieces.push(piece);
      if (p.failed) break;
    } else if (kind === TokenKind.BrokenLine && p.tokens.ends[p.at]! > tokenStart(p)) {
      if (brokenLines++ === 0) reportMultilineString(p, opener);
      advance(p);
    } else {
      if (failAtEnd(p, kind, opener)) break;
    }
  }
  if (indented) removeCommonIndentation(pieces);
  p.height = height;
  return buildTemplate(p, withoutEmpty(mergeLiterals(pieces)), opener);
}

/**
 * Appends the literal text before the next `${` or `%{` to `pieces`. The text is normally added as one piece, but is
 * kept as separate tokens if escapes, `~` markers or heredoc indentation must be processed.
 *
 * @param strip whether the preceding sequence ended with a `~` marker
 */
function parseText(
  p: Parser,
  kind: TokenKind,
  pieces: UnassembledTemplatePart[],
  strip: boolean,
  indented: boolean,
): void {
  const { kinds, starts, ends } = p.tokens;
  let last = p.at;
  while (kinds[last + 1] === kind) last++;
  const next = last + 1;
  const isOpening = kinds[next] === TokenKind.OpenInterpolation || kinds[next] === TokenKind.OpenDirective;
  const isStripped = isOpening && ends[next]! - starts[next]! === 3;
  const value = p.text.slice(starts[p.at], ends[last]);
  if (!indented && !strip && !isStripped && !hasEscapes(value)) {
    pieces.push({ kind: "literal", value, file: p.file, start: starts[p.at]!, end: ends[last]! });
    p.at = last;
    advance(p);
    return;
  }
  for (let isFirst = true; p.at <= last; isFirst = false) {
    const start = tokenStart(p);
    const text = decodeToken(p, kind);
    advance(p);
    const stripped = strip && isFirst ? text.slice(leadingWhiteSpace(text)) : text;
    pieces.push({ kind: "literal", value: stripped, file: p.file, start, end: p.lastEnd });
  }
}

/** Strips trailing whitespace from the text before a `${~` or `%{~`. As in HCL, at most one line is affected. */
function stripLast(pieces: UnassembledTemplatePart[]): void {
  const last = pieces[pieces.length - 1];
  if (last?.kind === "literal") pieces[pieces.length - 1] = { ...last, value: trimEnd(last.value) };
}

/**
 * Merges adjacent pieces of literal text in a template. Call it only after `~` whitespace stripping and heredoc
 * indentation have been processed, because both work on the separate pieces.
 */
function mergeLiterals(pieces: readonly UnassembledTemplatePart[]): UnassembledTemplatePart[] {
  const melded: UnassembledTemplatePart[] = [];
  for (let at = 0; at < pieces.length; at++) {
    const piece = pieces[at]!;
    if (piece.kind !== "literal") {
      melded.push(piece);
      continue;
    }
    let value = piece.value;
    let end = piece.end;
    for (let next = pieces[at + 1]; next?.kind === "literal"; next = pieces[++at + 1]) {
      value += next.value;
      end = next.end;
    }
    melded.push({ kind: "literal", value: normalizeText(value), file: piece.file, start: piece.start, end });
  }
  return melded;
}

/**
 * Removes empty pieces of literal text from a template. If only a single interpolation would remain, one empty piece is
 * kept, so that `" ${~ x}"` still converts `x` to a string.
 */
function withoutEmpty(pieces: readonly UnassembledTemplatePart[]): readonly UnassembledTemplatePart[] {
  const isEmpty = (piece: UnassembledTemplatePart): boolean => piece.kind === "literal" && piece.value === "";
  if (!pieces.some(isEmpty)) return pieces;
  const rest = pieces.filter((piece) => !isEmpty(piece));
  if (rest.length !== 1 || rest[0]!.kind !== "interpolation") return rest;
  const empty = pieces.findIndex(isEmpty);
  return pieces.filter((piece, index) => index === empty || !isEmpty(piece));
}

function reportMultilineString(p: Parser, opener: number): void {
  const start = p.tokens.starts[opener]!;
  reportSyntaxError(
    p,
    "newline-in-string",
    "Invalid multi-line string",
    'A quoted string cannot span multiple lines. Use \\n for a newline, or use a heredoc that starts with "<<EOT" and ends with "EOT" on its own line.',
    start,
    tokenStart(p),
  );
}

/** Reports a token that is not valid in a template. Returns true if the template ends at that token. */
function failAtEnd(p: Parser, kind: TokenKind, opener: number): boolean {
  if (kind === TokenKind.Invalid) {
    failHere(p, "invalid-character", "Invalid character", "This character is not allowed here. Remove it.");
    p.failed = false;
    advance(p);
    return false;
  }
  const start = opener === -1 ? tokenStart(p) : p.tokens.starts[opener]!;
  if (p.tokens.kinds[opener] === TokenKind.OpenHeredoc) {
    const end = p.text.indexOf("\n", start);
    const introducer = p.text.slice(start, end).trimEnd();
    const marker = introducer.replace(/^<<-?/, "");
    fail(
      p,
      "unclosed-heredoc",
      "Unclosed heredoc",
      explainUnclosed(p, marker, end + 1),
      start,
      start + introducer.length,
    );
  } else {
    const line = p.file.lineOf(start);
    fail(
      p,
      "unclosed-string",
      "Unterminated string",
      `The string that starts on line ${line} has no closing quote ("). Add one at the end of the string. To include a quote in a string, escape it as \\".`,
      start,
      Math.max(start + 1, Math.min(tokenStart(p), p.text.length)),
    );
    if (kind === TokenKind.BrokenLine) {
      p.failed = false;
      advance(p);
    }
  }
  return true;
}

function explainUnclosed(p: Parser, marker: string, from: number): string {
  const begin = `A heredoc must end with a line that contains only its marker, ${marker}`;
  const lines = p.text.slice(from).split("\n");
  const index = lines.findIndex((line) => line.trimStart().startsWith(marker));
  if (index === -1) return `${begin}. Add that line after the text.`;
  const where = `line ${p.file.lineOf(from) + index}`;
  return lines[index]!.trim() === marker
    ? `${begin}. The file ends immediately after the marker on ${where}, so add a newline after the marker.`
    : `${begin}. Other text follows the marker on ${where}. Move that text to the next line.`;
}
