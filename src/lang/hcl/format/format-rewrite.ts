/**
 * @module Applies the formatting changes that affect more than whitespace.
 *
 * Like `tofu fmt`, it quotes block labels, unwraps an attribute value `"${x}"` to `x`, and updates legacy types in
 * `variable` blocks.
 */

import { quote } from "../print/quote.ts";
import { TokenKind } from "../scan/tokens.ts";
import type { Attribute, Block, HclBody } from "../syntax-tree.ts";
import { bracketChange, endsLine, type FormatToken } from "./format-tokens.ts";

/** A replacement for the tokens from index `start` up to, but not including, `end`. */
interface TokenReplacement {
  readonly start: number;
  readonly end: number;
  readonly tokens: readonly FormatToken[];
}

/**
 * Returns the tokens of a file with labels quoted, redundant interpolations unwrapped and legacy variable types
 * updated.
 */
export function rewrite(tokens: readonly FormatToken[], body: HclBody): readonly FormatToken[] {
  const edits: TokenReplacement[] = [];
  rewriteBody(tokens, body, [], edits);
  if (edits.length === 0) return tokens;
  const result: FormatToken[] = [];
  let at = 0;
  for (const edit of edits.sort((a, b) => a.start - b.start)) {
    for (; at < edit.start; at++) result.push(tokens[at]!);
    result.push(...edit.tokens);
    at = edit.end;
  }
  for (; at < tokens.length; at++) result.push(tokens[at]!);
  return result;
}

function rewriteBody(
  tokens: readonly FormatToken[],
  body: HclBody,
  blocks: readonly string[],
  edits: TokenReplacement[],
): void {
  for (const item of body.items) {
    if (item.kind === "block") {
      rewriteLabels(tokens, item, edits);
      rewriteBody(tokens, item.body, [...blocks, item.type], edits);
    } else {
      const isType = item.name === "type" && blocks.length === 1 && blocks[0] === "variable";
      rewriteAttribute(tokens, item, isType ? updateLegacyType : unwrap, edits);
    }
  }
}

function rewriteAttribute(
  tokens: readonly FormatToken[],
  attribute: Attribute,
  change: (tokens: readonly FormatToken[]) => readonly FormatToken[],
  edits: TokenReplacement[],
): void {
  const start = findTokenIndex(tokens, attribute.expression.start);
  const end = findTokenIndex(tokens, attribute.expression.end);
  const before = tokens.slice(start, end);
  const after = change(before);
  if (after !== before) edits.push({ start, end, tokens: after });
}

function rewriteLabels(tokens: readonly FormatToken[], block: Block, edits: TokenReplacement[]): void {
  const [first, last] = [block.labels[0], block.labels[block.labels.length - 1]];
  if (first === undefined || last === undefined) return;
  const start = findTokenIndex(tokens, first.start);
  const quoted = block.labels.flatMap((label) => [
    newToken(tokens[start]!, TokenKind.OpenQuote, '"'),
    newToken(tokens[start]!, TokenKind.QuotedText, quote(label.value).slice(1, -1)),
    newToken(tokens[start]!, TokenKind.CloseQuote, '"'),
  ]);
  edits.push({ start, end: findTokenIndex(tokens, last.end), tokens: quoted });
}

/** Returns the index of the first token that starts at or after a source offset. */
function findTokenIndex(tokens: readonly FormatToken[], offset: number): number {
  let low = 0;
  let high = tokens.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (tokens[middle]!.start < offset) low = middle + 1;
    else high = middle;
  }
  return low;
}

const newToken = ({ start }: FormatToken, kind: TokenKind, text: string): FormatToken => ({
  kind,
  text,
  start,
  spaces: 0,
});

/**
 * Unwraps `"${x}"` to `x` if the string contains nothing else. A multi-line expression is enclosed in parentheses.
 *
 * This improves on `tofu fmt` in two ways. First, nested interpolations are unwrapped in one run instead of one level
 * per run. Second, any newline outside brackets causes parentheses to be added. `tofu fmt` misses newlines that end a
 * comment or lie between two pairs of parentheses, and then produces invalid syntax.
 */
