/**
 * @module Applies consecutive steps on one host as a batch. One SSH round trip reads their current state, and a second
 * makes and verifies the changes. Each step has the same result as if it were applied alone.
 */

import { getHostIdentity } from "../../host/login/index.ts";
import { lockKey } from "../apply/apply-lock.ts";
import { buildStepResponse } from "../apply/apply-step.ts";
import type { StepApplyContext } from "../apply/converge.ts";
import { readInitialState } from "../apply/initial-host-state.ts";
import { beginWriting } from "../apply/preflight-check.ts";
import { buildStepFailure } from "../apply/step-failure.ts";
import { reportBegin } from "../apply/step-private-data.ts";
import { settle } from "../concurrency.ts";
import type { ApplyRequest, StepBatchListener } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";
import type { MachineId } from "../stored/machine-id.ts";
import { type BatchedStep, decideMembers, selectCandidates } from "./batchable-steps.ts";
import { applyAsPipeline, type BatchedStepOutcome } from "./pipeline.ts";
import { applyAsTransaction } from "./transaction.ts";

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
  if (steps.length < 2) return;
  const keys = steps.flatMap(({ session, kind, desired }) => lockKey(context, session, kind, desired) ?? []);
  await context.locks.withLock(keys, () => applyLocked(steps, listener));
}

async function applyLocked(steps: readonly StepApplyContext[], listener: StepBatchListener): Promise<void> {
  const first = steps[0]!;
  const { context, session, kind } = first;
  const [read, machine] = await Promise.all([
    settle(Promise.all(steps.map(readInitialState))),
    context.machines.getId(session),
  ]);
  if (read.status === "rejected") {
    if (await listener.begin(1)) listener.ended(0, await buildStepFailure(first, read.reason));
    return;
  }
  const members = await decideMembers(
    steps,
    read.value.map(({ found }) => found),
  );
  const changing = members.filter(({ operations }) => operations.length > 0).length;
  const merges = kind.execution!.batch!.merge !== undefined && changing > 0;
  if (members.length === 0 || (merges && changing === 1)) return;
  const reportBegins = (): void => {
    for (const [i, { work, found }] of members.entries())
      reportBegin(work, { found, machine, directories: read.value[i]!.directories });
  };
  if (!(await listener.begin(members.length, reportBegins))) return;
  const carryOut = () =>
    reportOutcomes(members, (merges ? applyAsTransaction : applyAsPipeline)(members), machine, listener);
  if (changing === 0) return carryOut();
  beginWriting(context, session);
  await context.restarts.track(getHostIdentity(session), undefined, carryOut);
}

async function reportOutcomes(
  members: readonly BatchedStep[],
  outcomes: AsyncIterable<BatchedStepOutcome>,
  machine: MachineId | undefined,
  listener: StepBatchListener,
): Promise<void> {
  let i = 0;
  for await (const outcome of outcomes) {
    const { work, found } = members[i]!;
    listener.ended(i++, outcome && (await buildStepResponse(work, { found, machine }, outcome)));
  }
}
