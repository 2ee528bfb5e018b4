/** @module Renders the lines that a step changes in a file that it edits. */
import { listSecrets, type PlannedChange } from "../../engine/index.ts";
import type { FileDiff, HiddenDiffReason } from "../../revision/file-diff.ts";
import { listFileDiffs } from "../../revision/plan-decision.ts";
import { privateReason } from "./circuits/hidden-content-summary.ts";
import { line, type PlanOutputLine } from "./plan-line.ts";
import { revealTrailingWhitespace } from "./text-diff.ts";

const hiddenReasons: Readonly<Record<HiddenDiffReason, string>> = {
  private: privateReason,
  sensitive: "the file may contain a sensitive value",
  too_large: "the change is too large",
};

const headings: Readonly<Record<FileDiff["action"], string>> = {
  create: " (new file)",
  update: "",
  delete: " (the file is deleted)",
};

/** Returns the diffs of the files that a change edits. Each run of changed lines has a heading with its position. */
export const renderFileDiffs = (change: PlannedChange): readonly PlanOutputLine[] =>
  listFileDiffs(change.decision).flatMap((diff) => renderFileDiff(diff, change));

function renderFileDiff(diff: FileDiff, change: PlannedChange): readonly PlanOutputLine[] {
  const { path = "(sensitive)", action, hunks, hidden } = diff;
  if (hidden !== undefined) {
    // The number of lines of a secret is a secret too.
    const count = listSecrets(change).length > 0 ? "" : `${countLines(diff)}, `;
    const advice = hidden === "sensitive" && !diff.isWriteOnly ? "; see plan -show-sensitive" : "";
    return [
      line(0, "~", `${path}${headings[action]}: ${count}not shown because ${hiddenReasons[hidden]}${advice}`),
    ];
  }
  if (hunks.length === 0) return action === "update" ? [] : [line(0, "~", `${path}${headings[action]}`)];
  // The heading is a context line, so that hosts whose diffs differ only in position are listed together.
  return hunks.flatMap((hunk) => [
    line(0, " ", `@@ ${path}${headings[action] || `, line ${hunk.line}`} @@`),
    ...hunk.removed.map((text) => line(0, "-", revealTrailingWhitespace(`-${text}`))),
    ...hunk.added.map((text) => line(0, "+", revealTrailingWhitespace(`+${text}`))),
  ]);
}

const countLines = ({ removedLines, addedLines }: FileDiff): string =>
  Object.entries({ removed: removedLines, added: addedLines })
    .filter(([, count]) => count > 0)
    .map(([verb, count]) => `${count} ${count === 1 ? "line" : "lines"} ${verb}`)
    .join(" and ") || "no lines changed";
