/**
 * @module Parses tuples, objects and `for` expressions.
 *
 * Source: HCL Native Syntax Specification, "Collection Values" and "For Expressions".
 */

import { TokenKind } from "../scan/tokens.ts";
import type {
  Expression,
  ForExpression,
  ObjectExpression,
  ObjectItem,
  TupleExpression,
} from "../syntax-tree.ts";
import { failInBrackets, parseInBrackets, recoverInList } from "./error-recovery.ts";
import {
  accept,
  advance,
  type ExpressionParser,
  isKeyword,
  type Parser,
  peek,
  placeholder,
  recordHeight,
  reportSyntaxError,
  tokenStart,
} from "./parser.ts";
import { parseForNames } from "./template-sequence.ts";

/** Parses an expression in square brackets, which is either a tuple or a `for` expression. */
export function parseBrackets(p: Parser, parseExpression: ExpressionParser): TupleExpression | ForExpression {
  const opener = p.at;
  const start = tokenStart(p);
  const { newlines } = p;
  p.newlines = false;
  advance(p);
  const node = isKeyword(p, "for")
    ? parseFor(p, opener, start, parseExpression)
    : parseTuple(p, opener, start, parseExpression);
  p.newlines = newlines;
  return node;
}

function parseTuple(
  p: Parser,
  opener: number,
  start: number,
  parseExpression: ExpressionParser,
): TupleExpression {
  const items: Expression[] = [];
  let height = 0;
  while (!p.failed && peek(p) !== TokenKind.CloseBracket) {
    const first = p.at;
    items.push(parseInBrackets(p, opener, parseExpression));
    height = Math.max(height, p.height);
    const kind = p.failed ? undefined : peek(p);
    if (kind === TokenKind.CloseBracket) break;
    if (kind !== TokenKind.Comma) {
      failInBrackets(
        p,
        opener,
        "missing-comma",
        "Missing comma",
        'The elements of a list must be separated by commas, and the list must end with "]".',
      );
      recoverInList(p, first, p.matchingBrackets[opener]!, false);
    }
    if (!p.failed) accept(p, TokenKind.Comma);
  }
  if (!p.failed) advance(p);
  recordHeight(p, height, start);
  return { kind: "tuple", items, file: p.file, start, end: p.lastEnd };
}

/** Parses an expression in braces, which is either an object or a `for` expression. */
export function parseBraces(p: Parser, parseExpression: ExpressionParser): ObjectExpression | ForExpression {
  const opener = p.at;
  const start = tokenStart(p);
  const { newlines } = p;
  p.newlines = false;
  advance(p);
  const inside = p.at;
  const isFor = isKeyword(p, "for");
  p.newlines = !isFor;
  if (!isFor) p.at = inside;
  const node = isFor
    ? parseFor(p, opener, start, parseExpression)
    : parseObject(p, opener, start, parseExpression);
  p.newlines = newlines;
  return node;
}

function parseObject(
  p: Parser,
  opener: number,
  start: number,
  parseExpression: ExpressionParser,
): ObjectExpression {
  const items: ObjectItem[] = [];
  let height = 0;
  while (!p.failed) {
    const next = peek(p);
    if (next === TokenKind.CloseBrace) break;
    if (next === TokenKind.Newline) {
      advance(p);
      continue;
    }
    const first = p.at;
    const item = parseObjectItem(p, opener, parseExpression);
    height = Math.max(height, p.height);
    if (item !== undefined) items.push(item);
    const kind = p.failed ? undefined : peek(p);
    if (kind === TokenKind.CloseBrace) break;
    if (kind !== TokenKind.Comma && kind !== TokenKind.Newline) {
      failInBrackets(
        p,
        opener,
        "missing-item-separator",
        "Missing comma or newline",
        'The attributes of an object must be separated by commas or newlines, and the object must end with "}".',
      );
      recoverInList(p, first, p.matchingBrackets[opener]!, true);
    }
    if (!p.failed && (peek(p) === TokenKind.Comma || peek(p) === TokenKind.Newline)) advance(p);
  }
  if (!p.failed) advance(p);
  recordHeight(p, height, start);
  return { kind: "object", items, file: p.file, start, end: p.lastEnd };
}