function unwrap(tokens: readonly FormatToken[]): readonly FormatToken[] {
  if (!isWrapped(tokens)) return tokens;
  const inside = trim(tokens.slice(2, -2), (token) => token.kind === TokenKind.Newline);
  const core = trim(inside, (token) => token.kind === TokenKind.Newline || isComment(token));
  const [first, last] = [inside[0], inside[inside.length - 1]];
  if (first === undefined || last === undefined) return tokens;
  const isMultiline = inside.some((token) => token.kind === TokenKind.Newline);
  const hasParentheses = first.kind === TokenKind.OpenParenthesis && last.kind === TokenKind.CloseParenthesis;
  if ((isMultiline && !hasParentheses) || hasBareLineEnd(inside)) {
    // A heredoc's end marker must be alone on its line.
    const lineEnd = last.kind === TokenKind.CloseHeredoc ? [newToken(last, TokenKind.Newline, "\n")] : [];
    const closing = [...lineEnd, newToken(last, TokenKind.CloseParenthesis, ")")];
    return [newToken(first, TokenKind.OpenParenthesis, "("), ...inside, ...closing];
  }
  const start = inside.indexOf(core[0]!);
  return [...inside.slice(0, start), ...unwrap(core), ...inside.slice(start + core.length)];
}

function isWrapped(tokens: readonly FormatToken[]): boolean {
  const kinds = [tokens[0], tokens[1], tokens[tokens.length - 2], tokens[tokens.length - 1]].map(
    (t) => t?.kind,
  );
  const expected = [
    TokenKind.OpenQuote,
    TokenKind.OpenInterpolation,
    TokenKind.CloseSequence,
    TokenKind.CloseQuote,
  ];
  if (tokens.length < 5 || kinds.some((kind, at) => kind !== expected[at])) return false;
  let quotes = 0;
  for (const { kind } of tokens.slice(2, -2)) {
    if (kind === TokenKind.OpenQuote) quotes++;
    else if (kind === TokenKind.CloseQuote) quotes--;
    else if (quotes > 0) continue;
    else if (
      kind === TokenKind.OpenInterpolation ||
      kind === TokenKind.CloseSequence ||
      kind === TokenKind.QuotedText
    )
      return false;
  }
  return true;
}

/**
 * Checks whether an expression contains a line break outside brackets. If its surrounding `"${…}"` were removed, that
 * line break would end the expression early.
 */
function hasBareLineEnd(tokens: readonly FormatToken[]): boolean {
  let depth = 0;
  return tokens.slice(0, -1).some((token) => {
    depth += bracketChange(token);
    return depth === 0 && endsLine(token);
  });
}

const isComment = ({ kind }: FormatToken): boolean =>
  kind === TokenKind.Comment || kind === TokenKind.LineComment;

/** Removes the leading and trailing tokens that satisfy a predicate. */
function trim(
  tokens: readonly FormatToken[],
  shouldTrim: (token: FormatToken) => boolean,
): readonly FormatToken[] {
  const start = tokens.findIndex((token) => !shouldTrim(token));
  return start === -1 ? [] : tokens.slice(start, tokens.findLastIndex((token) => !shouldTrim(token)) + 1);
}

/**
 * Updates a legacy type expression. For example, `list` becomes `list(any)`, and the quoted `"list"` becomes
 * `list(string)`.
 */
function updateLegacyType(tokens: readonly FormatToken[]): readonly FormatToken[] {
  const [first, second] = tokens;
  if (tokens.length === 1 && first?.kind === TokenKind.Identifier && /^(?:list|map|set)$/.test(first.text)) {
    return typeCall(first, first.text, "any");
  }
  if (tokens.length === 3 && first?.kind === TokenKind.OpenQuote && second !== undefined) {
    if (second.text === "string") return [newToken(first, TokenKind.Identifier, "string")];
    if (second.text === "list" || second.text === "map") return typeCall(first, second.text, "string");
  }
  return tokens;
}

const typeCall = (at: FormatToken, name: string, argument: string): readonly FormatToken[] => [
  newToken(at, TokenKind.Identifier, name),
  newToken(at, TokenKind.OpenParenthesis, "("),
  newToken(at, TokenKind.Identifier, argument),
  newToken(at, TokenKind.CloseParenthesis, ")"),
];
