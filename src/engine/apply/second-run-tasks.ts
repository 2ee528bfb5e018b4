/**
 * @module Schedules the second run of a shared handler, which follows the deletion of its steps' deposed objects
 * (rule C28). The provider repeats all other handlers, but the steps of a shared one may be applied in other shards.
 */

import { getSeenRevisions, getStoredRevision } from "../plan/idle-revisions.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";
import { createRelevanceCheck } from "../plan/shared-handler-origins.ts";
import {
  type ApplyTask,
  listDeposedDeletions,
  listRetirements,
  type SharedHandlerTask,
  type TaskGraphInput,
} from "./apply-task.ts";
import type { DeposedGroup } from "./deposed-object-tasks.ts";
import { applyGroupName, getCircuitFleet, getPartition } from "./instance-scheduling-groups.ts";

/** Returns the instances whose deposed or retired objects are deleted after a shared handler that they notify, or used to notify. */
export function listLateDeletions(
  handler: PlannedInstance,
  work: TaskGraphInput,
): readonly PlannedInstance[] {
  const seen = getSeenRevisions(handler);
  const { notifiers, allPredecessors } = handler.loaded!;
  return [...listDeposedDeletions(work), ...listRetirements(work)].filter(
    (step) =>
      notifiers.includes(step.resource) ||
      (seen.has(getStoredRevision(step)) && allPredecessors.includes(step.resource)),
  );
}

/**
 * Builds a group for each shared handler and each host batch with late deletions.
 *
 * @param applyGroups the groups that contain the first runs
 */
export function buildSecondRunGroups(
  applyGroups: readonly DeposedGroup[],
  deposedGroups: readonly DeposedGroup[],
  work: TaskGraphInput,
): readonly DeposedGroup[] {
  if (deposedGroups.length === 0) return [];
  const groups = new Map<string, { after: Set<string>; tasks: SharedHandlerTask[]; isInBatch: boolean }>();
  for (const task of applyGroups.flatMap(({ tasks }) => tasks)) {
    if (task.taskType !== "shared_handler" || !task.staysPending) continue;
    const { instance } = task;
    const deletions = listLateDeletions(instance, work);
    const awaited = selectGroups(deposedGroups, deletions);
    const isInBatch = awaited.every((group) => group.isInBatch);
    const fleet = getCircuitFleet(work, instance.subject.circuit);
    // If a deletion has to wait for later batches, one run follows all deletions.
    const byBatch = Map.groupBy(deletions, (step) =>
      isInBatch ? getPartition(step, fleet).batch : task.batch,
    );
    const isRelevant = createRelevanceCheck(instance);
    const lastBatch = Math.max(task.batch, ...byBatch.keys());
    for (const batch of new Set([...byBatch.keys(), lastBatch])) {
      const steps = byBatch.get(batch) ?? [];
      const firstRun = applyGroupName(instance.resource, { batch, host: undefined });
      const group = groups.getOrInsert(`repeat ${instance.resource} ${batch}`, {
        after: new Set([firstRun]),
        tasks: [],
        isInBatch,
      });
      for (const { name } of selectGroups(awaited, steps)) group.after.add(name);
      group.isInBatch &&= isInBatch;
      group.tasks.push({
        taskType: "shared_handler",
        isSecondRun: true,
        instance,
        batch,
        steps: steps.filter(isRelevant),
        ...(batch === lastBatch && { allSteps: [...task.allSteps!, ...deletions.filter(isRelevant)] }),
      });
    }
  }
  return [...groups].map(([name, group]) => ({ ...group, name, after: [...group.after] }));
}

function selectGroups(
  groups: readonly DeposedGroup[],
  deletions: readonly PlannedInstance[],
): readonly DeposedGroup[] {
  const instances = new Set(deletions);
  const isSelected = (task: ApplyTask) => task.taskType === "destroy_deposed" && instances.has(task.instance);
  return groups.filter(({ tasks }) => tasks.some(isSelected));
}
