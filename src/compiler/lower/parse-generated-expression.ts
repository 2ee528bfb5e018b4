/** @module Builds a generated expression from HCL text, for fixed expressions that are hard to read as builder calls. */
import { SourceFile, type SourceRange } from "../../diagnostics/source.ts";
import { parseExpression } from "../../lang/hcl/parse/parse.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";

/**
 * Parses an expression, and gives all of its nodes the source range of `origin`, as `buildAt` does.
 *
 * @throws Error if the text has a syntax error
 */
export function parseGeneratedExpression(text: string, origin: SourceRange): Expression {
  const { expression, diagnostics } = parseExpression(new SourceFile("generated", text));
  if (diagnostics.length > 0) throw new Error(`Invalid generated expression: ${text}`);
  const range = { file: origin.file, start: origin.start, end: origin.end };
  const relocate = (node: unknown): unknown => {
    if (typeof node !== "object" || node === null || node instanceof SourceFile) return node;
    if (Array.isArray(node)) return node.map(relocate);
    const copy = Object.fromEntries(Object.entries(node).map(([key, value]) => [key, relocate(value)]));
    return "file" in node ? { ...copy, ...range } : copy;
  };
  return relocate(expression) as Expression;
}
