/** @module Parses source text in HCL's native syntax into a syntax tree. */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { SourceFile, SourceRange } from "../../../diagnostics/source.ts";
import { TokenKind } from "../scan/tokens.ts";
import type { Expression, HclBody, TemplatePart } from "../syntax-tree.ts";
import { parseRootBody } from "./body.ts";
import { parseExpression as expression } from "./expression.ts";
import { createParser, failHere, type Parser, peek } from "./parser.ts";
import { parseParts } from "./template.ts";

/** A comment in the source. Its text includes the leading `#`, `//` or `/*`, but not the trailing newline. */
export interface Comment extends SourceRange {
  readonly text: string;
}

/**
 * Parses a configuration file. If the file has syntax errors, the result is incomplete and must not be used for a plan
 * or apply.
 * @returns the body, the diagnostics and the comments, each in source order
 */
export function parseFile(file: SourceFile): {
  readonly body: HclBody;
  /**
   * Whether syntax errors, such as a missing brace, may have caused attributes or blocks to be parsed as part of the
   * wrong block.
   */
  readonly unclear: boolean;
  readonly diagnostics: readonly Diagnostic[];
  readonly comments: readonly Comment[];
} {
  const p = createParser(file, "configuration");
  const body = parseRootBody(p);
  return {
    body,
    unclear: p.stopped || hasUnmatchedDelimiter(p),
    diagnostics: sortDiagnostics(p),
    comments: collectComments(p),
  };
}

/** Parses a standalone expression. Newlines are ignored, as they are inside parentheses. */
export function parseExpression(file: SourceFile): {
  readonly expression: Expression;
  readonly diagnostics: readonly Diagnostic[];
} {
  const p = createParser(file, "configuration");
  p.newlines = false;
  const parsed = expression(p);
  if (!p.failed && peek(p) !== TokenKind.EndOfFile) {
    failHere(
      p,
      "text-after-expression",
      "Extra characters after expression",
      "Unexpected text follows the end of the expression. Remove it.",
    );
  }
  return { expression: parsed, diagnostics: sortDiagnostics(p) };
}

/** Parses a template file, whose entire content is template text without surrounding quotes. */
export function parseTemplate(file: SourceFile): {
  readonly parts: readonly TemplatePart[];
  readonly diagnostics: readonly Diagnostic[];
} {
  const p = createParser(file, "template");
  const parts = parseParts(p, TokenKind.EndOfFile, -1, false, expression);
  return { parts, diagnostics: sortDiagnostics(p) };
}

/**
 * Checks whether the file has an unmatched brace, an unclosed heredoc or an unclosed block comment. Parentheses and
 * square brackets are ignored, because leaving them open affects only a single attribute.
 */
function hasUnmatchedDelimiter({ matchingBrackets: partners, tokens: { kinds, count } }: Parser): boolean {
  for (let at = 0; at < count; at++) {
    const kind = kinds[at]!;
    if (kind === TokenKind.UnclosedComment || (spansItems[kind] === 1 && partners[at] === -1)) return true;
  }
  return false;
}

const spansItems = new Uint8Array(64);
for (const kind of [TokenKind.OpenBrace, TokenKind.CloseBrace, TokenKind.OpenHeredoc]) spansItems[kind] = 1;

const sortDiagnostics = (p: Parser): readonly Diagnostic[] =>
  p.diagnostics.sort((a, b) => (a.range?.start ?? 0) - (b.range?.start ?? 0));

function collectComments({ file, text, tokens: { kinds, starts, ends, count } }: Parser): Comment[] {
  const comments: Comment[] = [];
  for (let at = 0; at < count; at++) {
    const kind = kinds[at];
    if (kind !== TokenKind.Comment && kind !== TokenKind.LineComment) continue;
    const start = starts[at]!;
    const written = text.slice(start, ends[at]);
    const comment = kind === TokenKind.LineComment ? written.replace(/\r?\n$/, "") : written;
    comments.push({ text: comment, file, start, end: start + comment.length });
  }
  return comments;
}
