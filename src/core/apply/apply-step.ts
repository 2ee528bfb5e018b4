/** @module Applies one step on its own, with the later edits of the files that it delivers. */

import type { StepKind } from "../../resources/framework/kind.ts";
import { getFields } from "../../values/nested-values.ts";
import { isUnknown } from "../../values/value.ts";
import { settle } from "../concurrency.ts";
import { mayBeUnconfirmed, rollBackAbandoned } from "../guards/abandoned-change.ts";
import { findDeclaredChange } from "../guards/change-to-protect.ts";
import type { GuardedChange } from "../guards/find-guarded-change.ts";
import { hasOwnRollback } from "../guards/kind-safeguards.ts";
import { protectChange } from "../guards/protect-change.ts";
import { convergeOrDeferStart } from "../handlers/deferred-start.ts";
import { applyLaterEdits, reapplyLaterEdits } from "../later-edits/apply-edits.ts";
import { concealLaterEdits, hasLaterEdits } from "../later-edits/conceal-edits.ts";
import { assertUnchangedSincePlan } from "../preflight/preflight-check.ts";
import type { ApplyRequest, ApplyResponse } from "../provider.ts";
import { type ProviderContext, toDiagnostic } from "../provider-context.ts";
import { removeReturnedEdits, saveForLaterEdits } from "../restore/index.ts";
import { applyInBatch } from "../step-batch/apply-step-batch.ts";
import { assertNotStopped } from "./apply-lock.ts";
import { failureResponse } from "./apply-response.ts";
import { asCreate, type DecodedStep, decodeStep } from "./decoded-step.ts";
import { createListener, executeSteps, type StepStrategy } from "./execute-steps.ts";
import { hasMoved, needsRecreation } from "./moved-instance.ts";
import { removeStep } from "./remove-step.ts";
import { startStep } from "./started-step.ts";

/** Creates or updates the file, package or other object that a step manages. Failures are returned as diagnostics. */
export async function applyStep(
  context: ProviderContext,
  kind: StepKind,
  request: ApplyRequest,
): Promise<ApplyResponse> {
  try {
    const { prior, planned, plannedPrivate } = request;
    await removeReturnedEdits(context, request, removeStep);
    const step = decodeStep(concealLaterEdits(context, kind, prior, planned, plannedPrivate), kind, request);
    const applyAlone = async (): Promise<ApplyResponse> => {
      const responses: (ApplyResponse | undefined)[] = [];
      await executeSteps(
        [step],
        () => prepareAlone(step, context),
        createListener((one) => responses.push(one)),
      );
      return responses[0]!;
    };
    // The embedded engine has already offered the step to a batch.
    return await (context.engine === "embedded" ? applyAlone() : applyInBatch(step, applyAlone));
  } catch (error) {
    return failureResponse(request, toDiagnostic(error));
  }
}

/** @param unconcealed the context whose reads do not hide the later edits */
async function prepareAlone(decoded: DecodedStep, unconcealed: ProviderContext): Promise<StepStrategy> {
  assertNotStopped(unconcealed);
  const { request } = decoded;
  const declared = await findDeclaredChange(decoded, decoded.desired);
  const current = await withoutAbandonedChange(decoded, declared);
  const moved = hasMoved(current);
  const mayBeRecreated = moved && isUnknown(getFields(request.planned)!.get("revision")!);
  const [started] = await Promise.all([
    startStep(current),
    mayBeRecreated ? undefined : assertUnchangedSincePlan({ ...decoded, context: unconcealed }, request),
  ]);
  const recreate = moved && needsRecreation(started);
  // A delivery and its later edits are one unconfirmed change, because the file may need the edits to allow the login.
  const guarded = hasLaterEdits(request.planned) ? declared : undefined;
  const step = { ...(recreate ? asCreate(started) : started), isProtected: guarded !== undefined };
  const modify = async () => {
    await saveForLaterEdits(step, unconcealed.facts);
    return convergeOrDeferStart(step, step.found).then(
      (result) => applyLaterEdits(step, result, unconcealed.facts),
      (error) => reapplyLaterEdits(step, error),
    );
  };
  return {
    steps: [{ ...started, recreate }],
    apply: async (report) => report(await settle(guarded ? protectChange(step, guarded, modify) : modify())),
  };
}

/** Rolls back an abandoned change first. The plan may have seen its content, so the object need no longer exist. */
async function withoutAbandonedChange(
  work: DecodedStep,
  declared: GuardedChange | undefined,
): Promise<DecodedStep> {
  const { kind, desired, request } = work;
  const isGuarded = mayBeUnconfirmed(work, desired, declared);
  const hasRolledBack = isGuarded && (await rollBackAbandoned(work));
  // An interrupted create can also be rolled back by the host's timer, an earlier step or the kind's own read.
  const mayBeUndone = (isGuarded || hasOwnRollback(kind)) && work.plannedData.begun;
  if (request.decision === undefined || !(hasRolledBack || mayBeUndone)) return work;
  const { found: _, ...decision } = request.decision;
  return { ...work, request: { ...request, decision } };
}
