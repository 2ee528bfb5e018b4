/**
 * @module Defines the three values in the `triggers` of a handler that are not ordinary revisions. They are part of the
 * triggers so that they reach every engine, other shards and later runs.
 *
 * | Marker | Where | Meaning |
 * |---|---|---|
 * | `pending` | An extra entry in the stored triggers | A step has notified the handler, which has not run since (rule C17). |
 * | Six leading zeros | A revision | `-adopt` or an import has recorded the step without changing the host (rule C18). |
 * | Sixteen zeros | A revision | An external engine has created the step as skipped, so it has no object (rule L5). |
 */
import { isEntries } from "../../values/compact-entries.ts";
import { isElements, setPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { boolValue, isNull, stringValue, tupleValue, type Value } from "../../values/value.ts";
import { listTriggers } from "./triggers.ts";

/** An entry of `triggers` that no step ever has, so that every engine finds a removed trigger in its next plan. */
export const pendingTrigger = "pending";

const onboardedPrefix = "000000";

/** The revision of every step with an object that an external engine creates as skipped. */
export const skippedRevision = "0000000000000000";

/** Checks whether a stored handler has been notified and has not run since. */
export const isMarkedAsPending = (handler: Value): boolean => listTriggers(handler).includes(pendingTrigger);

/** Returns a stored handler that runs in the next apply, even if the revisions of its steps do not change. */
export const markAsPending = (handler: Value): Value =>
  isMarkedAsPending(handler) ? handler : addTriggers(handler, [pendingTrigger]);

/**
 * Returns a pending handler that runs even if it was skipped and then loses its last step (see `runsInPlace`).
 *
 * @param revisions the revisions to add to its triggers
 */
export const markAsNotified = (handler: Value, revisions: readonly string[] = []): Value =>
  setPath(addTriggers(markAsPending(handler), revisions), at("skipped"), (skipped) =>
    isNull(skipped) ? skipped : boolValue(false),
  );

const addTriggers = (handler: Value, added: readonly string[]): Value =>
  setPath(handler, at("triggers"), ({ data }) =>
    tupleValue([...(isElements(data) ? data : []), ...added.map((one) => stringValue(one))]),
  );

/** Converts a random revision to one that stands for no change on the host. */
export const toOnboardedRevision = (revision: string): string =>
  onboardedPrefix + revision.slice(onboardedPrefix.length);

export const isOnboardedRevision = (revision: unknown): boolean =>
  typeof revision === "string" && revision.startsWith(onboardedPrefix);

/** Checks whether none of the revisions in a handler's `triggers` stands for a change. */
export function hasOnlyOnboardedRevisions({ data }: Value): boolean {
  if (isElements(data)) return data.every(hasOnlyOnboardedRevisions);
  if (isEntries(data)) return [...data.values()].every(hasOnlyOnboardedRevisions);
  return data === null || isOnboardedRevision(data);
}
