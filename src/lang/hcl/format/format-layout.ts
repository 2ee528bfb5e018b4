/**
 * @module Sets canonical whitespace: indentation, spaces between tokens, and the alignment of `=` signs and comments.
 *
 * Like `tofu fmt`, this module works on lines of tokens rather than on the syntax tree, so that both produce identical
 * output.
 */
import { countCharacters } from "../../../diagnostics/grapheme-clusters.ts";
import { TokenKind } from "../scan/tokens.ts";
import { needsSpace } from "./format-spacing.ts";
import { bracketChange, endsLine, type FormatToken } from "./format-tokens.ts";

/**
 * A line of tokens, split into up to three columns for alignment: the name, the `= value` part and the trailing
 * comment. A heredoc or multi-line comment counts as part of a single line.
 */
interface TokenLine {
  /** The tokens before the assignment and the trailing comment. */
  readonly lead: readonly FormatToken[];
  /** The `=` token and the assigned value. This is empty if the value continues on the following lines. */
  readonly assign: readonly FormatToken[];
  readonly comment: FormatToken | undefined;
}

/** Sets the canonical number of spaces before each token. The tokens are modified in place. */
export function layOut(tokens: readonly FormatToken[]): void {
  const lines = splitLines(tokens);
  indent(lines);
  for (const line of lines) setSpacing(line);
  align(
    lines,
    (line) => line.assign[0],
    (line) => measureTokens(line.lead),
  );
  align(
    lines,
    (line) => line.comment,
    (line) => measureTokens(line.lead) + measureTokens(line.assign),
  );
}

function splitLines(tokens: readonly FormatToken[]): TokenLine[] {
  const lines: TokenLine[] = [];
  let start = 0;
  tokens.forEach((token, at) => {
    if (endsLine(token) || token.kind === TokenKind.EndOfFile) {
      lines.push(splitCells(tokens.slice(start, token.kind === TokenKind.EndOfFile ? at : at + 1)));
      start = at + 1;
    }
  });
  return lines;
}

function splitCells(tokens: readonly FormatToken[]): TokenLine {
  const last = tokens[tokens.length - 1];
  const isComment = last?.kind === TokenKind.LineComment || last?.kind === TokenKind.Comment;
  const comment = isComment && tokens.length > 1 ? last : undefined;
  const rest = comment === undefined ? tokens : tokens.slice(0, -1);
  const assign = rest.findIndex((token, at) => at > 0 && token.kind === TokenKind.Assign);
  if (assign === -1 || countOpenBrackets(rest.slice(assign)) !== 0)
    return { lead: rest, assign: [], comment };
  return { lead: rest.slice(0, assign), assign: rest.slice(assign), comment };
}

const countOpenBrackets = (tokens: readonly FormatToken[]): number =>
  tokens.reduce((sum, token) => sum + bracketChange(token), 0);

/**
 * Indents the lines. A line that opens several brackets, such as `merge({`, adds only one level of indentation, which
 * lasts until all of them are closed.
 */
function indent(lines: readonly TokenLine[]): void {
  const steps: number[] = [];
  for (const { lead, assign } of lines) {
    const first = lead[0];
    if (first === undefined) continue;
    if (first.kind === TokenKind.Newline) {
      first.spaces = 0;
      continue;
    }
    const heredoc = lead.findIndex((token) => token.kind === TokenKind.OpenHeredoc);
    const change =
      countOpenBrackets(heredoc === -1 ? lead : lead.slice(0, heredoc)) + countOpenBrackets(assign);
    for (let closed = -change; closed > 0 && steps.length > 0;) {
      const step = steps.pop()!;
      if (closed < step) steps.push(step - closed);
      closed -= step;
    }
    first.spaces = 2 * steps.length;
    if (change > 0) steps.push(change);
  }
}

function setSpacing({ lead, assign }: TokenLine): void {
  for (const cell of [lead, assign]) {
    for (let at = 0; at + 1 < cell.length; at++) {
      cell[at + 1]!.spaces = needsSpace(cell[at - 1], cell[at]!, cell[at + 1]!) ? 1 : 0;
    }
  }
  if (assign[0] !== undefined) assign[0].spaces = 1;
}

/**
 * Aligns the `=` signs or trailing comments of consecutive lines in one column, one space after the longest text that
 * precedes them.
 */
function align(
  lines: readonly TokenLine[],
  cell: (line: TokenLine) => FormatToken | undefined,
  width: (line: TokenLine) => number,
): void {
  let group: { readonly token: FormatToken; readonly width: number }[] = [];
  const close = (): void => {
    const widest = group.reduce((most, member) => Math.max(most, member.width), 0);
    for (const member of group) member.token.spaces = widest - member.width + 1;
    group = [];
  };
  for (const line of lines) {
    const token = cell(line);
    if (token === undefined) close();
    else group.push({ token, width: width(line) });
  }
  close();
}

const measureTokens = (tokens: readonly FormatToken[]): number =>
  tokens.reduce((sum, token) => sum + token.spaces + measureText(token.text), 0);

const printableAscii = /^[\x20-\x7e]*$/;

const measureText = (text: string): number =>
  printableAscii.test(text) ? text.length : countCharacters(text);
