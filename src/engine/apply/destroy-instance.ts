/**
 * @module Destroys one object during an apply: a removed instance, the old half of a replacement, or a deposed object.
 */

import type { ApplyRequest, ApplyResponse } from "../../core/index.ts";
import { changesId, ownObject } from "../../core/index.ts";
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { isIdle } from "../../revision/forecast.ts";
import { drainsRemovedHost, runsBeforeAction } from "../../revision/handlers/maintenance-change.ts";
import { isCertainlyKept, recreatesObject } from "../../revision/plan-decision.ts";
import { isNull, nullValue } from "../../values/value.ts";
import { withoutSecrets } from "../evaluate/redact-diagnostics.ts";
import { createProgressReporter } from "../event.ts";
import { isFinalRun, objectName, type PlannedInstance, toActionChange } from "../plan/planned-instance.ts";
import { failedDeletionAdvice, isOnGoneHost } from "../plan/stored/plan-deletions.ts";
import {
  type ApplyContext,
  emitApplyStart,
  failInstance,
  failsAlone,
  locateDiagnostics,
  reportAll,
  skipIfBlocked,
  storeInstance,
} from "./apply-context.ts";
import { isDeletedLate, listDependents } from "./apply-task.ts";
import { storeAsPending } from "./handler-invalidation.ts";
import { getIdleDeletionEntry } from "./has-changed-host.ts";
import { runNewBeforeAction } from "./run-new-before-action.ts";
import { recordIdleRevisions } from "./untriggered-handler.ts";

export async function destroyInstance(context: ApplyContext, instance: PlannedInstance): Promise<void> {
  if (skipIfBlocked(context, instance, context.deleteDependencies.get(instance.resource) ?? [])) return;
  // A host must not be drained, or lose an object, if an earlier failure already prevents the replacement.
  const { action, runsAhead } = instance.decision;
  const isReplaced = action === "replace" || runsAhead;
  if (isReplaced && skipIfBlocked(context, instance, instance.loaded!.allPredecessors)) return;
  if (runsAhead) await runNewBeforeAction(context, instance);
  else await destroyObject(context, instance, instance.deposed);
}

/** Deletes the old object of a create-before-destroy replacement from this run or an earlier one. */
export async function destroyDeposed(context: ApplyContext, instance: PlannedInstance): Promise<void> {
  const deposed = instance.deposed ?? context.deposedKeys.get(instance);
  // Nothing was deposed, because creating the replacement failed or was skipped. That has already been reported.
  if (deposed === undefined) {
    context.idleRevisions.add(getIdleDeletionEntry(instance));
    return;
  }
  if (skipIfBlocked(context, instance, listDependents(instance.resource, context.loaded))) return;
  await destroyObject(context, instance, deposed);
}

/**
 * Deletes an object and updates the state.
 *
 * @param deposed the key of the deposed object, or undefined for the instance's current object
 */
export async function destroyObject(
  context: ApplyContext,
  instance: PlannedInstance,
  deposed: string | undefined,
): Promise<void> {
  const { store, failureTracker } = context;
  const { resource, key, existing, decision, subject } = instance;
  const emitEnd = emitApplyStart(context, instance, "delete", deposed);
  if ((deposed === undefined && context.invalidation.begin(instance)) || store.hasRemoteJournal)
    await store.durable();
  // Do not change the host if the pending handlers or the result could be lost.
  if (store.problem !== undefined) {
    emitEnd("apply_errored");
    failInstance(context, instance, [store.problem]);
    return;
  }
  const isForgotten = context.decided.forgotten.has(objectName(instance));
  const shared = context.decided.verdicts.get(objectName(instance))?.kept;
  const response = isForgotten
    ? createForgetResponse(instance)
    : await requestDelete(context, instance, shared, deposed !== undefined);
  const problems =
    existing === undefined
      ? response.diagnostics
      : withoutSecrets(response.diagnostics, existing.object, existing.marks);
  if (isNull(response.state) && isDeletedLate(instance)) storeAsPending(store, instance);
  else if (isNull(response.state)) store.remove(resource, key, deposed);
  else if (deposed === undefined)
    storeInstance(context, instance, response, existing!.marks, existing!.stored.tainted);
  // Flush the pending handler to storage before anything else runs on the host. After a crash, the next
  // run then sees that the handler still has to run.
  if (subject.role === "handler") await store.durable();
  if (hasErrors(response.diagnostics)) {
    const change = toActionChange(instance);
    const because = `${subject.address} ${runsBeforeAction(change) || isFinalRun(instance) ? "failed" : "could not be destroyed"}`;
    if (!failsAlone(instance, problems)) failureTracker.recordFailure(instance, because);
    // A retry needs the other circuits as they were, for example a load balancer that still lists the host.
    if (drainsRemovedHost(change)) failureTracker.blockOtherCircuits(instance, because);
    emitEnd("apply_errored", { copies: response.copies });
    const isUnreachable = problems.some(({ code }) => code === "host-unreachable");
    const advice = isOnGoneHost(instance) && isUnreachable ? [unreachableHostError(instance)] : [];
    failInstance(context, instance, [...problems, ...advice]);
    return;
  }
  reportAll(context, locateDiagnostics(instance, problems));
  if (decision.action === "delete") recordIdleRevisions(context, instance, response);
  if (response.isHostUntouched) context.idleRevisions.add(getIdleDeletionEntry(instance));
  const kept = isCertainlyKept(decision) || response.kept === true || isForgotten;
  emitEnd("apply_complete", {
    kept,
    idle: response.idle === "not_needed",
    skipReason: response.skipReason,
    copies: response.copies,
  });
  if (decision.action === "delete") context.counter.count(kept ? "kept" : "deleted");
  else if (deposed === undefined && !kept && subject.role !== "handler")
    context.counter.recordOldObjectDeleted(instance);
}

const requestDelete = (
  { provider, events }: ApplyContext,
  { type, subject, existing, planned, plannedPrivate, decision }: PlannedInstance,
  shared: ApplyRequest["kept"],
  isDeposed: boolean,
): Promise<ApplyResponse> =>
  provider.applyResource({
    type: type.name,
    instance: subject,
    prior: existing!.object,
    planned: nullValue(type.objectType),
    config: nullValue(type.objectType),
    ...(existing!.login === undefined ? {} : { login: existing!.login }),
    sensitivePaths: existing!.marks.map(({ path }) => path),
    onProgress: createProgressReporter(events, subject),
    checked: true,
    kept: shared,
    isDeposed,
    ...(subject.role === "handler" && { decision }),
    isRecreated: recreatesObject(decision),
    keepsAccess: decision.action === "replace" && !changesId({ before: existing!.object, after: planned }),
    ...((decision.keeps === "host_replaced" || (subject.role === "handler" && isIdle(decision))) && {
      kept: [ownObject],
    }),
    plannedPrivate: decision.action === "delete" ? plannedPrivate : existing!.private,
  });

const unreachableHostError = ({ subject, existing }: PlannedInstance): Diagnostic =>
  errorDiagnostic(
    "host-object-removal-failed",
    "Failed to remove objects from an unreachable host",
    failedDeletionAdvice(subject, existing!.object),
  );

/**
 * Returns a synthetic provider response that removes the instance from the state without touching the host. It is used
 * when another instance still manages the same object, such as the same file.
 */
const createForgetResponse = ({ type }: PlannedInstance): ApplyResponse => ({
  state: nullValue(type.objectType),
  private: new Uint8Array(),
  diagnostics: [],
  isHostUntouched: true,
});
