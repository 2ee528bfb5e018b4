/** @module Finds the planned changes that a reviewer does not need to read. */

import { grantsAccess, hasCheckScript, isOpenAssertion } from "../../core/index.ts";
import { isRecordedWithoutRunning } from "../../revision/onboarding-decision.ts";
import type { KeepOnHostReason } from "../../revision/plan-decision.ts";
import type { PlannedChange } from "../plan.ts";
import { classifyEffect, hasPriorObject } from "./change-effect.ts";

/** Checks whether a change only updates the state, gathers facts or passes an assertion, and needs no review. */
export function isBookkeeping(change: PlannedChange): boolean {
  const { decision, type, importing } = change;
  const hasObstacle = decision.runEvidence?.obstacle !== undefined;
  switch (classifyEffect(change)) {
    case "checked":
      return !isOpenAssertion(type, change.after) && !hasCheckScript(type, change.after);
    case "adopted":
      return importing === undefined && !hasCheckScript(type, change.after);
    case "recorded":
      // The reviewer must see that a command or handler counts as done although it never runs.
      return !hasObstacle && !isRecordedWithoutRunning(decision) && !leavesAccess(change);
    case "kept":
    case "forgotten":
      return !hasObstacle && !leavesAccess(change);
    default:
      return false;
  }
}

const leavesNothingUnmanaged: ReadonlySet<KeepOnHostReason | undefined> = new Set([
  undefined,
  "no_object",
  "shared",
  "same_object",
]);

/** Checks whether an account, a key or other access stays on a host although no step manages it any longer. */
export const leavesAccess = (change: PlannedChange): boolean =>
  !leavesNothingUnmanaged.has(change.decision.keeps) &&
  hasPriorObject(change) &&
  grantsAccess(change.type, change.before);
