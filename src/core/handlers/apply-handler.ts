/** @module Applies the instance of a handler, and runs it according to `decideHandlerRun`. */

import { getSshBlock } from "../../host/login/index.ts";
import { ownObject } from "../../model/created-keys.ts";
import { includesKey } from "../../model/key.ts";
import { isWithdrawn } from "../../model/needs.ts";
import { toConfigRequest } from "../../resources/framework/hook-requests.ts";
import type { HostCheck } from "../../resources/framework/host-check.ts";
import type { ActionKind } from "../../resources/framework/kind.ts";
import { noChangeDecision } from "../../revision/decide-instance-action.ts";
import { markIdle } from "../../revision/forecast.ts";
import { areTriggersEquivalent, runsInPlace } from "../../revision/handlers/compare-triggers.ts";
import { decideHandlerRun, type HandlerRun } from "../../revision/handlers/decide-handler-run.ts";
import {
  hasOnlyOnboardedRevisions,
  isMarkedAsPending,
  markAsPending,
} from "../../revision/handlers/markers.ts";
import type { RunEvidence } from "../../revision/handlers/run-evidence.ts";
import { assignRevision } from "../../revision/revision.ts";
import { getFields, getStringAt } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { isNull, type Value } from "../../values/value.ts";
import { deletedResponse, failureResponse, prependDiagnostics, resolveId } from "../apply/apply-response.ts";
import { removeStep } from "../apply/remove-step.ts";
import { type ChangeProgress, createProgress } from "../change/host-change.ts";
import { updateCredentialHashes } from "../credentials/credential-hashes.ts";
import { restoreCredentials, undeletableError } from "../credentials/restore-credentials.ts";
import { isEnabledObject } from "../forecast/instance-transition.ts";
import { isDeclaredGone } from "../host-lifecycle/forget-gone-host.ts";
import { hasUndeclaredSecrets } from "../hosts/undeclared-secrets.ts";
import type { ApplyRequest, ApplyResponse } from "../provider.ts";
import {
  findSession,
  getSession,
  InstanceFailure,
  type ProviderContext,
  toDiagnostic,
} from "../provider-context.ts";
import {
  abandonHandler,
  finishHandler,
  type RestoringHandler,
  recordHandler,
  removeReturnedEdits,
} from "../restore/index.ts";
import { withWriteOnly } from "../stored/write-only-settings.ts";
import { plainObject, withPlain } from "../terraform-value-conversion.ts";
import {
  encodeActionPrivate,
  getDeletionCause,
  isBeforeAction,
  withBeforeActionAdvice,
  withCauseVariable,
} from "./before-action.ts";
import { hasDeferredStart } from "./deferred-start.ts";
import { getFinalRunNeed, getHandlerObject, mayHaveFinalRun } from "./final-runs.ts";
import { recordReplacement } from "./replaced-handlers.ts";
import { runAction, type SkippedAction } from "./run-action.ts";
import { recordDeletedHandler, takeUnchangedHandler } from "./unchanged-triggers.ts";

const notNeeded: SkippedAction = { idle: "not_needed" };
const notTriggered: SkippedAction = { ...notNeeded, skipReason: "none of its steps has changed the host" };

/** Applies the resource that a handler compiles to. A failed run is not recorded, so the next apply retries it. */
export async function applyHandler(
  context: ProviderContext,
  kind: ActionKind,
  request: ApplyRequest,
): Promise<ApplyResponse> {
  const { planned } = request;
  recordReplacement(context, request);
  const candidate = takeUnchangedHandler(context, kind, request);
  const unchanged = candidate && !hasDeferredStart(context, kind, planned) ? candidate : undefined;
  const { outcome, cause } = decideAtApply(context, request, unchanged !== undefined);
  const progress = createProgress(context, request, hasUndeclaredSecrets(kind.schema, request));
  const restoring = recordHandler(context, kind, request);
  const failure = await removeReturnedEdits(context, request, removeStep).catch(toDiagnostic);
  if (failure) return failureResponse(request, failure);
  if (cause === "final_run") return applyFinalRun(context, kind, request, restoring, progress);
  await abandonHandler(context, request, progress.note);
  if (isNull(planned)) {
    recordDeletedHandler(context, kind, request);
    return deleteAction(context, kind, request, progress);
  }
  try {
    const isPending = outcome !== "skipped";
    const settings = withWriteOnly(kind.schema, plainObject(planned), request.config);
    let skip = cause === "idle" ? notTriggered : undefined;
    if (isPending) {
      if (await hasObstacle(context, kind, request)) skip = notNeeded;
      else
        skip = await runAction(
          context,
          kind,
          request,
          { settings, login: getSshBlock(planned), restoring },
          progress,
        );
    }
    await finishHandler(context, restoring, request, isPending, progress.note);
    // The revision of a new `before` action triggers the `after` actions, so it must pass on a change.
    const hasNotRun = !isPending && cause !== "state_only";
    const recorded = await recordAction(context, kind, request, hasNotRun, unchanged);
    return { ...recorded, diagnostics: progress.warnings, ...skip };
  } catch (error) {
    return prependDiagnostics(progress.warnings, failureResponse(request, toDiagnostic(error)));
  }
}

