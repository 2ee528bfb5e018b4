/** @module Decides whether a new step has left its host unchanged, so that it does not notify its handlers (rule C15). */

import { getRoute } from "../../host/login/index.ts";
import { isUpToDate } from "../../revision/forecast.ts";
import { isObservable } from "../../values/schema/schema.ts";
import { editsDeliveredFile } from "../later-edits/plan-edits.ts";
import { hasUnsavedCreate } from "../read/unsaved-changes.ts";
import type { ConvergeResult } from "./converge.ts";
import type { DecodedStep } from "./decoded-step.ts";

/**
 * Checks whether a new or newly enabled step has adopted an equal object, or was skipped by a run condition.
 *
 * As for an update, it is not sufficient that the step ran no operation. An earlier attempt or another step may have made
 * the planned change, and the handlers have not run for it yet.
 */
export function isUnchangedCreate(step: DecodedStep, { idle }: ConvergeResult): boolean {
  const { context, session, kind, request, data, plannedData } = step;
  if (!step.isCreate || idle === undefined) return false;
  if (request.hasFailedAttempt || plannedData.begun || data.unsettled) return false;
  if (hasUnsavedCreate(context, session)) return false;
  if (editsDeliveredFile(context, kind, request.planned, "restored")) return false;
  // A command has no object that could differ from the plan, so its run condition decides.
  return !isObservable(kind.schema) || wasUpToDate(step);
}

/** Checks whether the object was already up to date when the plan read it. Plain OpenTofu and Terraform send no decision. */
function wasUpToDate({ context, session, request: { decision } }: DecodedStep): boolean {
  if (isUpToDate(decision)) return true;
  if (context.writes.changeCount(getRoute(session)) > 0) return false;
  if (decision === undefined) return true;
  // The plan has found the object, but could not compare it with unknown settings.
  return decision.found !== undefined && decision.existing === undefined;
}
