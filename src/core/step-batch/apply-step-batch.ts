/**
 * @module Applies consecutive steps on one host as a batch. One SSH round trip reads their current state. A pipeline
 * or a transaction then makes and verifies the changes. Each step has its own result.
 */

import type { DecodedStep } from "../apply/decoded-step.ts";
import { createListener, executeSteps, type StepStrategy } from "../apply/execute-steps.ts";
import { settle } from "../concurrency.ts";
import { hasLaterEdits } from "../later-edits/conceal-edits.ts";
import { fitsPipeline } from "../operations/pipeline-operations.ts";
import { assertUnchangedSincePlan } from "../preflight/preflight-check.ts";
import type { ApplyRequest, ApplyResponse, StepBatchListener } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";
import { type BatchOutcomes, createBatchQueue } from "./batch-queue.ts";
import { decideMembers, findQueueKey, selectCandidates } from "./batchable-steps.ts";
import { applyAsPipeline } from "./pipeline.ts";
import { applyAsTransaction, mergeOperations } from "./transaction.ts";

/**
 * Applies the leading requests of the list as one batch, up to the first request that cannot be batched. Each response
 * is reported to the listener.
 */
export async function applyStepBatch(
  context: ProviderContext,
  requests: readonly ApplyRequest[],
  listener: StepBatchListener,
): Promise<void> {
  const steps = selectCandidates(context, requests);
  if (steps.length >= 2) await executeSteps(steps, () => prepareBatch(steps), listener);
}

const enqueue = createBatchQueue(async (steps: readonly DecodedStep[]) => {
  const outcomes: BatchOutcomes<ApplyResponse>[number][] = [];
  // A step that is applied alone reports the failed check.
  const checks = await settle(Promise.all(steps.map((step) => assertUnchangedSincePlan(step, step.request))));
  const { context } = steps[0]!;
  if (checks.status === "fulfilled" && !context.stopping.aborted)
    await applyStepBatch(
      context,
      steps.map(({ request }) => request),
      createListener((value) => outcomes.push(value && { status: "fulfilled", value })),
    );
  return outcomes;
});

/** Applies a request of an external engine, together with the concurrent ones that would wait for the same lock. */
export async function applyInBatch(
  step: DecodedStep,
  applyAlone: () => Promise<ApplyResponse>,
): Promise<ApplyResponse> {
  const { desired, request } = step;
  // Such a step has a context of its own.
  const hasEdits = hasLaterEdits(request.prior, request.planned);
  return enqueue(hasEdits ? undefined : await findQueueKey(step, desired, request.planned), step, applyAlone);
}

async function prepareBatch(steps: readonly DecodedStep[]): Promise<StepStrategy | undefined> {
  const members = await decideMembers(steps);
  if (members.length === 0) return undefined;
  const changing = members.filter(({ operations }) => operations.length > 0);
  const merged = mergeOperations(changing);
  const canBatch = merged
    ? changing.length > 1
    : changing.every(({ operations }) => operations.every(fitsPipeline));
  if (!canBatch) return undefined;
  return {
    steps: members.map(({ work, found }) => ({ ...work, found })),
    apply: (report) =>
      merged ? applyAsTransaction(members, merged, report) : applyAsPipeline(members, report),
  };
}
