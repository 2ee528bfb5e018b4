/** @module Renders the source lines of a diagnostic with the affected range highlighted. */
import type { Colors } from "picocolors/types";
import type { SourceRange } from "./source.ts";
import { maskExcerpt } from "./source-masking.ts";
import { displayWidth, graphemes, sanitizeText } from "./terminal-text.ts";

/** The maximum number of source lines to show in a diagnostic's code snippet. */
const maxLines = 4;
const ellipsis = "…";

/** A source line, split into the parts before, inside and after the highlighted range. */
interface HighlightedSourceLine {
  readonly number: number;
  readonly before: string;
  readonly marked: string;
  readonly after: string;
}

/**
 * Renders the source lines of a range with line numbers. The range is underlined, or marked with `^` if colours are
 * disabled.
 *
 * @param width the maximum line width in columns
 */
export function snippetLines(range: SourceRange, colors: Colors, width: number): string[] {
  const lines = markedLines(range);
  const shown = lines.slice(0, maxLines).flatMap((line) => {
    const number = `${String(line.number).padStart(4)}: `;
    const { before, marked, after } = truncateLine(line, width - number.length);
    if (colors.isColorSupported) return [`${number}${before}${colors.underline(marked)}${after}`.trimEnd()];
    const pointer = "^".repeat(Math.max(1, displayWidth(marked)));
    const indent = " ".repeat(number.length + displayWidth(before));
    return [`${number}${before}${marked}${after}`.trimEnd(), indent + pointer];
  });
  return lines.length > maxLines ? [...shown, `      ${ellipsis}`] : shown;
}

function markedLines(range: SourceRange): HighlightedSourceLine[] {
  const { file, start, end } = range;
  const first = file.lineOf(start);
  // A range that ends directly after a newline does not include the next line.
  const last = Math.max(first, file.lineOf(Math.max(start, end - 1)));
  const lines: HighlightedSourceLine[] = [];
  let lineStart = startOfLine(file.text, start);
  for (let number = first; number <= last; number++) {
    const text = file.line(number);
    const from = clamp(start - lineStart, 0, text.length);
    const to = clamp(end - lineStart, from, text.length);
    const line = { start: lineStart, end: lineStart + text.length };
    const indented = number === first ? from : text.search(/\S|$/);
    lines.push(splitLine(number, line, indented, to, createExcerptReader(range)));
    lineStart = file.text.indexOf("\n", lineStart) + 1;
  }
  return lines;
}

/** Returns the offset of the start of the line that contains `offset`. */
export const startOfLine = (text: string, offset: number): number =>
  offset === 0 ? 0 : text.lastIndexOf("\n", offset - 1) + 1;

/**
 * The maximum number of characters to read before, inside and after the highlighted range of a line. No terminal is
 * wider than this.
 */
const maxContextLength = 4000;

/** A function that returns the source text between two offsets, with secrets masked. */
type SourceExcerptReader = (from: number, to: number) => string;

/**
 * Creates a function that returns source text with secrets masked. If the range is known not to be secret (`shown` is
 * true), the text inside it is left unmasked.
 */
export const createExcerptReader =
  ({ file, start, end, shown }: SourceRange): SourceExcerptReader =>
  (from, to) =>
    maskExcerpt(file, from, to, shown === true ? { start, end } : undefined);

/** Splits a line around the highlighted part. `from` and `to` are offsets from the start of the line. */
function splitLine(
  number: number,
  line: Pick<SourceRange, "start" | "end">,
  from: number,
  to: number,
  show: SourceExcerptReader,
): HighlightedSourceLine {
  const [start, end] = [line.start + from, line.start + Math.max(from, to)];
  return {
    number,
    before: sanitizeExcerpt(show(Math.max(line.start, start - maxContextLength), start)),
    marked: sanitizeExcerpt(show(start, Math.min(end, start + maxContextLength))),
    after: sanitizeExcerpt(show(end, Math.min(line.end, end + maxContextLength))),
  };
}

const sanitizeExcerpt = (text: string): string => sanitizeText(text).replaceAll("\t", "  ");

const clamp = (value: number, low: number, high: number): number => Math.min(Math.max(value, low), high);

/** Truncates a line to `width` columns, keeping the text that is closest to the highlighted part. */
function truncateLine(line: HighlightedSourceLine, width: number): HighlightedSourceLine {
  const room = Math.max(width, 20);
  if (displayWidth(line.before + line.marked + line.after) <= room) return line;
  const before = keepEnd(line.before, Math.floor(room / 3));
  const marked = keepStart(line.marked, room - displayWidth(before) - 1);
  const after = marked === line.marked ? keepStart(line.after, room - displayWidth(before + marked)) : "";
  return { number: line.number, before, marked, after };
}

function keepStart(text: string, width: number): string {
  if (displayWidth(text) <= width) return text;
  return takeFitting(graphemes(text), width - 1).join("") + ellipsis;
}

function keepEnd(text: string, width: number): string {
  if (displayWidth(text) <= width) return text;
  return (
    ellipsis +
    takeFitting(graphemes(text).reverse(), width - 1)
      .reverse()
      .join("")
  );
}

/** Returns as many leading characters as fit into `width` columns. */
function takeFitting(characters: readonly string[], width: number): string[] {
  let columns = 0;
  const end = characters.findIndex((character) => {
    columns += displayWidth(character);
    return columns > width;
  });
  return characters.slice(0, end === -1 ? characters.length : end);
}
