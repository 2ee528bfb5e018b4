/**
 * @module Recognises changes of a handler's triggers that do not stem from a change on a host (rule C15). A step gets a
 * new revision when it is created or replaced, and loses it when it is removed, even if it performs no operation.
 */

import { decodePrivate } from "../../core/index.ts";
import { getDriftMode } from "../../revision/drift-policy.ts";
import { getRootName } from "../../revision/edits-and-drift.ts";
import { listTriggers } from "../../revision/handlers/triggers.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import type { Value } from "../../values/value.ts";
import type { PlannedInstance } from "./planned-instance.ts";
import type { RefreshedInstance } from "./stored/refresh.ts";

/** Returns the `revision` attribute of an object, or undefined if the object is null or has no such attribute. */
export const getRevision = (object: Value): Value | undefined => getFields(object)?.get("revision");

/** Returns the revision that an instance has in the state, or undefined if it is not stored. */
export const getStoredRevision = ({ existing }: PlannedInstance): unknown =>
  existing && getRevision(existing.object)?.data;

/**
 * Checks whether a change without operations also leaves its handlers alone. They must still run if the configuration
 * adopts drift or the step has moved to another address (rule C5).
 */
export function leavesHandlersIdle(step: PlannedInstance): boolean {
  const { action, drift, edits, removesNothing } = step.decision;
  // An interrupted create may have performed the operations already, and its handlers have not run since.
  if (step.hasInterruptedCreate) return false;
  // An interrupted run may have removed the object, which only a refresh would have recorded as drift.
  if (removesNothing && !wasRefreshed(step.existing!)) return false;
  if (action !== "update" && hasUnrevisedChange(step)) return false;
  return drift.length === 0 && !edits.some(({ path }) => getRootName(path) === "ssh");
}

/** Checks whether a handler is added to the state without running, so that its first revision stands for no change. */
export const isNewSkippedHandler = ({ subject, decision, planned }: PlannedInstance): boolean =>
  subject.role === "handler" && decision.action === "create" && wasSkipped(getFields(planned));

const wasRefreshed = ({ unread, object, driftMode }: RefreshedInstance): boolean =>
  !unread && (driftMode ?? getDriftMode(object)) !== "disabled";

/** Checks whether an object may have changed since it got its revision, through drift or an unfinished apply. */
export function hasUnrevisedChange({ existing, type, unsettled }: PlannedInstance): boolean {
  if (existing === undefined) return false;
  const data = decodePrivate(type.schema, existing.private);
  return unsettled || existing.stored.tainted || data.unsettled === true || data.applied.size > 0;
}

/**
 * Checks whether a handler has already run for the current state of some steps' objects.
 *
 * @param steps the instances that have managed the objects until now
 */
export function hasRunFor(handler: PlannedInstance, steps: readonly PlannedInstance[]): boolean {
  const seen = getSeenRevisions(handler);
  return steps.every((step) => {
    const revision = getStoredRevision(step);
    const isSeen =
      typeof revision !== "string" || seen.has(revision) || handler.movedRevisions?.has(revision);
    return isSeen && !hasUnrevisedChange(step);
  });
}

/** Returns the revisions in the stored triggers of a handler. */
export const getSeenRevisions = ({ existing }: PlannedInstance): ReadonlySet<unknown> =>
  new Set(existing && listTriggers(existing.object));

/**
 * Checks whether a handler is planned to run because of its triggers, although the known revisions in its old and new
 * triggers differ only in order, in idle revisions and in moved ones.
 *
 * @param after the handler's new attributes
 * @param idle the old and new revisions of the steps whose changes perform no operation
 */
export function hasOnlyIdleTriggerChanges(
  { decision, existing, movedRevisions }: Pick<PlannedInstance, "decision" | "existing" | "movedRevisions">,
  after: Value,
  idle: ReadonlySet<unknown>,
): boolean {
  const isTriggered =
    decision.action === "replace" ? decision.requiresReplace.length > 0 : decision.runEvidence?.cause;
  if (existing === undefined ? movedRevisions === undefined : !isTriggered) return false;
  const [old, now] = [existing?.object, after].map((object) =>
    (object === undefined ? [] : listTriggers(object))
      .filter((revision) => !idle.has(revision) && !movedRevisions?.has(revision))
      .sort()
      .join(),
  );
  return old === now;
}
