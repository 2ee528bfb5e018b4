/**
 * @module Parses the attribute, index and splat operators that can follow an expression: `.name`, `.0`, `[key]`, `.*`
 * and `[*]`.
 * Source: HCL Native Syntax Specification, "Index Operator", "Attribute Access Operator" and "Splat Operators".
 */

import { TokenKind } from "../scan/tokens.ts";
import type { Expression, NumberLiteral, SplatAccessStep, SplatExpression } from "../syntax-tree.ts";
import { failInBrackets, parseInBrackets, recoverInList } from "./error-recovery.ts";
import {
  accept,
  advance,
  type ExpressionParser,
  enterNesting,
  failHere,
  type Parser,
  peek,
  recordHeight,
  reportSyntaxError,
  tokenStart,
  tokenText,
} from "./parser.ts";

/** Parses all attribute, index and splat accesses that follow an operand, and returns the combined expression. */
export function parseTraversals(
  p: Parser,
  operand: Expression,
  parseExpression: ExpressionParser,
): Expression {
  let expression = operand;
  while (!p.failed) {
    const kind = peek(p);
    if (kind !== TokenKind.Dot && kind !== TokenKind.OpenBracket) break;
    const height = p.height;
    const step = parseStep(p, parseExpression, false);
    if (step === undefined) break;
    recordHeight(p, Math.max(height, p.height), expression.start);
    expression = apply(p, expression, step);
  }
  return expression;
}

function apply(p: Parser, source: Expression, step: SplatAccessStep): Expression {
  const range = { file: p.file, start: source.start, end: p.lastEnd };
  switch (step.kind) {
    case "attribute": {
      const nameRange = { file: p.file, start: step.end - step.name.length, end: step.end };
      return { kind: "attributeAccess", object: source, name: step.name, nameRange, ...range };
    }
    case "index":
      return { kind: "index", collection: source, key: step.key, legacy: step.legacy, ...range };
    case "splat":
      return { kind: "splat", form: step.form, source, steps: step.steps, ...range };
  }
}

/**
 * Parses one attribute, index or splat access. A `[*]` splat includes all accesses that follow it, whereas a `.*` splat
 * includes only `.name` and `.0` accesses.
 */
function parseStep(
  p: Parser,
  parseExpression: ExpressionParser,
  inAttributeSplat: boolean,
): SplatAccessStep | undefined {
  const start = tokenStart(p);
  p.height = 0;
  if (peek(p) === TokenKind.OpenBracket) return parseIndex(p, parseExpression, start);
  advance(p);
  const kind = peek(p);
  if (kind === TokenKind.Identifier) {
    const name = tokenText(p);
    advance(p);
    return { kind: "attribute", name, file: p.file, start, end: p.lastEnd };
  }
  if (kind === TokenKind.Number) return parseLegacyIndex(p, start);
  if (kind === TokenKind.Star && !inAttributeSplat) {
    advance(p);
    return finishSplat(p, "attribute", parseExpression, start);
  }
  failHere(
    p,
    kind === TokenKind.Star ? "nested-attribute-splat" : "missing-attribute-name",
    kind === TokenKind.Star ? "Nested attribute splat" : "Missing attribute name",
    kind === TokenKind.Star
      ? 'Only attribute names can follow ".*". Use the full splat operator, [*], for the outer list.'
      : 'A dot must be followed by an attribute name. For a key that is not an identifier, use brackets and quotes, as in object["my key"].',
  );
  return undefined;
}

function parseLegacyIndex(p: Parser, start: number): SplatAccessStep {
  const numberStart = tokenStart(p);
  const text = tokenText(p);
  advance(p);
  if (text.includes(".")) {
    const indexes = text.split(".").map((index) => `[${index}]`);
    reportSyntaxError(
      p,
      "invalid-index",
      "Invalid index",
      `Numeric indexes cannot be chained with dots. Use square brackets instead: ${indexes.join("")}.`,
      numberStart,
      p.lastEnd,
    );
  }
  const key: NumberLiteral = { kind: "number", text, file: p.file, start: numberStart, end: p.lastEnd };
  return { kind: "index", key, legacy: true, file: p.file, start, end: p.lastEnd };
}

function parseIndex(
  p: Parser,
  parseExpression: ExpressionParser,
  start: number,
): SplatAccessStep | undefined {
  const opener = p.at;
  advance(p);
  if (peek(p) === TokenKind.Star) {
    advance(p);
    if (!accept(p, TokenKind.CloseBracket)) {
      failInBrackets(
        p,
        opener,
        "invalid-splat",
        "Invalid splat",
        'A splat operator must contain only "*" between the brackets: [*].',
      );
      return undefined;
    }
    return finishSplat(p, "full", parseExpression, start);
  }
  const { newlines } = p;
  p.newlines = false;
  const key = parseInBrackets(p, opener, parseExpression);
  if (p.failed || peek(p) !== TokenKind.CloseBracket) {
    failInBrackets(
      p,
      opener,
      "missing-closing-bracket",
      "Missing closing bracket",
      'The index must end with "]" here.',
    );
    if (p.matchingBrackets[opener] !== -1)
      recoverInList(p, p.matchingBrackets[opener]!, p.matchingBrackets[opener]!, false);
  }
  if (!p.failed) advance(p);
  p.newlines = newlines;
  return { kind: "index", key, legacy: false, file: p.file, start, end: p.lastEnd };
}

function finishSplat(
  p: Parser,
  form: SplatExpression["form"],
  parseExpression: ExpressionParser,
  start: number,
): SplatAccessStep {
  const steps: SplatAccessStep[] = [];
  let height = 0;
  if (!enterNesting(p)) return { kind: "splat", form, steps, file: p.file, start, end: p.lastEnd };
  while (!p.failed) {
    const kind = peek(p);
    if (kind !== TokenKind.Dot && (kind !== TokenKind.OpenBracket || form === "attribute")) break;
    const step = parseStep(p, parseExpression, form === "attribute");
    if (step !== undefined) steps.push(step);
    height = Math.max(height, p.height);
  }
  p.depth--;
  recordHeight(p, height, start);
  return { kind: "splat", form, steps, file: p.file, start, end: p.lastEnd };
}
