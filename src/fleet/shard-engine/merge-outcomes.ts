/** @module Merges the checkpoints of all shards into the outcome that a single process would have reported. */
import { providerSchema } from "../../core/index.ts";
import { summarizeOutcome } from "../../engine/apply/apply-outcome-collector.ts";
import { FailureTracker } from "../../engine/apply/failure-tracker.ts";
import { withPendingHandlers } from "../../engine/apply/pending-handlers.ts";
import { getDeletionPhase } from "../../engine/apply/shard-apply.ts";
import type { ApplyOutcome } from "../../engine/apply-outcome.ts";
import type { Project } from "../../engine/engine.ts";
import { DiagnosticCollector } from "../../engine/evaluate/diagnostic-collector.ts";
import { loadTolerantly } from "../../engine/inspect/validate.ts";
import { withMaintenanceOutcome } from "../../engine/maintenance/maintenance-outcome.ts";
import type { Plan, PlannedChange } from "../../engine/plan.ts";
import { getResourceAddress } from "../../engine/step-address.ts";
import { isNull } from "../../values/value.ts";
import type { StageCheckpoint } from "./stage-checkpoint.ts";
import { getStageKey, type StageSchedule } from "./stage-schedule.ts";

/** The plan of one shard with its latest checkpoint. */
export interface ShardProgress {
  readonly plan: Plan;
  readonly checkpoint: StageCheckpoint;
}

/**
 * Builds the outcome of a run that has ended. The changes of the stages that a shard has not finished count as not done.
 * @param shards the shards, starting with the root shard
 */
export function mergeOutcomes(
  shards: readonly ShardProgress[],
  { plan, schedule }: { readonly plan: Plan; readonly schedule: StageSchedule },
  project: Pick<Project, "configuration" | "variables">,
  schema = providerSchema,
): ApplyOutcome {
  const summary = summarizeOutcome(
    shards.flatMap(({ checkpoint }) => checkpoint.outcome),
    shards[0]!.checkpoint.outputs,
  );
  const failed = new Set(summary.failed.map(({ address }) => address));
  const remaining = shards.flatMap(({ plan: { changes }, checkpoint }) =>
    changes.filter(
      (change) => !failed.has(change.address) && getLastStage(schedule, change) > checkpoint.stage,
    ),
  );
  const unrecordedHandlers = shards.flatMap(({ plan: { changes }, checkpoint }) =>
    checkpoint.stage < 0
      ? changes
          .filter((change) => change.role === "handler" && isNull(change.before))
          .map(({ address }) => address)
      : (checkpoint.unrecordedHandlers ?? []),
  );
  const confirmed = new Set(shards.flatMap(({ checkpoint }) => [...(checkpoint.confirmed ?? [])]));
  const outcome = withMaintenanceOutcome(
    {
      ...summary,
      notDone: [...new Set([...summary.notDone, ...remaining.map(({ address }) => address)])],
      ...(unrecordedHandlers.length > 0 && { unrecordedHandlers }),
      ...(shards.some(({ checkpoint }) => checkpoint.confirmed) && { confirmed }),
    },
    plan,
  );
  if (outcome.failed.length === 0 || plan.procedure !== undefined) return outcome;
  const loaded = loadTolerantly({ ...project, provider: { schema } }, new DiagnosticCollector());
  return withPendingHandlers(outcome, plan, loaded);
}

/** Returns the stage that completes a change, or -1 if it has no action. */
function getLastStage(schedule: StageSchedule, change: PlannedChange): number {
  const { action, createFirst } = change.decision;
  if (action === "none") return -1;
  const instance = { resource: getResourceAddress(change), subject: change, loaded: undefined };
  const find = (phase: Parameters<typeof getStageKey>[2]) =>
    // Facts that other hosts read are not part of the rollout, so they are in its first batch.
    schedule.stageOf.get(getStageKey(schedule, instance, phase)) ??
    schedule.stageOf.get(getStageKey(schedule, instance, phase, 0));
  if (action !== "delete") return (createFirst ? find("destroy_deposed") : find("apply"))!;
  return (find(getDeletionPhase(change.decision, change.deposed)) || find("destroy")) ?? 0;
}

/** Counts the hosts of one shard that count towards the `max_failures` of each rollout, in the order of the schedule. */
export function countFailedHosts(
  { effects }: StageCheckpoint,
  { hostSchedules }: StageSchedule,
): readonly number[] {
  const tracker = new FailureTracker([]);
  for (const { failures } of effects) for (const failure of failures) tracker.replay(failure);
  return [...hostSchedules.keys()].map((circuit) => tracker.countFailedHosts(circuit));
}
