/**
 * @module Decides whether a handler runs. The plan's rows, the warnings, the progress events and the apply all use this
 * result. The table "Whether a handler runs" in `docs/dev/rules.md` lists the same causes in the same order.
 */

import { isIdle } from "../forecast.ts";
import { isRecordedWithoutRunning } from "../onboarding-decision.ts";
import { isRequested } from "../plan-decision.ts";
import { hasUnknownCondition, isSkipped } from "../skipped-instances.ts";
import { maintenanceRecordType } from "./maintenance-action.ts";
import { type ActionChange, getActionPhase, runsBeforeAction } from "./maintenance-change.ts";
import type { RunObstacle } from "./run-evidence.ts";

/** The reason why a handler runs. */
export type RunCause =
  "final_run" | "maintenance" | "lost_step" | "requested" | "pending" | "first_run" | "triggers";

/** The reason why a handler does not run. */
export type SkipCause =
  RunObstacle["cause"] | "unchanged" | "idle" | "removed" | "adopted" | "not_notified" | "state_only";

/**
 * The part of the apply in which a handler runs.
 *
 * - `before_steps`: the deletion of its instance, before any step.
 * - `create`, `update`: the creation or update of its instance, after the steps that notify it.
 * - `after_steps`: the deletion of its instance, which is postponed until the steps of its circuit have ended.
 */
export type RunMoment = "before_steps" | "create" | "update" | "after_steps";

/** The result of {@link decideHandlerRun}. With `may_run`, only the apply can rule out the obstacle or evaluate `when`. */
export type HandlerRun = { readonly obstacle?: RunObstacle | undefined } & (
  | { readonly outcome: "runs" | "may_run"; readonly cause: RunCause; readonly moment: RunMoment }
  | { readonly outcome: "skipped"; readonly cause: SkipCause; readonly moment?: undefined }
);

/** Ranks the evidence about the change of a handler. The first condition that holds determines the result. */
export function decideHandlerRun(change: ActionChange): HandlerRun {
  const { type, decision, after } = change;
  const { action, reasons, runEvidence: { cause, isFinal, obstacle } = {} } = decision;
  const skip = (why: SkipCause): HandlerRun => ({ outcome: "skipped", cause: why, obstacle });
  const run = (why: RunCause, moment: RunMoment): HandlerRun => {
    const isDoubtful = obstacle !== undefined || hasUnknownCondition(after);
    return { outcome: isDoubtful ? "may_run" : "runs", cause: why, moment, obstacle };
  };
  const own = action === "update" ? "update" : "create";

  if (action === "none") return skip("unchanged");
  if (isFinal && obstacle?.isCertain) return skip("missed_removal");
  if (isFinal) return run("final_run", action === "delete" ? "after_steps" : own);
  if (isIdle(decision) && action !== "delete") return skip("idle");
  if (obstacle?.isCertain) return skip(obstacle.cause);
  if (runsBeforeAction(change)) return run("maintenance", "before_steps");
  if (action === "delete") return skip("removed");
  if (cause === "lost_step") return run("lost_step", own);
  if (cause === "requested") return run("requested", own);
  if (isRecordedWithoutRunning(decision)) return skip("adopted");
  if (isSkipped(after)) return skip("not_notified");
  if (action === "update" || type === maintenanceRecordType || getActionPhase(change) === "before")
    return skip("state_only");
  // Any other creation runs the handler (rule C9).
  if (isRequested(decision)) return run("requested", own);
  if (reasons.some(({ kind }) => kind === "pending" || kind === "maintenance")) return run("pending", own);
  return run(
    action === "create" && reasons.every(({ kind }) => kind === "create") ? "first_run" : "triggers",
    own,
  );
}

/** Checks whether the deletion of an instance runs the handler, which then has only its stored settings. */
export const runsInDeletion = ({ moment }: HandlerRun): boolean =>
  moment === "before_steps" || moment === "after_steps";
