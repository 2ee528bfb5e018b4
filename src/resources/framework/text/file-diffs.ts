/** @module Derives the diffs that a plan shows from the operations that the apply would run. */

import { diffArrays } from "diff";
import { type FileDiff, type FileDiffHunk, hideFileDiff } from "../../../revision/file-diff.ts";
import type { Operation } from "../operation.ts";
import { isPrivateMode, maxDiffBytes } from "../plan-display.ts";
import { splitLines, type TextLine } from "./lines.ts";
import { isPrivateText, type TextFile } from "./text-file.ts";

/** The files that a step may edit, by the paths that its operations use. */
export type EditedFiles = Readonly<Record<string, TextFile>>;

/** Returns the diff of each file that the operations write or delete. Files that they leave unchanged are omitted. */
export function diffEditedFiles(files: EditedFiles, operations: readonly Operation[]): readonly FileDiff[] {
  return Object.entries(files).flatMap(([path, old]) => {
    const last = findLastWrite(path, operations);
    if (last === undefined) return [];
    if (last.do !== "put") return [diffFile(path, old, undefined)];
    if (!Buffer.isBuffer(last.content) || old.content?.equals(last.content)) return [];
    return [diffFile(path, old, last.content, last.mode)];
  });
}

/** Returns the file as the operations leave it. An existing file keeps its metadata, which decides whether it is private. */
export function getFileAfter(path: string, old: TextFile, operations: readonly Operation[]): TextFile {
  const last = findLastWrite(path, operations);
  if (last === undefined) return old;
  if (last.do !== "put") return { ...old, content: undefined };
  return Buffer.isBuffer(last.content) ? { ...old, content: last.content } : old;
}

/** Returns the operation that determines the final content of a file, or undefined if there is none or one is refused. */
const findLastWrite = (path: string, operations: readonly Operation[]): Operation | undefined =>
  operations.some((operation) => operation.do === "refuse")
    ? undefined
    : operations.findLast((one) =>
        one.do === "put" ? one.path === path : one.do === "script" && one.deletesFile === path,
      );

function diffFile(path: string, old: TextFile, next: Buffer | undefined, newMode?: number): FileDiff {
  const hunks = findHunks(splitLines(old.content ?? Buffer.alloc(0)), splitLines(next ?? Buffer.alloc(0)));
  const [removed, added] = [hunks.flatMap((hunk) => hunk.removed), hunks.flatMap((hunk) => hunk.added)];
  const diff: FileDiff = {
    path,
    action: next === undefined ? "delete" : old.content === undefined ? "create" : "update",
    removedLines: removed.length,
    addedLines: added.length,
    hunks,
  };
  const isPrivate = isPrivateText(old) || (!old.file && newMode !== undefined && isPrivateMode(newMode));
  if (isPrivate) return hideFileDiff(diff, "private");
  const size = [...removed, ...added].reduce((sum, text) => sum + text.length + 1, 0);
  return size > maxDiffBytes ? hideFileDiff(diff, "too_large") : diff;
}

/** The number of changed lines above which the search for the shortest diff is given up, because it is quadratic. */
const maxEditLength = 2000;

function findHunks(before: readonly TextLine[], after: readonly TextLine[]): readonly FileDiffHunk[] {
  const [old, now] = [before.map(({ text }) => text), after.map(({ text }) => text)];
  const changes = diffArrays(old, now, { maxEditLength });
  if (changes === undefined) return [{ line: 1, removed: old, added: now }];
  const hunks: FileDiffHunk[] = [];
  let line = 1;
  for (const { value, added, removed } of changes) {
    const last = hunks.at(-1);
    if (removed) hunks.push({ line, removed: value, added: [] });
    else if (added && last !== undefined && last.line + last.removed.length === line)
      hunks[hunks.length - 1] = { ...last, added: value };
    else if (added) hunks.push({ line, removed: [], added: value });
    if (!added) line += value.length;
  }
  return hunks;
}
