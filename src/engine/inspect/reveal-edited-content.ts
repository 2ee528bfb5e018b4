/** @module Prepares the diff of a file with secrets that someone has edited on its host, for `-show-private`. */

import { parsePlaceholderSize } from "../../revision/content-placeholder.ts";
import { textPath } from "../../revision/inline-text.ts";
import { getPath, setPath } from "../../values/nested-values.ts";
import { isWithinPath } from "../../values/path.ts";
import { divideLike } from "../../values/secrets/divided-lines.ts";
import { getDivision } from "../../values/secrets/division.ts";
import type { Value } from "../../values/value.ts";
import type { PlannedChange } from "../plan.ts";

/** The host's version of a file, and the side of a change that has it. */
interface EditedContent {
  readonly side: "before" | "after";
  readonly value: Value;
}

/** Returns the content that has drifted from a divided text, whose secrets are therefore known. */
export function findEditedContent(change: PlannedChange, isDriftReport: boolean): EditedContent | undefined {
  const side = isDriftReport ? "after" : "before";
  const value = getPath(change[side], textPath);
  const hasDrifted = value?.division !== undefined && getDivision(value) === undefined;
  return hasDrifted && typeof value.data === "string" ? { side, value } : undefined;
}

/**
 * Divides the host's text like the applied and the planned content, so that the diff masks the secrets of both.
 *
 * @param text the host's text. If it is still a placeholder, the change is returned as it is.
 * @param mask masks the other secrets of the configuration
 */
export function revealEditedContent(
  change: PlannedChange,
  { side, value }: EditedContent,
  text: string,
  mask: (text: string) => string,
): PlannedChange {
  if (parsePlaceholderSize(text) !== undefined) return change;
  const versions = [change.before, change.after].map((object) => getPath(object, textPath)?.division ?? [""]);
  const found = { ...value, data: text, division: divideLike(text, versions, (line) => mask(line) !== line) };
  const revealed = { ...change, [side]: setPath(change[side], textPath, () => found) };
  if (side === "before") return revealed;
  const drift = change.decision.drift.map((one) =>
    isWithinPath(one.path, textPath)
      ? { ...one, before: getPath(change.before, textPath), after: found }
      : one,
  );
  return { ...revealed, decision: { ...change.decision, drift } };
}
