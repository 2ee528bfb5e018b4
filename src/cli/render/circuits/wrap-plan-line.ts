/** @module Fits a line of a plan into the width of the terminal. */
import { displayWidth, graphemes } from "../../../diagnostics/terminal-text.ts";

const tabStop = 8;
/** The fewest columns that are left for text, however narrow the terminal or deep the indentation. */
const minTextWidth = 20;

const measure = (line: string): number =>
  line
    .split("\t")
    .map(displayWidth)
    .reduce((column, next) => column - (column % tabStop) + tabStop + next);

/**
 * Wraps a line between words and preserves all other whitespace, which can be significant in file content. A word is
 * only split if it is longer than a whole line.
 *
 * @param start the prefix of the first line
 * @param indent the prefix of every other line
 */
export function wrapPlanLine(start: string, text: string, indent: string, width: number): readonly string[] {
  const fits = (line: string): boolean => measure(line) <= Math.max(width, indent.length + minTextWidth);
  if (width === Number.POSITIVE_INFINITY || fits(start + text)) return [start + text];
  const lines = [start];
  for (const [i, word] of text.split(/(?<=\S)(?= )/).entries()) {
    const isWhole = fits(lines.at(-1) + word) || (i > 0 && fits(indent + word.slice(1)));
    for (const piece of isWhole ? [word] : graphemes(word)) {
      if (fits(lines.at(-1) + piece)) lines[lines.length - 1] += piece;
      else lines.push(indent + piece.replace(/^ /, ""));
    }
  }
  return lines;
}