/**
 * Repeats the decision of the plan with the final triggers. A replacement arrives as a deletion and a creation, and plain
 * OpenTofu and Terraform send no decision. The obstacle is left to {@link hasObstacle}.
 *
 * @param hasSameTriggers whether the handler has already run for its final triggers
 */
function decideAtApply(
  context: ProviderContext,
  request: ApplyRequest,
  hasSameTriggers: boolean,
): HandlerRun {
  const { type, prior: before, planned: after, decision: planned } = request;
  const action = getRequestedAction(request);
  const runEvidence = collectRunEvidence(context, request, action);
  const requested = { ...noChangeDecision, action, runEvidence } as const;
  const decision = hasSameTriggers ? markIdle(requested) : requested;
  // A step that has changed the host contrary to the plan still notifies its handlers.
  const isUnchanged =
    action === "create" &&
    planned?.onboarding?.outcome === "recorded" &&
    hasOnlyOnboardedRevisions(getFields(after)!.get("triggers")!);
  const onboarding = isUnchanged ? planned.onboarding : undefined;
  return decideHandlerRun({
    type,
    before,
    after,
    decision: onboarding ? { ...decision, onboarding } : decision,
  });
}

type RequestedAction = "create" | "update" | "delete";

function getRequestedAction({ prior, planned }: ApplyRequest): RequestedAction {
  if (isNull(planned)) return "delete";
  return isNull(prior) ? "create" : "update";
}

/** Combines the evidence of the plan with the evidence in the objects of an apply request. */
function collectRunEvidence(
  context: ProviderContext,
  request: ApplyRequest,
  action: RequestedAction,
): RunEvidence {
  const { prior, planned, decision } = request;
  const evidence = decision?.runEvidence;
  let isFinal = evidence?.isFinal === true && !evidence.obstacle?.isCertain;
  let cause: RunEvidence["cause"];
  if (action === "create") cause = evidence?.cause;
  if (action === "update") {
    const hasLostStep = !isBeforeAction(planned) && runsInPlace(plainObject(prior), plainObject(planned));
    if (hasLostStep) cause = "lost_step";
    else if (infersFinalRun(context, request)) isFinal = true;
  }
  return isFinal ? { cause, isFinal } : { cause };
}

/** Checks whether plain OpenTofu or Terraform disables a notified handler, and has removed no step of its service. */
function infersFinalRun(context: ProviderContext, request: ApplyRequest): boolean {
  const { type, prior: before, planned: after } = request;
  const handler = { type, before, after };
  const isModuleDisabled = getFields(after)!.get("disable_in_place")?.data === true;
  if (context.engine !== "standalone" || !isModuleDisabled || !mayHaveFinalRun(handler)) return false;
  const isNotified =
    isEnabledObject(before) &&
    !areTriggersEquivalent(plainObject(before).triggers ?? null, plainObject(after).triggers ?? null);
  const withdrawn = context.walk.withdrawn.get(findSession(context, getSshBlock(before))) ?? [];
  if (!isNotified && !isMarkedAsPending(before)) return false;
  return !isWithdrawn([], withdrawn, getFinalRunNeed(handler)!.claims);
}

/** @param unchanged the deleted instance of a handler that keeps its revision */
async function recordAction(
  context: ProviderContext,
  kind: ActionKind,
  request: ApplyRequest,
  hasNotRun: boolean,
  unchanged?: Value,
): Promise<Pick<ApplyResponse, "state" | "private">> {
  const { planned } = request;
  const plain = plainObject(planned);
  const object = withPlain(kind.schema, planned, { ...plain, id: resolveId(kind, plain) });
  return {
    state: assignRevision(object, {
      kept: unchanged && getStringAt(unchanged, at("revision")),
      onboarding: hasNotRun ? request.decision?.onboarding : undefined,
    }),
    private: await updateCredentialHashes(context, kind, planned, encodeActionPrivate(context, planned)),
  };
}

