/**
 * @module Schedules the deletion of deposed objects. A deposed object is deleted after its replacement and all
 * dependents have been applied, and after the dependents' own deposed objects have been deleted (rule U2). A rollout
 * moves on to its next batch of hosts without waiting for the deletion, because a dependent may be in a later batch.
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

export function buildDeposedGroups(work: TaskGraphInput): readonly ApplyTaskGroup[] {
  const { resources } = work.loaded;
  const groups: ApplyTaskGroup[] = [];
  for (const [address, instances] of groupByResource(listDeposedDeletions(work))) {
    const { resource } = resources.get(address)!;
    const dependents = listDependents(address, work.loaded).map((name) => resources.get(name)!.resource);
    const partitions = groupByPartition(work, resource, instances);
    for (const [name, { partition, tasks }] of partitions) {
      const after = dependents.flatMap((dependent) =>
        listPrerequisiteGroups(work, resource, partition, dependent),
      );
      groups.push({ name, after: [applyGroupName(address, partition), ...after], tasks });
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
    const found = partitions.get(name) ?? { partition, tasks: [] };
    found.tasks.push({ taskType: "destroy_deposed", instance });
    partitions.set(name, found);
  }
  return partitions;
}

/**
 * Given a resource that depends on deposed objects, returns its task groups that must finish before those objects can
 * be deleted.
 */
function listPrerequisiteGroups(
  work: TaskGraphInput,
  { origin }: LoadedResource["resource"],
  partition: InstanceSchedulingGroup,
  { address, origin: other }: LoadedResource["resource"],
): readonly string[] {
  const isSameCircuit = origin !== undefined && other?.circuit === origin.circuit;
  return isSameCircuit && origin.runOnce !== true && other.runOnce !== true
    ? [applyGroupName(address, partition), deposedGroupName(address, partition)]
    : [allAppliedBarrierName(address, getCircuitFleet(work, other?.circuit)), deposedBarrierName(address)];
}
