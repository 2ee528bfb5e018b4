/** @module Determines the position of new lines from the `insert_before` and `insert_after` settings. */
import { type Diagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { at } from "../../../values/path.ts";
import type { MaybeUnknown } from "../../../values/plain-data.ts";
import { compileRegexp } from "../regexp.ts";
import type { TextLine } from "./lines.ts";
import { moveOutsideBlocks } from "./marked-blocks.ts";

/** The settings that control where new lines are inserted. An unknown value is treated as unset. */
export type InsertPositionSettings = {
  readonly insert_before?: MaybeUnknown<string> | null;
  readonly insert_after?: MaybeUnknown<string> | null;
  readonly insert_match?: MaybeUnknown<string> | null;
};

/**
 * Returns `insert_before` or `insert_after` if that setting's regular expression does not match any line, and undefined
 * otherwise.
 */
export const findUnmatchedAnchor = (lines: readonly TextLine[], anchors: InsertPositionSettings) =>
  (["insert_before", "insert_after"] as const).find((name) => {
    const regexp = anchors[name];
    if (typeof regexp !== "string" || regexp === "BOF" || regexp === "EOF") return false;
    const compiled = compileRegexp(regexp);
    return !lines.some(({ text }) => compiled.test(text));
  });

/** Returns the anchor setting that matches only lines on the wrong side of the line at `index`, if any. */
export const findViolatedAnchor = (
  lines: readonly TextLine[],
  index: number,
  anchors: InsertPositionSettings,
) =>
  (["insert_before", "insert_after"] as const).find((name) => {
    const side = name === "insert_after" ? lines.slice(0, index + 1) : lines.slice(index);
    const anchor = { [name]: anchors[name] };
    return (
      findUnmatchedAnchor(side, anchor) !== undefined && findUnmatchedAnchor(lines, anchor) === undefined
    );
  });

/**
 * Returns the index at which to insert a new line. Falls back to the end of the file if `insert_before` or
 * `insert_after` does not match any line. If the matching line belongs to a marked block, the index is next to the
 * block.
 */
export function insertionIndex(lines: readonly TextLine[], anchors: InsertPositionSettings): number {
  const { insert_before: before, insert_after: after, insert_match: match } = anchors;
  const find = (pattern: string, usesLast: boolean) => {
    const regexp = compileRegexp(pattern);
    const isAnchor = ({ text }: TextLine) => regexp.test(text);
    return usesLast ? lines.findLastIndex(isAnchor) : lines.findIndex(isAnchor);
  };
  if (typeof before === "string") {
    if (before === "BOF") return 0;
    const index = find(before, match === "last");
    return index < 0 ? lines.length : moveOutsideBlocks(lines, index, "before");
  }
  if (typeof after === "string" && after !== "EOF") {
    const index = find(after, match !== "first");
    return index < 0 ? lines.length : moveOutsideBlocks(lines, index + 1, "after");
  }
  return lines.length;
}

/**
 * Returns a warning that `insert_before` or `insert_after` does not match any line, so the new content will be appended
 * to the file.
 */
export const unmatchedAnchorWarning = (
  path: string,
  setting: "insert_before" | "insert_after",
  noun: "line" | "block",
): Diagnostic =>
  warningDiagnostic(
    "insertion-anchor-not-found",
    "Insertion point not found",
    `On the host, no line in ${path} matches ${setting}. The new ${noun} will be added at the end of the file, where it may have a different effect. Check the regular expression.`,
    { attribute: at(setting) },
  );
