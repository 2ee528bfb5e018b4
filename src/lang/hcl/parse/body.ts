/**
 * @module Parses the attributes and blocks that make up an HCL file or the body of a block.
 * Source: HCL Native Syntax Specification, "Structural Elements".
 */

import { TokenKind } from "../scan/tokens.ts";
import type { Attribute, Block, HclBody } from "../syntax-tree.ts";
import { invalidExpressionAt } from "../syntax-tree.ts";
import {
  failAtItem,
  failAtName,
  failHeader,
  failItemEnd,
  failSingleLine,
  failUnclosedBlock,
  reportDuplicateAttribute,
} from "./body-errors.ts";
import { recoverInBody } from "./error-recovery.ts";
import { parseExpression } from "./expression.ts";
import { parseLabels } from "./label.ts";
import { accept, advance, enterNesting, type Parser, peek, tokenStart, tokenText } from "./parser.ts";

type AttributeOrBlock = Attribute | Block;

/** Parses the top-level body of a file. */
export function parseRootBody(p: Parser): HclBody {
  const items = parseItems(p, TokenKind.EndOfFile, p.tokens.count - 1);
  return createBody(p, items, 0, 0, p.text.length);
}

/**
 * Creates the syntax tree node for the body of a file or block. The node also lists the source ranges that were skipped
 * because of syntax errors.
 * @param before the length of `p.gaps` when parsing of this body began
 */
function createBody(
  p: Parser,
  items: AttributeOrBlock[],
  before: number,
  start: number,
  end: number,
): HclBody {
  const { file } = p;
  const gaps = p.gaps.splice(before);
  return gaps.length === 0 ? { items, file, start, end } : { items, gaps, file, start, end };
}

/**
 * Parses attributes and blocks up to a closing token, which is not consumed.
 *
 * @param end the index of the closing token, or of the file's last token if it is missing
 */
function parseItems(p: Parser, closer: TokenKind, end: number): AttributeOrBlock[] {
  const items: AttributeOrBlock[] = [];
  const attributes = new Map<string, Attribute>();
  for (let kind = peek(p); kind !== closer && kind !== TokenKind.EndOfFile; kind = peek(p)) {
    if (kind === TokenKind.Newline) {
      advance(p);
      continue;
    }
    const first = p.at;
    const item = kind === TokenKind.Identifier ? parseItem(p) : undefined;
    if (item === undefined && !p.failed) failAtItem(p, kind);
    const failedInValue = p.failed && item?.kind === "attribute";
    const isDuplicate = item?.kind === "attribute" && !registerAttribute(p, attributes, item);
    const ended = item === undefined ? undefined : endItem(p, item);
    if (ended !== undefined && !isDuplicate) items.push(ended);
    if (p.failed) {
      const isConfined = recover(p, first, closer, end);
      if (!failedInValue || !isConfined) recordGap(p, first);
    }
  }
  return items;
}

/**
 * Consumes the newline after an attribute or block, and reports an error if other text follows instead. In that case,
 * an attribute's value is marked as invalid, because it may be incomplete.
 */
function endItem(p: Parser, item: AttributeOrBlock): AttributeOrBlock {
  if (p.failed || peek(p) === TokenKind.EndOfFile || accept(p, TokenKind.Newline)) return item;
  failItemEnd(p, item);
  return item.kind === "attribute" ? { ...item, expression: invalidExpressionAt(item.expression) } : item;
}

/** Records that the source text from token `first` to the current position was skipped because of a syntax error. */
function recordGap(p: Parser, first: number): void {
  const { file, tokens } = p;
  p.gaps.push({ file, start: tokens.starts[first]!, end: Math.max(p.lastEnd, tokens.starts[p.at]!) });
}

/**
 * Recovers from a syntax error by skipping to the next line that could start an attribute or block.
 * @returns true if it is certain that only the invalid attribute or block was skipped
 */
function recover(p: Parser, first: number, closer: TokenKind, end: number): boolean {
  let isConfined = recoverInBody(p, first, end);
  for (;;) {
    while (accept(p, TokenKind.Newline));
    const kind = peek(p);
    if (kind === closer || kind === TokenKind.EndOfFile || kind === TokenKind.Identifier || isQuotedName(p))
      return isConfined;
    isConfined = recoverInBody(p, p.at, end) && isConfined;
  }
}

