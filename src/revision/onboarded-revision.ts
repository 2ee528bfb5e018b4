/**
 * @module Marks the revisions that `-adopt` or an import assigns without changing a host (rule C18). The mark is part of the revision
 * so that it reaches the triggers of a handler in every engine, in other shards and in later runs.
 */
import { isEntries } from "../values/compact-entries.ts";
import { isElements } from "../values/nested-values.ts";
import type { Value } from "../values/value.ts";

const mark = "000000";

/** Converts a random revision to one that stands for no change on the host. */
export const toOnboardedRevision = (revision: string): string => mark + revision.slice(mark.length);

export const isOnboardedRevision = (revision: unknown): boolean =>
  typeof revision === "string" && revision.startsWith(mark);

/** Checks whether none of the revisions in a handler's `triggers` stands for a change. */
export function hasOnlyOnboardedRevisions({ data }: Value): boolean {
  if (isElements(data)) return data.every(hasOnlyOnboardedRevisions);
  if (isEntries(data)) return [...data.values()].every(hasOnlyOnboardedRevisions);
  return data === null || isOnboardedRevision(data);
}
