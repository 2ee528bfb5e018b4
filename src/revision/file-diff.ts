/**
 * @module Describes the lines that a step changes in a file that it shares with other steps or programs. A diff has no
 * context lines, because they could contain the secrets of other steps.
 */

import { isDerivedFromPlace } from "../values/schema/attribute-flags.ts";
import type { BlockSchema } from "../values/schema/schema.ts";

/** A run of adjacent changed lines. The lines have no line endings. */
export interface FileDiffHunk {
  /** The number of the first removed line before the change. For an insertion, the line that it precedes. */
  readonly line: number;
  readonly removed: readonly string[];
  readonly added: readonly string[];
}

/** The reason why a plan shows only the number of changed lines. */
export type HiddenDiffReason = "private" | "sensitive" | "too_large";

/** The change that one step makes to one file, after the earlier edits of the same plan. */
export interface FileDiff {
  /** The path of the file. It is undefined if it contains a sensitive value. */
  readonly path?: string;
  readonly action: "create" | "update" | "delete";
  readonly removedLines: number;
  readonly addedLines: number;
  /** The changed lines. The list is empty if {@link hidden} is set. */
  readonly hunks: readonly FileDiffHunk[];
  readonly hidden?: HiddenDiffReason;
  /** Set if the lines are hidden because of a write-only value. */
  readonly isWriteOnly?: true;
  /** Set if the change is the removal of the step's previous object. It does not happen if that object is kept. */
  readonly isRemoval?: true;
}

/** The lines of hidden diffs, by their empty `hunks`. They are kept apart, so that nothing that stores a diff stores them. */
const hiddenHunks = new WeakMap<FileDiff["hunks"], FileDiff["hunks"]>();

/** Returns a diff without the text of its lines. */
export function hideFileDiff(diff: FileDiff, hidden: HiddenDiffReason): FileDiff {
  if (diff.hidden === hidden || diff.hidden === "sensitive") return diff;
  const hunks: FileDiff["hunks"] = [];
  const lines = diff.hidden === undefined ? diff.hunks : hiddenHunks.get(diff.hunks);
  if (lines !== undefined && hidden !== "too_large") hiddenHunks.set(hunks, lines);
  return { ...diff, hunks, hidden };
}

/** Returns a diff without its lines, which no option reveals because they may contain a write-only value. */
export const hideWriteOnlyDiff = (diff: FileDiff): FileDiff => ({
  ...diff,
  hunks: [],
  hidden: "sensitive",
  isWriteOnly: true,
});

/** Returns a hidden diff with its lines, if this process has them. */
export function revealFileDiff(diff: FileDiff, mask: (line: string) => string): FileDiff {
  const { hidden: _, ...shown } = diff;
  const hunks = hiddenHunks.get(diff.hunks)?.map(({ line, removed, added }) => ({
    line,
    removed: removed.map(mask),
    added: added.map(mask),
  }));
  return hunks === undefined ? diff : { ...shown, hunks };
}

/** Checks whether the value of an attribute can end up in a file. The others only control how and when a step runs. */
export const isContentAttribute = (schema: BlockSchema | undefined, name: string): boolean =>
  !["ssh", "triggers", "when", "credentials"].includes(name) && !isDerivedFromPlace(schema?.attributes[name]);
