/**
 * @module Schedules the deletion of handlers that have a final run (rule C22). Like any handler, they follow all steps
 * of their circuit, and precede the end of its maintenance.
 */

import type { PlannedInstance } from "../plan/planned-instance.ts";
import { isFinalRun } from "../plan/planned-instance.ts";
import type { ApplyTaskGroup, TaskGraphInput } from "./apply-task.ts";
import { appliedBarrierName, getCircuitFleet, getPartition } from "./instance-scheduling-groups.ts";

/**
 * Adds the task groups for the final runs of deleted handlers.
 *
 * @param applyGroups the groups that create and update instances
 * @param listBatchStart returns the groups that precede the creates and updates of a host batch
 */
export function withFinalRuns(
  applyGroups: readonly ApplyTaskGroup[],
  work: TaskGraphInput,
  listBatchStart: (circuit: string | undefined, batch: number) => readonly string[],
): readonly ApplyTaskGroup[] {
  const getBatch = (instance: PlannedInstance): number =>
    getPartition(instance, getCircuitFleet(work, instance.subject.circuit)).batch;
  const handlers = work.deletes.filter(isFinalRun).reverse();
  if (handlers.length === 0) return applyGroups;
  const latest = new Map<string, string>();
  const groups = [...Map.groupBy(handlers, (one) => `final ${one.resource} ${getBatch(one)}`)].map(
    ([name, instances]): ApplyTaskGroup => {
      const [{ circuit }, batch] = [instances[0]!.subject, getBatch(instances[0]!)];
      const members = [...work.loaded.resources].flatMap(([address, { resource }]) =>
        resource.origin?.circuit === circuit && !resource.origin?.maintenance
          ? appliedBarrierName(address, batch)
          : [],
      );
      const previous = latest.get(`${circuit} ${batch}`) ?? [];
      latest.set(`${circuit} ${batch}`, name);
      return {
        name,
        after: [...listBatchStart(circuit, batch), ...members].concat(previous),
        tasks: instances.map((instance) => ({ taskType: "destroy", instance })),
      };
    },
  );
  const delayMaintenance = (group: ApplyTaskGroup): ApplyTaskGroup => {
    const [task] = group.tasks;
    if (task?.taskType !== "apply" || !task.instance.loaded?.resource.origin?.maintenance) return group;
    const last = latest.get(`${task.instance.subject.circuit} ${getBatch(task.instance)}`);
    return last === undefined ? group : { ...group, after: [...group.after, last] };
  };
  return [...applyGroups.map(delayMaintenance), ...groups];
}
