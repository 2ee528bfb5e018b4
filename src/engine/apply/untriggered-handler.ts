/**
 * @module Skips a handler at apply time if the steps that notify it were expected to change but did not. The handler is
 * written back to the state without being run.
 */

import { type ApplyResponse, getRestoreName } from "../../core/index.ts";
import { hasErrors } from "../../diagnostics/diagnostic.ts";
import { isIdle, isUpToDate, performedNoOperation } from "../../revision/forecast.ts";
import { getActionPhase } from "../../revision/handlers/maintenance-change.ts";
import { withRunEvidence } from "../../revision/handlers/run-evidence.ts";
import { isSkipped } from "../../revision/skipped-instances.ts";
import { getPath, setPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { nullValue } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import {
  getRevision,
  hasOnlyIdleTriggerChanges,
  isNewSkippedHandler,
  leavesHandlersIdle,
} from "../plan/idle-revisions.ts";
import { type PlannedInstance, toActionChange } from "../plan/planned-instance.ts";
import type { ApplyContext } from "./apply-context.ts";
import type { ApplyTimePlan } from "./apply-time-plan.ts";

/**
 * Re-plans a handler during the apply, and skips it if none of the steps that notify it actually changed. A handler is
 * never skipped if its last run failed or the user forced it to run, for example with `-replace`.
 *
 * @returns the response to save for the skipped handler, or undefined if the handler must run
 */
export async function skipUntriggeredHandler(
  { provider, idleRevisions }: Pick<ApplyContext, "provider" | "idleRevisions">,
  instance: PlannedInstance,
  plan: ApplyTimePlan,
): Promise<ApplyResponse | undefined> {
  const { decision, subject, existing, type } = instance;
  const { config } = plan;
  const isUntriggered = () =>
    !instance.hasPendingNotification && hasOnlyIdleTriggerChanges(instance, config, idleRevisions);
  if (instance.movedRevisions !== undefined && isInactive(instance))
    return isUntriggered() ? recordWithoutRunning({ provider, idleRevisions }, instance, plan) : undefined;
  // An empty `requiresReplace` means that the user forced the replacement or the last apply failed, so the handler must
  // run.
  const isReplaced = decision.action === "replace" && decision.requiresReplace.length > 0;
  if (subject.role !== "handler" || !(isReplaced || isIdle(decision))) return undefined;
  // A `before` action has already run when its instance was deleted, so it needs the new revision.
  const isBeforeAction = getActionPhase(toActionChange(instance)) === "before";
  if (isBeforeAction && !(isIdle(decision) && isUntriggered())) return undefined;
  const { object, private: priorPrivate } = existing!;
  const prior = isUntriggered()
    ? setPath(object, at("triggers"), () => getPath(config, at("triggers"))!)
    : object;
  const { planned, requiresReplace, ...response } = await provider.planResource({
    type: type.name,
    prior,
    config,
    priorPrivate,
  });
  if (hasErrors(response.diagnostics) || requiresReplace.length > 0) return undefined;
  // A handler that has lost its last step runs in an update, which does not force replacement.
  if (decision.runEvidence?.cause && response.decision.runEvidence?.cause) return undefined;
  // A handler that restores files may have to discard those of an earlier one.
  if (valuesEqual(planned, prior) && getRestoreName(prior) === undefined)
    return { state: prior, private: priorPrivate, diagnostics: [] };
  return provider.applyResource({
    type: type.name,
    prior,
    config,
    planned,
    plannedPrivate: response.private,
  });
}

const isInactive = ({ existing }: PlannedInstance): boolean =>
  existing === undefined || isSkipped(existing.object);

/** Creates the instance of a handler that inherits all its notifications from other handlers (rule C21). */
async function recordWithoutRunning(
  { provider, idleRevisions }: Pick<ApplyContext, "provider" | "idleRevisions">,
  { type, decision }: PlannedInstance,
  { config, planned, plannedPrivate }: ApplyTimePlan,
): Promise<ApplyResponse> {
  const response = await provider.applyResource({
    type: type.name,
    prior: nullValue(type.objectType),
    config,
    planned,
    plannedPrivate,
    decision: withRunEvidence(decision, {
      obstacle: { cause: "inherited", reason: "another handler has already run", isCertain: true },
    }),
  });
  idleRevisions.add(getRevision(response.state)?.data);
  return response;
}

/**
 * Records the revisions of a step whose change has done nothing on its host, so that they do not trigger a handler. A
 * step whose object the plan expected to change does trigger its handlers, because an earlier step must have made the change.
 */
export function recordIdleRevisions(
  { idleRevisions, shard }: Pick<ApplyContext, "idleRevisions" | "shard">,
  instance: PlannedInstance,
  { state, idle, isHostUntouched }: ApplyResponse,
): void {
  const { decision, existing, subject } = instance;
  if (isNewSkippedHandler(instance)) idleRevisions.add(getRevision(state)?.data);
  // The plan has not confirmed this for a command, or for an object that an earlier step might have changed.
  const isUnchangedCreate =
    isHostUntouched === true && decision.action !== "replace" && !shard?.repeated.has(instance);
  if (!isIdle(decision) && !isUnchangedCreate) return;
  if (subject.role === "handler" || !leavesHandlersIdle(instance)) return;
  if (isUpToDate(decision) && !performedNoOperation(idle)) return;
  for (const object of [existing?.object, state]) idleRevisions.add(object && getRevision(object)?.data);
}
