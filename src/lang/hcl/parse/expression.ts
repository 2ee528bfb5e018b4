/**
 * @module Parses expressions, including their operators, operands and function calls.
 *
 * Binary operators are parsed by precedence climbing. Source: HCL Native Syntax Specification, "Expressions".
 */

import { TokenKind } from "../scan/tokens.ts";
import type {
  BinaryExpression,
  BinaryOperator,
  ConditionalExpressionNode,
  Expression,
  FunctionCall,
  ParenthesizedExpression,
} from "../syntax-tree.ts";
import { parseBraces, parseBrackets } from "./collection.ts";
import { failInBrackets, parseInBrackets, recoverInList } from "./error-recovery.ts";
import {
  accept,
  advance,
  enterNesting,
  fail,
  failHere,
  type Parser,
  peek,
  placeholder,
  recordHeight,
  reportSyntaxError,
  tokenStart,
  tokenText,
} from "./parser.ts";
import { parseTemplate } from "./template.ts";
import { parseTraversals } from "./traversal.ts";

/** Parses any expression. On a syntax error, it reports the error and returns a partial node. */
export function parseExpression(p: Parser): Expression {
  if (!enterNesting(p)) {
    p.depth--;
    return placeholder(p);
  }
  const condition = parseBinary(p, 1);
  const expression =
    !p.failed && peek(p) === TokenKind.Question ? finishConditional(p, condition) : condition;
  p.depth--;
  return expression;
}

function finishConditional(p: Parser, condition: Expression): ConditionalExpressionNode {
  const questionMark = tokenStart(p);
  let height = p.height;
  advance(p);
  const then = parseExpression(p);
  height = Math.max(height, p.height);
  if (!p.failed && !accept(p, TokenKind.Colon)) {
    failHere(
      p,
      "missing-conditional-colon",
      'Missing ":" in a conditional expression',
      `The "?" on line ${p.file.lineOf(questionMark)} requires both a true and a false result: CONDITION ? THEN : OTHERWISE.`,
    );
  }
  const otherwise = p.failed ? placeholder(p) : parseExpression(p);
  const { start } = condition;
  recordHeight(p, Math.max(height, p.height), start);
  return { kind: "conditional", condition, then, otherwise, file: p.file, start, end: p.lastEnd };
}

/**
 * The precedence of each binary operator, indexed by token kind. Higher values bind more tightly, and other tokens have
 * the value 0.
 */
const precedences = new Uint8Array(64);
const operators: BinaryOperator[] = [];
for (const [kind, operator, precedence] of [
  [TokenKind.Or, "||", 1],
  [TokenKind.And, "&&", 2],
  [TokenKind.Equal, "==", 3],
  [TokenKind.NotEqual, "!=", 3],
  [TokenKind.Less, "<", 4],
  [TokenKind.LessOrEqual, "<=", 4],
  [TokenKind.Greater, ">", 4],
  [TokenKind.GreaterOrEqual, ">=", 4],
  [TokenKind.Plus, "+", 5],
  [TokenKind.Minus, "-", 5],
  [TokenKind.Star, "*", 6],
  [TokenKind.Slash, "/", 6],
  [TokenKind.Percent, "%", 6],
] as const) {
  precedences[kind] = precedence;
  operators[kind] = operator;
}

function parseBinary(p: Parser, minimumPrecedence: number): Expression {
  let left = parseOperand(p);
  while (!p.failed) {
    const kind = peek(p);
    const precedence = precedences[kind]!;
    if (precedence < minimumPrecedence || precedence === 0) break;
    const height = p.height;
    advance(p);
    const right = parseBinary(p, precedence + 1);
    recordHeight(p, Math.max(height, p.height), left.start);
    left = binary(p, operators[kind]!, left, right);
  }
  return left;
}

const binary = (
  p: Parser,
  operator: BinaryOperator,
  left: Expression,
  right: Expression,
): BinaryExpression => ({
  kind: "binary",
  operator,
  left,
  right,
  file: p.file,
  start: left.start,
  end: p.lastEnd,
});

/**
 * Parses an operand with its unary operators and its attribute and index accesses. Accesses bind more tightly, so
 * `-a.b` is `-(a.b)`.
 */
function parseOperand(p: Parser): Expression {
  let kind = peek(p);
  if (kind !== TokenKind.Minus && kind !== TokenKind.Not)
    return parseTraversals(p, parseTerm(p, kind), parseExpression);
  const signs: { readonly operator: "-" | "!"; readonly start: number }[] = [];
  for (; kind === TokenKind.Minus || kind === TokenKind.Not; kind = peek(p)) {
    signs.push({ operator: kind === TokenKind.Minus ? "-" : "!", start: tokenStart(p) });
    advance(p);
  }
  let operand = parseTraversals(p, parseTerm(p, kind), parseExpression);
  for (const { operator, start } of signs.reverse()) {
    recordHeight(p, p.height, start);
    // Stop at the depth limit, because traversing a deeper tree would overflow the stack.
    if (p.failed) break;
    operand = { kind: "unary", operator, operand, file: p.file, start, end: p.lastEnd };
  }
  return operand;
}

function parseTerm(p: Parser, kind: TokenKind): Expression {
  switch (kind) {
    case TokenKind.Identifier:
      return parseName(p);
    case TokenKind.OpenQuote:
    case TokenKind.OpenHeredoc:
      return parseTemplate(p, parseExpression);
    case TokenKind.Number:
      return parseNumber(p);
    case TokenKind.OpenBracket:
      return parseBrackets(p, parseExpression);
    case TokenKind.OpenBrace:
      return parseBraces(p, parseExpression);
    case TokenKind.OpenParenthesis:
      return parseParentheses(p);
  }
  failMissing(p, kind);
  p.height = 1;
  return placeholder(p);
}

