/** @module The activity that applies one stage of one shard. */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { planHasChanges } from "../../engine/index.ts";
import { createLeaseLostError } from "../../engine/state/backend/reservation.ts";
import { BackendError } from "../../engine/state/state-backend.ts";
import type { Shard } from "../shard.ts";
import {
  applyStage,
  countFailedHosts,
  initialCheckpoint,
  type StageCheckpoint,
  withFatalErrors,
} from "../shard-engine/index.ts";
import { createFleetMaintenanceStore } from "../storage/fleet-maintenance-store.ts";
import type { ShardLease } from "../storage/fleet-storage.ts";
import { retryDuringOutages } from "../storage/retry-during-outages.ts";
import { openScratchState } from "../storage/scratch-state.ts";
import { type ActivityContext, getShard, withLease, withShardOptions } from "./activity-context.ts";
import { markApplyStage } from "./apply-marker.ts";
import { checkApprovalStage, listApprovalStages } from "./approval-stages.ts";
import { checkShardZone } from "./plan-shard-activity.ts";
import type { Approval, StageResult } from "./protocol.ts";
import { type FleetPlan, getScratchPrefix, type RunRecords, type StageHistory } from "./run-records.ts";
import { markStageFinished, readEarlierStages, readForeignEffects } from "./stage-order.ts";

/** The codes of the errors that another attempt would get too. */
const permanentCodes = new Set(["stored-plan-invalid", "stage-out-of-order", "shard-reservation-lost"]);

/**
 * Applies a stage of the approved plan, and stores the shard's checkpoint. The caller must have verified the
 * approval's signature.
 */
export async function runApplyStage(
  context: ActivityContext,
  id: string,
  stage: number,
  approval: Approval,
): Promise<StageResult> {
  const shard = getShard(context, id);
  const refusal = checkShardZone(context, shard);
  if (refusal !== undefined) return stopRun(context.records, id, refusal);
  try {
    const plan = await context.records.readPlan(approval.plan);
    const unapproved = checkApprovalStage(
      listApprovalStages(context.request, plan.combined),
      stage,
      approval,
    );
    if (unapproved !== undefined) return await stopRun(context.records, id, unapproved);
    const earlier = await readEarlierStages(context.records, plan, id, stage);
    // A cancelled stage still has to record what an interrupted attempt has done, so it waits for its lease.
    const checkpoint = await withLease(context, id, (lease) =>
      applyUnderLease(context, { shard, stage, plan, lease, earlier }),
    ).catch((error: unknown) => readFinishedCheckpoint(context.records, id, stage, error));
    if (!checkpoint.isFatal) await markStageFinished(context.records, { id, stage }, earlier, checkpoint);
    return {
      isFatal: checkpoint.isFatal,
      failedHosts: countFailedHosts(checkpoint, plan.combined.schedule),
      ...(isIncomplete(checkpoint) && { isIncomplete: true }),
    };
  } catch (error) {
    if (error instanceof BackendError && permanentCodes.has(error.diagnostic.code))
      return stopRun(context.records, id, error.diagnostic);
    throw error;
  }
}

/**
 * Returns the checkpoint if the reservation has ended after the stage, and otherwise rethrows the error. A worker that
 * resumes after the end of its run must not change the run's results.
 */
async function readFinishedCheckpoint(
  records: RunRecords,
  id: string,
  stage: number,
  error: unknown,
): Promise<StageCheckpoint> {
  const isReleased = error instanceof BackendError && error.diagnostic.code === "shard-reservation-lost";
  const stored = isReleased ? await records.read("checkpoints", id) : undefined;
  if (stored === undefined || stored.record.stage < stage) throw error;
  return stored.record;
}

const isIncomplete = ({ outcome }: StageCheckpoint): boolean =>
  outcome.some((entry) =>
    entry.kind === "diagnostic"
      ? entry.diagnostic.severity === "error"
      : entry.kind === "failure" || entry.kind === "skip",
  );

async function stopRun(records: RunRecords, id: string, error: Diagnostic): Promise<StageResult> {
  const stored = await records.read("checkpoints", id);
  await records.write(
    "checkpoints",
    id,
    withFatalErrors(stored?.record ?? initialCheckpoint, [error]),
    stored?.version ?? null,
  );
  return { isFatal: true, failedHosts: [] };
}

interface LeasedStage {
  readonly shard: Shard;
  readonly stage: number;
  readonly plan: FleetPlan;
  readonly lease: ShardLease;
  readonly earlier: StageHistory;
}

async function applyUnderLease(
  context: ActivityContext,
  { shard, stage, plan, lease, earlier }: LeasedStage,
): Promise<StageCheckpoint> {
  const { records, request } = context;
  const { id } = shard;
  const stored = await records.read("checkpoints", id);
  const checkpoint = stored?.record ?? initialCheckpoint;
  if (checkpoint.isFatal || checkpoint.stage > stage) return checkpoint;
  // A cancelled stage skips its tasks. Otherwise, access to Temporal would be enough to skip a canary batch and continue.
  const signal = earlier.wasCancelled ? AbortSignal.abort() : context.signal;
  const effectsVersion = (await records.read("effects", id))?.version ?? null;
  const references = plan.shards.get(id)!;
  const inputs = {
    recording: await records.readBlob(references.recording!),
    approved: (await records.readBlob(references.plan)).plan!,
    foreignEffects: await readForeignEffects(records, { id, checkpoint }, earlier),
    applyTime: await agreeOnApplyTime(records),
  };
  if (request.procedure === undefined && planHasChanges(inputs.approved))
    await markApplyStage(records.objects, request.id);
  const saveCheckpoint = async (next: StageCheckpoint): Promise<void> => {
    const hasNewEffects = next.effects.length > checkpoint.effects.length;
    const isSaved =
      (!hasNewEffects || (await records.write("effects", id, next.effects, effectsVersion))) &&
      (await records.write("checkpoints", id, next, stored?.version ?? null));
    if (!isSaved) throw createLeaseLostError(`Another worker has continued the shard ${id}.`);
  };
  // If a short outage ended the attempt, the results of its running commands would be lost.
  const objects = retryDuringOutages(context.storage.objects, lease.lost);
  const store = createFleetMaintenanceStore(objects, context.project, lease.lost);
  const procedure = request.procedure === undefined ? undefined : { store, drained: await store.read() };
  const backend = procedure
    ? await openScratchState(objects, getScratchPrefix(request.id, id), lease.token)
    : lease.backend;
  return withShardOptions(context, { shard, imports: references.imports, phase: "apply", lease }, (options) =>
    applyStage({
      ...options,
      ...inputs,
      ...{ stage, checkpoint, saveCheckpoint, signal },
      shard: id,
      schedule: plan.combined.schedule,
      backend,
      procedure: procedure && { ...procedure, cleanup: options.connections.cleanup },
      lost: lease.lost,
      parallelism: request.parallelism,
    }),
  );
}

/** Returns the time at which the first stage of any shard has started. */
async function agreeOnApplyTime(records: RunRecords): Promise<Date> {
  for (;;) {
    const stored = await records.read("times", "apply");
    if (stored !== undefined) return stored.record;
    await records.write("times", "apply", new Date(), null);
  }
}
