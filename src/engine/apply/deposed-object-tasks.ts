/**
 * @module Schedules the deletion of deposed objects. A deposed object is deleted after its replacement and all
 * dependents have been applied, and after the dependents' own deposed objects have been deleted (rule U2). In a rollout,
 * the deletion is part of its host's batch, unless it has to wait for the hosts of later batches.
 */

import type { LoadedResource } from "../evaluate/load-configuration.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";
import { groupByResource } from "../plan/stored/destroy-order.ts";
import {
  type ApplyTask,
  type ApplyTaskGroup,
  listDependents,
  listDeposedDeletions,
  type TaskGraphInput,
} from "./apply-task.ts";
import {
  allAppliedBarrierName,
  applyGroupName,
  deposedBarrierName,
  deposedGroupName,
  getCircuitFleet,
  getPartition,
  type InstanceSchedulingGroup,
} from "./instance-scheduling-groups.ts";

export interface DeposedGroup extends ApplyTaskGroup {
  /** Whether the next batch of a rollout waits for the group. */
  readonly isInBatch?: boolean;
}

export function buildDeposedGroups(work: TaskGraphInput): readonly DeposedGroup[] {
  const { resources } = work.loaded;
  const groups: DeposedGroup[] = [];
  for (const [address, instances] of groupByResource(listDeposedDeletions(work))) {
    const { resource } = resources.get(address)!;
    const dependents = listDependents(address, work.loaded).map((name) => resources.get(name)!.resource);
    const isInBatch = dependents.every((dependent) => followsPerBatch(resource, dependent));
    const partitions = groupByPartition(work, resource, instances);
    for (const [name, { partition, tasks }] of partitions) {
      const after = dependents.flatMap((dependent) =>
        listPrerequisiteGroups(work, resource, partition, dependent),
      );
      groups.push({ name, after: [applyGroupName(address, partition), ...after], tasks, isInBatch });
    }
    groups.push({
      name: deposedBarrierName(address),
      after: [...partitions.keys()],
      tasks: [],
      isBarrier: true,
    });
  }
  return groups;
}

/**
 * Groups the deletions of a resource's deposed objects by host or by rollout batch. The result is keyed by task group
 * name.
 */
function groupByPartition(
  work: TaskGraphInput,
  { address, origin }: LoadedResource["resource"],
  instances: readonly PlannedInstance[],
): ReadonlyMap<
  string,
  { readonly partition: InstanceSchedulingGroup; readonly tasks: readonly ApplyTask[] }
> {
  const fleet = getCircuitFleet(work, origin?.circuit);
  const partitions = new Map<
    string,
    { readonly partition: InstanceSchedulingGroup; readonly tasks: ApplyTask[] }
  >();
  for (const instance of instances) {
    const partition = getPartition(instance, fleet);
    const name = deposedGroupName(address, partition);
    const found = partitions.getOrInsertComputed(name, () => ({ partition, tasks: [] }));
    found.tasks.push({ taskType: "destroy_deposed", instance });
  }
  return partitions;
}

/** Checks whether the instances of a dependent rely only on the objects of their own batch. */
const followsPerBatch = (
  { origin }: LoadedResource["resource"],
  { origin: other }: LoadedResource["resource"],
): boolean => origin !== undefined && other?.circuit === origin.circuit && !origin.runOnce && !other.runOnce;

/**
 * Given a resource that depends on deposed objects, returns its task groups that must finish before those objects can
 * be deleted.
 */
function listPrerequisiteGroups(
  work: TaskGraphInput,
  resource: LoadedResource["resource"],
  partition: InstanceSchedulingGroup,
  dependent: LoadedResource["resource"],
): readonly string[] {
  const { address, origin } = dependent;
  // A shared handler has one group for the whole batch, even with `order = "host"`.
  const applied = origin?.isShared ? { ...partition, host: undefined } : partition;
  return followsPerBatch(resource, dependent)
    ? [applyGroupName(address, applied), deposedGroupName(address, partition)]
    : [allAppliedBarrierName(address, getCircuitFleet(work, origin?.circuit)), deposedBarrierName(address)];
}