function parseObjectItem(
  p: Parser,
  opener: number,
  parseExpression: ExpressionParser,
): ObjectItem | undefined {
  const key = parseInBrackets(p, opener, parseExpression);
  const height = p.height;
  if (p.failed) return undefined;
  const kind = peek(p);
  if (kind !== TokenKind.Assign && kind !== TokenKind.Colon) {
    failInBrackets(
      p,
      opener,
      "missing-equals-sign",
      'Missing "=" in an object',
      'Each attribute of an object must have the form KEY = VALUE. Quote a key that is not an identifier, such as one with dots or spaces: "my key" = VALUE.',
    );
    return undefined;
  }
  advance(p);
  const value = parseExpression(p);
  p.height = Math.max(height, p.height);
  return { key, value };
}

function parseFor(
  p: Parser,
  opener: number,
  start: number,
  parseExpression: ExpressionParser,
): ForExpression {
  const object = p.tokens.kinds[opener] === TokenKind.OpenBrace;
  advance(p);
  let height = 0;
  const part = (): Expression => {
    const expression = p.failed ? placeholder(p) : parseExpression(p);
    height = Math.max(height, p.height);
    return expression;
  };
  const names = parseForNames(p, "a for expression", "for NAME in COLLECTION : …");
  const collection = part();
  if (!p.failed && !accept(p, TokenKind.Colon)) {
    failInBrackets(p, opener, "invalid-for-expression", 'Missing ":" in a for expression', forSyntaxHint);
  }
  const first = part();
  const arrow = !p.failed && accept(p, TokenKind.FatArrow);
  const value = arrow ? part() : first;
  const grouped = !p.failed && accept(p, TokenKind.Ellipsis);
  const groupEnd = p.lastEnd;
  const isConditional = !p.failed && isKeyword(p, "if");
  if (isConditional) advance(p);
  const condition = isConditional ? part() : undefined;
  closeFor(p, opener, object ? TokenKind.CloseBrace : TokenKind.CloseBracket);
  if (!p.failed) checkForm(p, object, arrow ? first : undefined, value, grouped ? groupEnd : undefined);
  recordHeight(p, height, start);
  const key = arrow ? first : undefined;
  return {
    kind: "for",
    ...names,
    collection,
    key,
    value,
    condition,
    grouped,
    file: p.file,
    start,
    end: p.lastEnd,
  };
}

const forSyntaxHint =
  "Use [for NAME in COLLECTION : VALUE if CONDITION] to build a list, or {for NAME in COLLECTION : KEY => VALUE if CONDITION} to build an object. The condition is optional.";

function closeFor(p: Parser, opener: number, closer: TokenKind): void {
  if (p.failed || peek(p) !== closer) {
    failInBrackets(
      p,
      opener,
      "invalid-for-expression",
      "Unexpected text in a for expression",
      `The for expression must end here. ${forSyntaxHint}`,
    );
    const partner = p.matchingBrackets[opener]!;
    if (partner !== -1) recoverInList(p, partner, partner, false);
  }
  if (!p.failed) advance(p);
}

function checkForm(
  p: Parser,
  object: boolean,
  key: Expression | undefined,
  value: Expression,
  groupEnd: number | undefined,
): void {
  if (object && key === undefined) {
    reportSyntaxError(
      p,
      "invalid-for-expression",
      "Missing key in a for expression",
      `A for expression in braces builds an object, so it requires a key. ${forSyntaxHint}`,
      value.start,
      value.end,
    );
  } else if (!object && key !== undefined) {
    reportSyntaxError(
      p,
      "invalid-for-expression",
      "Unexpected key in a for expression",
      `A for expression in square brackets builds a list, so it cannot have a key. ${forSyntaxHint}`,
      key.start,
      key.end,
    );
  } else if (!object && groupEnd !== undefined) {
    reportSyntaxError(
      p,
      "invalid-for-expression",
      'Unexpected "..." in a for expression',
      `Values can be grouped only when building an object. ${forSyntaxHint}`,
      groupEnd - 3,
      groupEnd,
    );
  }
}
