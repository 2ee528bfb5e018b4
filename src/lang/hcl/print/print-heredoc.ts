/** @module Indents the content of printed `<<-` heredocs to match the surrounding code. */
import { endsLine, type FormatToken } from "../format/format-tokens.ts";
import { TokenKind } from "../scan/tokens.ts";

/**
 * Indents the content of each `<<-` heredoc one level deeper than its opening line, and aligns the end marker with that
 * line.
 *
 * Heredocs with `~` markers are left unchanged, because stripping affects where their lines start.
 */
export function indentHeredocs(tokens: readonly FormatToken[]): void {
  let lineIndentation = 0;
  let atLineStart = true;
  for (let at = 0; at < tokens.length; at++) {
    const token = tokens[at]!;
    if (atLineStart) lineIndentation = token.spaces;
    atLineStart = endsLine(token);
    if (token.kind !== TokenKind.OpenHeredoc || !token.text.startsWith("<<-")) continue;
    const end = heredocEnd(tokens, at);
    const inside = tokens.slice(at + 1, end);
    if (!inside.some(isStripping)) indentLines(tokens, at + 1, end, lineIndentation);
  }
}

/** Returns the index of a heredoc's end marker, or of the last token if the heredoc is unclosed. */
function heredocEnd(tokens: readonly FormatToken[], opener: number): number {
  let open = 0;
  for (let at = opener; at < tokens.length; at++) {
    if (tokens[at]!.kind === TokenKind.OpenHeredoc) open++;
    if (tokens[at]!.kind === TokenKind.CloseHeredoc && --open === 0) return at;
  }
  return tokens.length - 1;
}

const isStripping = ({ kind, text }: FormatToken): boolean =>
  text.includes("~") &&
  (kind === TokenKind.OpenInterpolation ||
    kind === TokenKind.OpenDirective ||
    kind === TokenKind.CloseSequence);

function indentLines(tokens: readonly FormatToken[], start: number, end: number, indentation: number): void {
  let atLineStart = true;
  let depth = 0;
  for (let at = start; at < end; at++) {
    const token = tokens[at]!;
    if (depth === 0) {
      const isBlankLine = token.kind === TokenKind.PlainText && /^\s*\n$/.test(token.text);
      if (atLineStart && !isBlankLine) token.spaces = indentation + 2;
      atLineStart = token.kind === TokenKind.PlainText && token.text.endsWith("\n");
    }
    if (token.kind === TokenKind.OpenInterpolation || token.kind === TokenKind.OpenDirective) depth++;
    if (token.kind === TokenKind.CloseSequence) depth--;
  }
  tokens[end]!.spaces = indentation;
}