function failMissing(p: Parser, kind: TokenKind): void {
  if (kind === TokenKind.EndOfFile || kind === TokenKind.Newline) {
    const start = Math.max(0, p.lastEnd - 1);
    fail(
      p,
      "missing-expression",
      "Missing expression",
      "A value is required here, and it must start on the same line.",
      start,
      p.lastEnd,
    );
    return;
  }
  failHere(
    p,
    "invalid-expression",
    "Invalid expression",
    `Expected an expression, but found "${tokenText(p)}". An expression can start with a double-quoted string, a number, true, false, null, a name, "[", "{" or "(".`,
  );
}

function parseNumber(p: Parser): Expression {
  const start = tokenStart(p);
  const text = tokenText(p);
  advance(p);
  p.height = 1;
  if (!/^\d+(?:\.\d+)?(?:[eE][+-]?\d+)?$/.test(text)) {
    reportSyntaxError(
      p,
      "invalid-number",
      "Invalid number",
      `"${text}" is not a valid number. A number can have at most one decimal point and one exponent, as in 1.5 or 2e10. Put versions and IP addresses in quotes.`,
      start,
      p.lastEnd,
    );
  }
  return { kind: "number", text, file: p.file, start, end: p.lastEnd };
}

/** Parses a term that starts with an identifier: a keyword, a variable or a function call. */
function parseName(p: Parser): Expression {
  const start = tokenStart(p);
  const name = tokenText(p);
  advance(p);
  p.height = 1;
  const next = peek(p);
  if (next === TokenKind.OpenParenthesis || next === TokenKind.DoubleColon) return parseCall(p, name, start);
  const range = { file: p.file, start, end: p.lastEnd };
  if (name === "true") return { kind: "keyword", value: true, ...range };
  if (name === "false") return { kind: "keyword", value: false, ...range };
  if (name === "null") return { kind: "keyword", value: null, ...range };
  return { kind: "variable", name, file: p.file, start, end: p.lastEnd };
}

function parseCall(p: Parser, firstName: string, start: number): FunctionCall {
  const name = [firstName];
  while (!p.failed && accept(p, TokenKind.DoubleColon)) {
    if (peek(p) === TokenKind.Identifier) {
      name.push(tokenText(p));
      advance(p);
    } else {
      failHere(
        p,
        "missing-function-name",
        "Missing function name",
        'A name must follow "::", as in provider::aws::arn_parse(…).',
      );
    }
  }
  const nameRange = { file: p.file, start, end: p.lastEnd };
  const call = { kind: "call", name: name.join("::"), nameRange, file: p.file, start } as const;
  if (!p.failed && peek(p) !== TokenKind.OpenParenthesis) {
    failHere(
      p,
      "missing-function-arguments",
      "Missing function arguments",
      `The function name ${call.name} must be followed by its arguments in parentheses.`,
    );
  }
  if (p.failed) return { ...call, args: [], expandFinal: false, end: p.lastEnd };
  return { ...call, ...parseArguments(p, call.name, start), end: p.lastEnd };
}

function parseArguments(p: Parser, name: string, start: number): Pick<FunctionCall, "args" | "expandFinal"> {
  const opener = p.at;
  const { newlines } = p;
  p.newlines = false;
  advance(p);
  const args: Expression[] = [];
  let expandFinal = false;
  let height = 0;
  while (!p.failed && peek(p) !== TokenKind.CloseParenthesis) {
    const first = p.at;
    args.push(parseInBrackets(p, opener, parseExpression));
    height = Math.max(height, p.height);
    expandFinal = !p.failed && accept(p, TokenKind.Ellipsis);
    const kind = p.failed ? undefined : peek(p);
    if (kind === TokenKind.CloseParenthesis) break;
    if (kind !== TokenKind.Comma || expandFinal) {
      const detail = expandFinal
        ? 'The "..." expands the last argument and must be followed by ")".'
        : `The arguments of ${name} must be separated by commas, and the call must end with ")".`;
      failInBrackets(
        p,
        opener,
        expandFinal ? "argument-after-expansion" : "missing-comma",
        expandFinal ? 'Unexpected argument after "..."' : "Missing comma",
        detail,
      );
      recoverInList(p, first, p.matchingBrackets[opener]!, false);
    }
    if (!p.failed) accept(p, TokenKind.Comma);
  }
  if (!p.failed) advance(p);
  p.newlines = newlines;
  recordHeight(p, height, start);
  return { args, expandFinal };
}

function parseParentheses(p: Parser): ParenthesizedExpression {
  const opener = p.at;
  const start = tokenStart(p);
  const { newlines } = p;
  p.newlines = false;
  advance(p);
  const inner = parseInBrackets(p, opener, parseExpression);
  if (p.failed || peek(p) !== TokenKind.CloseParenthesis) {
    failInBrackets(
      p,
      opener,
      "missing-closing-parenthesis",
      "Missing closing parenthesis",
      'The expression in parentheses must end with ")" here.',
    );
    if (p.matchingBrackets[opener] !== -1)
      recoverInList(p, p.matchingBrackets[opener]!, p.matchingBrackets[opener]!, false);
  }
  if (!p.failed) advance(p);
  p.newlines = newlines;
  recordHeight(p, p.height, start);
  return { kind: "parentheses", inner, file: p.file, start, end: p.lastEnd };
}
