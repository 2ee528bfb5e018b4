/** @module Parses the strings of a YAML file, for programs that translate them instead of evaluating them. */
import type { JinjaLocation } from "../jinja-error.ts";
import { ExpressionParser } from "./expression-parser.ts";
import { defaultSyntax, isTemplate, readHeader } from "./syntax-options.ts";
import type { Expression } from "./syntax-tree.ts";
import { type Token, tokenize, tokenizeExpression } from "./tokenize.ts";

/** The location of a string whose file is not known. */
export const unknownOrigin: JinjaLocation = { file: "<string>", line: 1 };

/** A part of a string. `source` is the content of the tag without its delimiters. */
export type TemplatePart = { readonly line: number } & (
  | { readonly kind: "text"; readonly text: string }
  | { readonly kind: "expression"; readonly source: string; readonly expression: Expression }
  | { readonly kind: "statement"; readonly source: string }
);

/**
 * Parses an expression without delimiters, such as a `when` condition. Backslashes in strings start escape sequences.
 * @throws {JinjaError} for invalid syntax
 */
export function parseExpression(source: string, origin = unknownOrigin): Expression {
  const tokens = tokenizeExpression(source, { syntax: defaultSyntax, origin, literalBackslashes: false });
  return parseTokens(tokens, origin);
}

/**
 * Splits a string into text, expressions and statements. It removes comments and applies whitespace control.
 * Like Ansible, it drops one final newline. Ansible restores the final newlines if the result is a string.
 * @throws {JinjaError} for invalid syntax
 */
export function splitTemplate(source: string, start = unknownOrigin): TemplatePart[] {
  if (!isTemplate(source)) return source ? [{ kind: "text", text: source, line: start.line }] : [];
  const { syntax, body, origin } = readHeader(source, defaultSyntax, start);
  return tokenize(body, { syntax, origin, literalBackslashes: true }).map((segment) => {
    const { kind, source, line } = segment;
    if (kind === "text") return { kind, text: source, line };
    if (kind === "statement") return { kind, source, line };
    return { kind, source, expression: parseTokens(segment.tokens, origin), line };
  });
}

function parseTokens(tokens: readonly Token[], { file }: JinjaLocation): Expression {
  const parser = new ExpressionParser(tokens, file);
  const expression = parser.parseTuple();
  parser.expectEnd();
  return expression;
}
