/** @module Provides a test helper that parses an expression from a string. */
import { hasErrors } from "../../diagnostics/diagnostic.ts";
import { SourceFile } from "../../diagnostics/source.ts";
import { parseExpression } from "../hcl/parse/parse.ts";
import type { Expression } from "../hcl/syntax-tree.ts";

/**
 * Parses an expression for a test.
 *
 * @throws Error if the string has a syntax error
 */
export function parseTestExpression(text: string): Expression {
  const { expression, diagnostics } = parseExpression(new SourceFile("expression", text));
  if (hasErrors(diagnostics)) throw new Error(`${text}: ${diagnostics[0]!.detail}`);
  return expression;
}
