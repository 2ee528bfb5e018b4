/** @module Parses template sequences, which are interpolations (`${ … }`) and directives (`%{ … }`). */
import type { SourceRange } from "../../../diagnostics/source.ts";
import { TokenKind } from "../scan/tokens.ts";
import type { TemplateInterpolation } from "../syntax-tree.ts";
import {
  accept,
  advance,
  describeLine,
  type ExpressionParser,
  fail,
  failHere,
  isKeyword,
  type Parser,
  peek,
  placeholder,
  tokenStart,
  tokenText,
} from "./parser.ts";
import type { TemplateDirective } from "./template-tree.ts";

/**
 * Parses the `${…}` interpolation or `%{…}` directive that starts at the next token, including its closing brace.
 * Returns undefined for an unknown directive.
 * @param closer the type of token that ends the enclosing template, such as a closing quote
 */
export function parseSequence(
  p: Parser,
  kind: TokenKind,
  closer: TokenKind,
  parseExpression: ExpressionParser,
): TemplateInterpolation | TemplateDirective | undefined {
  const opener = p.at;
  const start = tokenStart(p);
  const left = tokenText(p).length === 3;
  advance(p);
  const newlines = p.newlines;
  p.newlines = false;
  p.height = 0;
  const isInterpolation = kind === TokenKind.OpenInterpolation;
  const expression = isInterpolation ? parseExpression(p) : undefined;
  const directive = isInterpolation ? undefined : parseDirective(p, parseExpression);
  const right = closeSequence(p, opener, closer);
  p.newlines = newlines;
  const { file, lastEnd: end } = p;
  const strip = { left, right };
  if (expression !== undefined) return { kind: "interpolation", expression, strip, file, start, end };
  return directive && { ...directive, strip, file, start, end };
}

/**
 * Consumes the closing brace of a `${…}` or `%{…}`. Unexpected text before the brace is reported and skipped. Returns
 * true if the brace is written as `~}`, which strips whitespace.
 */
function closeSequence(p: Parser, opener: number, templateCloser: TokenKind): boolean {
  const kind = p.failed ? undefined : peek(p);
  if (kind !== TokenKind.CloseSequence) {
    const partner = p.matchingBrackets[opener]!;
    const start = p.tokens.starts[opener]!;
    const unclosed =
      partner === -1 ||
      kind === TokenKind.EndOfFile ||
      (kind === TokenKind.OpenQuote && templateCloser === TokenKind.CloseQuote);
    if (unclosed) {
      const sign = p.text.slice(start, start + 2);
      fail(
        p,
        "unclosed-template-sequence",
        "Unclosed template sequence",
        `The "${sign}" on ${describeLine(p, start)} has no closing "}". To include these characters literally, for example in a shell script, use "${sign[0]}${sign}".`,
        start,
        p.tokens.ends[opener]!,
      );
      if (partner === -1) return false;
    } else {
      failHere(
        p,
        "invalid-template-sequence",
        "Unexpected text in a template sequence",
        'The sequence must end with "}" here. To include it literally, for example in a shell script, use "$${" instead of "${", or "%%{" instead of "%{".',
      );
    }
    p.failed = false;
    p.at = partner;
  }
  const strip = p.text[tokenStart(p)] === "~";
  advance(p);
  return strip;
}

/** A `%{…}` template directive without its source location and its `~` whitespace markers. */
type TemplateDirectiveContent = TemplateDirective extends infer D
  ? D extends TemplateDirective
    ? Omit<D, "strip" | keyof SourceRange>
    : never
  : never;

function parseDirective(p: Parser, parseExpression: ExpressionParser): TemplateDirectiveContent | undefined {
  const keyword = peek(p) === TokenKind.Identifier ? tokenText(p) : "";
  switch (keyword) {
    case "if":
      advance(p);
      return { kind: "if", condition: parseExpression(p) };
    case "for":
      advance(p);
      return parseFor(p, parseExpression);
    case "else":
    case "endif":
    case "endfor":
      advance(p);
      return { kind: keyword };
  }
  failHere(
    p,
    "invalid-template-directive",
    "Invalid template directive",
    '"%{" must be followed by if, else, endif, for or endfor. To include these characters literally, use "%%{".',
  );
  return undefined;
}

function parseFor(p: Parser, parseExpression: ExpressionParser): TemplateDirectiveContent {
  const names = parseForNames(p, "a for directive", "%{ for NAME in COLLECTION }");
  const collection = p.failed ? placeholder(p) : parseExpression(p);
  return { kind: "for", ...names, collection };
}

/** Parses the variable names and the `in` keyword of a `for` directive or expression, as in `k, v in`. */
export function parseForNames(
  p: Parser,
  construct: string,
  syntax: string,
): { readonly keyName: string | undefined; readonly valueName: string } {
  const explanation = `The syntax is ${syntax}. Use "KEY, NAME" to access both the key and the value.`;
  const name = (): string => {
    if (peek(p) !== TokenKind.Identifier) {
      failHere(
        p,
        "missing-loop-variable",
        "Missing variable name",
        `${construct[0]!.toUpperCase()}${construct.slice(1)} requires a variable name here. ${explanation}`,
      );
      return "";
    }
    const text = tokenText(p);
    advance(p);
    return text;
  };
  const first = name();
  const second = !p.failed && accept(p, TokenKind.Comma) ? name() : undefined;
  if (!p.failed) {
    if (isKeyword(p, "in")) advance(p);
    else
      failHere(
        p,
        "missing-in-keyword",
        'Missing "in"',
        `The keyword "in" must follow the variable names in ${construct}. ${explanation}`,
      );
  }
  return second === undefined
    ? { keyName: undefined, valueName: first }
    : { keyName: first, valueName: second };
}
