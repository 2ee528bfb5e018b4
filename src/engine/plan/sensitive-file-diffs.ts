/**
 * @module Hides the file diffs of a plan that could reveal a sensitive value. The provider cannot do this completely,
 * because it plans one instance at a time and OpenTofu does not tell it which values are sensitive.
 */
import { type FileDiff, hideFileDiff, isContentAttribute } from "../../revision/file-diff.ts";
import { getFields } from "../../revision/proposed-new-state.ts";
import { containsAnyMark } from "../../values/marks.ts";
import type { Value } from "../../values/value.ts";
import type { PlannedChange } from "../plan.ts";

/**
 * Hides the diffs of each step that has a sensitive setting. If another step writes a sensitive value to the same file,
 * diffs that quote existing lines are hidden too. For example, adding a JSON member adds a comma to the previous line.
 */
export function hideSensitiveFileDiffs(changes: readonly PlannedChange[]): readonly PlannedChange[] {
  if (changes.every(({ decision }) => decision.fileDiffs === undefined)) return changes;
  const filesWithSecrets = new Set(
    changes
      .filter((change) => listSecrets(change).length > 0)
      .flatMap((change) => listAttributes(change).filter(([name]) => name === "path"))
      .map(([, path]) => path.data),
  );
  return changes.map((change) => {
    const { fileDiffs } = change.decision;
    if (fileDiffs === undefined) return change;
    const secrets = listSecrets(change);
    const hide = (diff: FileDiff): FileDiff => {
      const mayQuoteSecret = diff.removedLines > 0 && filesWithSecrets.has(diff.path ?? null);
      if (secrets.length === 0 && !mayQuoteSecret) return diff;
      const { path, ...hidden } = hideFileDiff(diff, "sensitive");
      const isPathSecret = secrets.some(({ data }) => typeof data === "string" && path?.includes(data));
      return path === undefined || isPathSecret ? hidden : { path, ...hidden };
    };
    return { ...change, decision: { ...change.decision, fileDiffs: fileDiffs.map(hide) } };
  });
}

const listAttributes = ({ before, after }: PlannedChange): readonly (readonly [string, Value])[] =>
  [before, after].flatMap((object) => [...(getFields(object) ?? [])]);

/** Returns the sensitive values of a step. The flag `secret_intact` stands for the write-only content of a file. */
const listSecrets = (change: PlannedChange): readonly Value[] =>
  listAttributes(change)
    .filter(
      ([name, value]) =>
        value.data !== null &&
        (name === "secret_intact" || (isContentAttribute(name) && containsAnyMark(value))),
    )
    .map(([, value]) => value);
