/** @module The order of a sharded apply, which all shards follow. */
import type { ApplyTask } from "../../engine/apply/apply-task.ts";
import type { CircuitMember } from "../../engine/apply/failure-tracker.ts";
import { getCircuitFleet } from "../../engine/apply/instance-scheduling-groups.ts";
import type { ChangePhase } from "../../engine/apply/shard-apply.ts";
import type { DependenciesByNode } from "../../engine/graph/topological-sort.ts";
import type { PlannedInstance } from "../../engine/plan/planned-instance.ts";
import type { HostRolloutSchedule } from "../../engine/rollout/host-schedule.ts";

/**
 * Divides the tasks of a fleet into stages. The shards run a stage independently of each other, and all of them finish it
 * before the next stage starts.
 */
export interface StageSchedule {
  /** The rollouts of the whole fleet, by circuit. */
  readonly hostSchedules: ReadonlyMap<string, HostRolloutSchedule>;
  readonly members: readonly CircuitMember[];
  /** See `ApplyContext.deleteDependencies`. A failed deletion must also block those of other shards. */
  readonly deleteDependencies: DependenciesByNode;
  /** The stage of each task group, by the result of {@link getStageKey}. */
  readonly stageOf: ReadonlyMap<string, number>;
  /** The rollout batches after the first, in the order in which they start. */
  readonly batchStarts: readonly BatchStart[];
  /** The last stage of each shard that takes part in the apply, by shard ID. */
  readonly lastStageOf: ReadonlyMap<string, number>;
  /** The resources whose new values other shards need. */
  readonly exported: ReadonlySet<string>;
  /** The SSH addresses of the machines that a shard changes although they are not its hosts. */
  readonly visitedMachines: ReadonlySet<string>;
}

export interface BatchStart {
  readonly circuit: string;
  readonly batch: number;
  /** The stage at whose beginning the failed hosts are counted. */
  readonly stage: number;
}

export type InstanceTask = Exclude<ApplyTask, { readonly taskType: "start_host_batch" }>;

/** The properties of an instance that determine its stages. */
type StagedInstance = Pick<PlannedInstance, "resource" | "loaded"> & { readonly subject: CircuitMember };

/**
 * Identifies the task group that contains one phase of an instance.
 * @param batch the rollout batch, if it is not the one that contains the instance's host
 */
export function getStageKey(
  schedule: Pick<StageSchedule, "hostSchedules">,
  { resource, subject: { circuit, host = "" }, loaded }: StagedInstance,
  phase: ChangePhase,
  batch?: number,
): string {
  const isInRollout = phase !== "apply" || !loaded?.resource.origin?.sharesFacts;
  const own = isInRollout ? getCircuitFleet(schedule, circuit)?.batchOf.get(host) : 0;
  return `${phase} ${batch ?? own ?? 0} ${resource}`;
}

export const getTaskPhase = ({ taskType }: InstanceTask): ChangePhase =>
  taskType === "destroy" || taskType === "destroy_deposed" ? taskType : "apply";

export function getTaskStageKey(schedule: Pick<StageSchedule, "hostSchedules">, task: InstanceTask): string {
  if (task.taskType !== "shared_handler") return getStageKey(schedule, task.instance, getTaskPhase(task));
  const key = getStageKey(schedule, task.instance, "apply", task.batch);
  return task.isSecondRun ? `repeat ${key}` : key;
}
