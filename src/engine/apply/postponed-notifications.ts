/**
 * @module Records in the state that a step has notified a handler which the run excludes. The handler's stored triggers
 * are normally out of date after such a run. They never listed a new step, however, so they would be up to date again
 * if that step were removed before the handler runs.
 */
import type { ApplyResponse } from "../../core/index.ts";
import { markAsNotified } from "../../revision/handlers/markers.ts";
import { getPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { getRevision, getSeenRevisions, getStoredRevision } from "../plan/idle-revisions.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";
import { type ApplyContext, storeInstance } from "./apply-context.ts";

/** Marks the excluded handlers of a step that has just been applied as pending. */
export function postponeNotifications(
  context: ApplyContext,
  step: PlannedInstance,
  { state }: ApplyResponse,
): void {
  if (!context.decided.excludedHandlers.has(step.subject.host)) return;
  if (getPath(state, at("applied"))?.data === false) return;
  const revision = getRevision(state)?.data;
  if (revision === getStoredRevision(step) || context.idleRevisions.has(revision)) return;
  postponeHandlers(context, step);
}

/** Does the same for a step that has changed its host, or has failed and may find nothing to do in the next apply. */
export function postponeHandlers(context: ApplyContext, step: PlannedInstance): void {
  const previous = getStoredRevision(step);
  for (const handler of context.decided.excludedHandlers.get(step.subject.host) ?? [])
    if (handler.loaded!.notifiers.includes(step.resource) && !getSeenRevisions(handler).has(previous))
      postpone(context, handler);
}

function postpone(context: ApplyContext, handler: PlannedInstance): void {
  const { object, marks, stored, private: data } = handler.existing!;
  const state = markAsNotified(object);
  storeInstance(context, handler, { state, private: data, diagnostics: [] }, marks, stored.tainted);
}
