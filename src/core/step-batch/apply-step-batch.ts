/**
 * @module Applies consecutive steps on one host as a batch. One SSH round trip reads their current state. A pipeline
 * or a transaction then makes and verifies the changes. Each step has its own result.
 */

import type { DecodedStep } from "../apply/decoded-step.ts";
import { executeSteps, type StepStrategy } from "../apply/execute-steps.ts";
import { fitsPipeline } from "../operations/pipeline-operations.ts";
import type { ApplyRequest, StepBatchListener } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";
import { decideMembers, selectCandidates } from "./batchable-steps.ts";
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

async function prepareBatch(steps: readonly DecodedStep[]): Promise<StepStrategy | undefined> {
  const members = await decideMembers(steps);
  if (members.length === 0) return undefined;
  const changing = members.filter(({ operations }) => operations.length > 0);
  const merged = mergeOperations(changing);
  if (merged ? changing.length === 1 : !changing.every(({ operations }) => operations.every(fitsPipeline)))
    return undefined;
  return {
    steps: members.map(({ work, found }) => ({ ...work, found })),
    apply: (report) =>
      merged ? applyAsTransaction(members, merged, report) : applyAsPipeline(members, report),
  };
}
