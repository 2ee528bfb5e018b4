/**
 * @module Renders the diff between a local source file and its copy on the host. Only the sizes are shown if the
 * content is sensitive or unavailable.
 */
import type { PlannedChange } from "../../../engine/index.ts";
import { sizeOfOtherContent } from "../../../revision/other-content.ts";
import { containsHidden } from "../../../values/marks.ts";
import { stringValue } from "../../../values/value.ts";
import { type Line, line } from "../line.ts";
import { entriesOf } from "../value-lines.ts";
import { textChange, unlessNull } from "./setting-lines.ts";
import { hiddenChange, sizeText } from "./sizes.ts";
import { isWithheld } from "./unseen.ts";

/**
 * Returns the diff for a file that is copied from a local `source`, or undefined if the plan does not include the
 * contents.
 */
export function copyLines(change: PlannedChange): readonly Line[] | undefined {
  const { before, after } = change;
  const { contents } = change.decision;
  if (contents === undefined || unlessNull(entriesOf(after).get("source")) === undefined) return undefined;
  // The hash is marked as sensitive if any setting that it is derived from is sensitive.
  const hashes = [before, after].flatMap((object) => entriesOf(object).get("sha256") ?? []);
  const wasSecret =
    typeof entriesOf(before).get("secret_intact")?.data === "boolean" &&
    !isWithheld(change, "secret_content");
  if (hashes.some(containsHidden) || wasSecret)
    return [
      line(0, "~", `content ${hiddenChange(stringValue(contents.before), stringValue(contents.after))}`),
    ];
  if (sizeOfOtherContent(contents.after) === undefined)
    return textChange(contents.before, contents.after, undefined);
  return [line(0, "~", `content (not shown): ${sizeText(contents.before)} -> ${sizeText(contents.after)}`)];
}