/**
 * Runs a handler that is being deleted or disabled (rule C22). It is not verified, because its checks were written for
 * the removed objects.
 */
async function applyFinalRun(
  context: ProviderContext,
  kind: ActionKind,
  request: ApplyRequest,
  restoring: RestoringHandler | undefined,
  progress: ChangeProgress,
): Promise<ApplyResponse> {
  const { type, prior: before, planned: after } = request;
  const object = getHandlerObject({ before, after });
  const login = request.login ?? getSshBlock(object);
  try {
    const settings = plainObject(object);
    const idle = await reportsProblem(context, login, getFinalRunNeed({ type, before, after })!.check!);
    const skip = idle
      ? notNeeded
      : await runAction(context, kind, request, { settings, login, restoring, isFinal: true }, progress);
    await finishHandler(context, restoring, request, false, progress.note);
    const recorded = isNull(after)
      ? deletedResponse(request)
      : await recordAction(context, kind, request, idle);
    return { ...recorded, diagnostics: progress.warnings, ...skip };
  } catch (error) {
    const command = request.instance
      ? `: conn3x state rm '${request.instance.address}'`
      : ' "state rm" on this resource.';
    const advice = `The handler runs because a step that notified it was removed. To discard it and leave its files as they are now, run${command}`;
    const failure = toDiagnostic(error);
    const detail = `${failure.detail}\n\n${advice}`;
    const response = failureResponse(request, { ...failure, detail });
    // Its steps have left the state, so only the mark shows a plain engine that the handler must still run.
    return prependDiagnostics(
      progress.warnings,
      isNull(after) ? { ...response, state: markAsPending(before) } : response,
    );
  }
}

/** Checks whether the obstacle that the plan has found holds. For an unmet need with a check, the host decides (rule C20). */
async function hasObstacle(
  context: ProviderContext,
  kind: ActionKind,
  { decision, planned }: ApplyRequest,
): Promise<boolean> {
  const { need, isCertain = false } = decision?.runEvidence?.obstacle ?? {};
  // Plain OpenTofu and Terraform send no decision, but have already deleted the steps that are withdrawn.
  const withdrawn = context.walk.withdrawn.get(findSession(context, getSshBlock(planned)));
  if (need === undefined && withdrawn === undefined) return isCertain;
  const needs = kind.needs?.(toConfigRequest(kind, plainObject(planned))) ?? [];
  const doubtful = needs.find((one, index) => {
    if (withdrawn === undefined) return index === need;
    return one.check !== undefined && isWithdrawn([], withdrawn, one.claims);
  });
  const check = doubtful?.check;
  return check ? reportsProblem(context, getSshBlock(planned), check) : isCertain;
}

async function reportsProblem(
  context: ProviderContext,
  login: Value | undefined,
  check: HostCheck,
): Promise<boolean> {
  const session = getSession(context, login);
  return check.evaluate(await context.facts.read(session, check.kind, check.object, "verify")).length > 0;
}

/** Deletes the instance of an action. Only a `before` action runs at this point, with its stored settings (rule C16). */
async function deleteAction(
  context: ProviderContext,
  kind: ActionKind,
  request: ApplyRequest,
  progress: ChangeProgress,
): Promise<ApplyResponse> {
  const { prior, plannedPrivate, kept = [] } = request;
  const cause = includesKey(kept, ownObject) ? undefined : getDeletionCause(prior, plannedPrivate);
  if (cause === undefined) return prependDiagnostics(progress.warnings, deletedResponse(request));
  const login = request.login ?? getSshBlock(prior);
  try {
    const restored = await restoreCredentials(context, kind, { prior, private: plannedPrivate }, "delete");
    if (restored.isIncomplete) throw new InstanceFailure(undeletableError(kind, restored));
    const settings = withCauseVariable(plainObject(restored.object), cause);
    await runAction(context, kind, request, { settings, login }, progress);
  } catch (error) {
    const failure = toDiagnostic(error);
    // The plan does not read the host of an action, so only the apply finds out that the host is gone.
    if (cause === "change" || !isDeclaredGone(context, login)) {
      const response = failureResponse(request, withBeforeActionAdvice(failure, prior, cause));
      return prependDiagnostics(progress.warnings, {
        ...response,
        private: encodeActionPrivate(context, prior),
      });
    }
  }
  return prependDiagnostics(progress.warnings, deletedResponse(request));
}
