/** @module Renders the difference between two strings as a unified diff. */
import { structuredPatch } from "diff";
import { type ChangeSymbol, line, type PlanOutputLine } from "./plan-line.ts";

/** The number of unchanged lines that are shown around each change. */
const contextLines = 3;
/** The maximum number of changed lines in a diff. Larger diffs are slow to compute and too long to be useful. */
export const maxEditedLines = 4000;

/**
 * Returns the unified diff from `before` to `after`, or undefined if too many lines differ. The hunk header
 * (`@@ -12,7 +12,8 @@`) is omitted if a single hunk covers the whole text.
 */
export function textDiff(before: string, after: string, depth: number): PlanOutputLine[] | undefined {
  const patch = structuredPatch("", "", before, after, "", "", {
    context: contextLines,
    maxEditLength: maxEditedLines,
  });
  if (patch === undefined) return undefined;
  const { hunks } = patch;
  const whole =
    hunks.length === 1 && hunks[0]!.oldLines >= lineCount(before) && hunks[0]!.newLines >= lineCount(after);
  return hunks.flatMap((hunk) => [
    ...(whole
      ? []
      : [line(depth, " ", `@@ -${hunk.oldStart},${hunk.oldLines} +${hunk.newStart},${hunk.newLines} @@`)]),
    ...hunk.lines.map((text) =>
      line(depth, parseLineMark(text), text.startsWith("\\") ? text : revealTrailingWhitespace(text)),
    ),
  ]);
}

/**
 * Strips the leading `+`, `-` or space from a diff line. In a changed line, trailing whitespace is made visible because
 * it may be the only difference.
 */
export function revealTrailingWhitespace(marked: string): string {
  const text = marked.slice(1);
  const end = parseLineMark(marked) === " " ? text.length : text.trimEnd().length;
  return (
    text.slice(0, end) + text.slice(end).replaceAll(" ", "␣").replaceAll("\t", "␉").replaceAll("\r", "␍")
  );
}

const parseLineMark = (text: string): ChangeSymbol =>
  text.startsWith("+") || text.startsWith("-") ? (text[0] as "+" | "-") : " ";

function lineCount(text: string): number {
  const lines = text.split("\n").length;
  return text.endsWith("\n") || text === "" ? lines - 1 : lines;
}