/**
 * Checks whether the next tokens are `"name" =` or `"name":`. Error recovery stops there, so that the wrongly quoted
 * name is reported as well.
 */
function isQuotedName(p: Parser): boolean {
  const next = p.tokens.kinds[p.matchingBrackets[p.at]! + 1];
  return peek(p) === TokenKind.OpenQuote && (next === TokenKind.Assign || next === TokenKind.Colon);
}

/**
 * Adds an attribute to the map of attributes seen in the current block or file. Reports an error and returns false if
 * it is a duplicate.
 */
function registerAttribute(p: Parser, attributes: Map<string, Attribute>, attribute: Attribute): boolean {
  const earlier = attributes.get(attribute.name);
  if (earlier === undefined) attributes.set(attribute.name, attribute);
  else reportDuplicateAttribute(p, earlier, attribute);
  return earlier === undefined;
}

function parseItem(p: Parser): AttributeOrBlock | undefined {
  const start = tokenStart(p);
  const name = tokenText(p);
  advance(p);
  const nameRange = { file: p.file, start, end: p.lastEnd };
  switch (peek(p)) {
    case TokenKind.Assign:
      return finishAttribute(p, name, nameRange);
    case TokenKind.OpenQuote:
    case TokenKind.OpenBrace:
    case TokenKind.Identifier:
      return parseBlock(p, name, nameRange);
  }
  failAtName(p, name, nameRange);
  return undefined;
}

function finishAttribute(p: Parser, name: string, nameRange: Attribute["nameRange"]): Attribute {
  advance(p);
  const errors = p.diagnostics.length;
  const parsed = parseExpression(p);
  // After an error, the expression may be incomplete or misinterpreted, so it must not be evaluated.
  const expression = p.diagnostics.length > errors ? invalidExpressionAt(parsed) : parsed;
  const { file, lastEnd: end } = p;
  return { kind: "attribute", name, nameRange, expression, file, start: nameRange.start, end };
}

function parseBlock(p: Parser, type: string, typeRange: Block["typeRange"]): Block | undefined {
  const { file } = p;
  const { start } = typeRange;
  const labels = parseLabels(p);
  if (p.failed) return undefined;
  const header = { file, start, end: p.lastEnd };
  if (peek(p) !== TokenKind.OpenBrace && !failHeader(p, type, labels, header)) return undefined;
  const opener = p.at;
  const bodyStart = tokenStart(p);
  const gaps = p.gaps.length;
  const items = enterNesting(p) ? parseBlockItems(p, opener, type) : [];
  p.depth--;
  if (!p.failed && !accept(p, TokenKind.CloseBrace)) failUnclosedBlock(p, header, opener, items);
  const body = createBody(p, items, gaps, bodyStart, p.lastEnd);
  return { kind: "block", type, typeRange, labels, header, body, file, start, end: p.lastEnd };
}

/**
 * Parses the attributes and nested blocks inside a block, starting at its opening brace. The closing brace is not
 * consumed.
 */
function parseBlockItems(p: Parser, opener: number, type: string): AttributeOrBlock[] {
  const partner = p.matchingBrackets[opener]!;
  advance(p);
  const next = peek(p);
  return next === TokenKind.Newline || next === TokenKind.CloseBrace || next === TokenKind.EndOfFile
    ? parseItems(p, TokenKind.CloseBrace, partner === -1 ? p.tokens.count - 1 : partner)
    : parseSingleLine(p, opener, type);
}

/** Parses the body of a single-line block, `type { name = value }`, which can contain at most one attribute. */
function parseSingleLine(p: Parser, opener: number, type: string): AttributeOrBlock[] {
  const first = p.at;
  const isAttribute = peek(p) === TokenKind.Identifier && p.tokens.kinds[p.at + 1] === TokenKind.Assign;
  const item = isAttribute ? parseItem(p) : undefined;
  const items = item === undefined ? [] : [item];
  if (!p.failed && (!isAttribute || peek(p) !== TokenKind.CloseBrace)) failSingleLine(p, type);
  const partner = p.matchingBrackets[opener]!;
  if (p.failed && partner !== -1) {
    recoverInBody(p, first, partner);
    recordGap(p, first);
    if (p.at < partner) items.push(...parseItems(p, TokenKind.CloseBrace, partner));
  }
  return items;
}
