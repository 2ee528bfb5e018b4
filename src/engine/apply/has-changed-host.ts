/** @module Determines the effect of a step from the revisions of the running apply. */

import { getPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { getRevision, getStoredRevision } from "../plan/idle-revisions.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";
import type { ApplyContext } from "./apply-context.ts";

/** Checks whether a step has changed its host in this run so far. */
export function hasChangedHost({ values, idleRevisions }: ApplyContext, step: PlannedInstance): boolean {
  const before = getStoredRevision(step);
  if (step.decision.action === "delete") return !idleRevisions.has(before);
  const object = values.instance(step.resource, step.key);
  if (object === undefined) return false;
  const after = getRevision(object)?.data;
  const wasSkipped = getPath(object, at("applied"))?.data === false;
  return !wasSkipped && typeof after === "string" && after !== before && !idleRevisions.has(after);
}

/** Returns the entry of `idleRevisions` which records that the deletion of a deposed object has changed nothing. */
export const getIdleDeletionEntry = (step: PlannedInstance): string => `deposed ${getStoredRevision(step)}`;

/** Checks whether the deletion of a deposed object has changed its host. Call it only after the deletion's turn. */
export const hasDeletedDeposedObject = (
  { failureTracker, idleRevisions }: ApplyContext,
  step: PlannedInstance,
): boolean => !failureTracker.isFailedOrSkipped(step) && !idleRevisions.has(getIdleDeletionEntry(step));
