/**
 * @module Tracks the later edits of a step whose list of files exists only on the host, such as `archive` and `git`.
 * Such a step has no hash of its content. It reports a fixed value for a delivered name, and a hash of the differences
 * for a changed one.
 */
import {
  type EditStatus,
  getNameBelow,
  type Plain,
  parseLaterEdits,
  removeExtraSlashes,
} from "../../framework/index.ts";

/** The hash of a name that is exactly as the step delivered it. */
export const unchangedHash = "unchanged";

/** The status of each name that is exactly as its later edits left it. */
export type EditStatuses = ReadonlyMap<string, EditStatus>;

/** Returns the names that later steps edit, relative to the `path` of the step. */
export function listEditedNames(settings: {
  readonly path: string;
  readonly later_edits: Plain | undefined;
}): readonly string[] {
  const root = removeExtraSlashes(settings.path);
  const names = parseLaterEdits(settings.later_edits).flatMap(({ path }) => getNameBelow(root, path) ?? []);
  return [...new Set(names)].filter((name) => !name.includes("\n"));
}
