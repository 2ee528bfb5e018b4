/**
 * @module Renders the diff between a local source file and its copy on the host. Only the sizes are shown if the
 * content is sensitive or unavailable.
 */
import type { PlannedChange } from "../../../engine/index.ts";
import { parsePlaceholderSize } from "../../../revision/content-placeholder.ts";
import { containsAnyMark } from "../../../values/marks.ts";
import { stringValue } from "../../../values/value.ts";
import { line, type PlanOutputLine } from "../plan-line.ts";
import { getEntries } from "../value-lines.ts";
import { describeHiding, describeSensitiveChange, formatContentSize } from "./hidden-content-summary.ts";
import { nullToUndefined, renderTextChange } from "./setting-lines.ts";
import { isWithheldByImport } from "./write-only-and-file-diffs.ts";

/**
 * Returns the diff for a file that is copied from a local `source`, or undefined if the plan does not include the
 * contents.
 */
export function renderSourceFileDiff(change: PlannedChange): readonly PlanOutputLine[] | undefined {
  const { before, after } = change;
  const { contents } = change.decision;
  if (contents === undefined || nullToUndefined(getEntries(after).get("source")) === undefined)
    return undefined;
  // Treat the content as secret if its `sha256` attribute is sensitive. The hash is sensitive whenever one of its
  // inputs is.
  const hashes = [before, after].flatMap((object) => getEntries(object).get("sha256") ?? []);
  const wasSecret =
    typeof getEntries(before).get("secret_intact")?.data === "boolean" &&
    !isWithheldByImport(change, "secret_content");
  if (hashes.some(containsAnyMark) || wasSecret)
    return [
      line(
        0,
        "~",
        `content ${describeSensitiveChange(stringValue(contents.before), stringValue(contents.after))}`,
      ),
    ];
  if (parsePlaceholderSize(contents.after) === undefined)
    return renderTextChange(contents.before, contents.after, undefined);
  return [
    line(
      0,
      "~",
      `content (${describeHiding(contents.before)}): ${formatContentSize(contents.before)} -> ${formatContentSize(contents.after)}`,
    ),
  ];
}
