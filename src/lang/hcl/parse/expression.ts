/**
 * @module Parses expressions, including their operators, operands and function calls.
 *
 * Binary operators are parsed by precedence climbing. Source: HCL Native Syntax Specification, "Expressions".
 */

import { Kind } from "../scan/tokens.ts";
import type { Binary, BinaryOperator, Conditional, Expression, FunctionCall, Parentheses } from "../tree.ts";
import { parseBraces, parseBrackets } from "./collection.ts";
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
import { failInBrackets, parseInBrackets, recoverInList } from "./recovery.ts";
import { parseTemplate } from "./template.ts";
import { parseTraversals } from "./traversal.ts";

/** Parses any expression. On a syntax error, it reports the error and returns a partial node. */
export function parseExpression(p: Parser): Expression {
  if (!enterNesting(p)) {
    p.depth--;
    return placeholder(p);
  }
  const condition = parseBinary(p, 1);
  const expression = !p.failed && peek(p) === Kind.Question ? finishConditional(p, condition) : condition;
  p.depth--;
  return expression;
}

function finishConditional(p: Parser, condition: Expression): Conditional {
  const questionMark = tokenStart(p);
  let height = p.height;
  advance(p);
  const then = parseExpression(p);
  height = Math.max(height, p.height);
  if (!p.failed && !accept(p, Kind.Colon)) {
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
  [Kind.Or, "||", 1],
  [Kind.And, "&&", 2],
  [Kind.Equal, "==", 3],
  [Kind.NotEqual, "!=", 3],
  [Kind.Less, "<", 4],
  [Kind.LessOrEqual, "<=", 4],
  [Kind.Greater, ">", 4],
  [Kind.GreaterOrEqual, ">=", 4],
  [Kind.Plus, "+", 5],
  [Kind.Minus, "-", 5],
  [Kind.Star, "*", 6],
  [Kind.Slash, "/", 6],
  [Kind.Percent, "%", 6],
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

const binary = (p: Parser, operator: BinaryOperator, left: Expression, right: Expression): Binary => ({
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
  if (kind !== Kind.Minus && kind !== Kind.Not)
    return parseTraversals(p, parseTerm(p, kind), parseExpression);
  const signs: { readonly operator: "-" | "!"; readonly start: number }[] = [];
  for (; kind === Kind.Minus || kind === Kind.Not; kind = peek(p)) {
    signs.push({ operator: kind === Kind.Minus ? "-" : "!", start: tokenStart(p) });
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

function parseTerm(p: Parser, kind: Kind): Expression {
  switch (kind) {
    case Kind.Identifier:
      return parseName(p);
    case Kind.OpenQuote:
    case Kind.OpenHeredoc:
      return parseTemplate(p, parseExpression);
    case Kind.Number:
      return parseNumber(p);
    case Kind.OpenBracket:
      return parseBrackets(p, parseExpression);
    case Kind.OpenBrace:
      return parseBraces(p, parseExpression);
    case Kind.OpenParenthesis:
      return parseParentheses(p);
  }
  failMissing(p, kind);
  p.height = 1;
  return placeholder(p);
}

function failMissing(p: Parser, kind: Kind): void {
  if (kind === Kind.EndOfFile || kind === Kind.Newline) {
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
  if (next === Kind.OpenParenthesis || next === Kind.DoubleColon) return parseCall(p, name, start);
  const range = { file: p.file, start, end: p.lastEnd };
  if (name === "true") return { kind: "keyword", value: true, ...range };
  if (name === "false") return { kind: "keyword", value: false, ...range };
  if (name === "null") return { kind: "keyword", value: null, ...range };
  return { kind: "variable", name, file: p.file, start, end: p.lastEnd };
}

function parseCall(p: Parser, firstName: string, start: number): FunctionCall {
  const name = [firstName];
  while (!p.failed && accept(p, Kind.DoubleColon)) {
    if (peek(p) === Kind.Identifier) {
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
  if (!p.failed && peek(p) !== Kind.OpenParenthesis) {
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
  while (!p.failed && peek(p) !== Kind.CloseParenthesis) {
    const first = p.at;
    args.push(parseInBrackets(p, opener, parseExpression));
    height = Math.max(height, p.height);
    expandFinal = !p.failed && accept(p, Kind.Ellipsis);
    const kind = p.failed ? undefined : peek(p);
    if (kind === Kind.CloseParenthesis) break;
    if (kind !== Kind.Comma || expandFinal) {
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
    if (!p.failed) accept(p, Kind.Comma);
  }
  if (!p.failed) advance(p);
  p.newlines = newlines;
  recordHeight(p, height, start);
  return { args, expandFinal };
}

function parseParentheses(p: Parser): Parentheses {
  const opener = p.at;
  const start = tokenStart(p);
  const { newlines } = p;
  p.newlines = false;
  advance(p);
  const inner = parseInBrackets(p, opener, parseExpression);
  if (p.failed || peek(p) !== Kind.CloseParenthesis) {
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
