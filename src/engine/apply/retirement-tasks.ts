/** @module Schedules and runs the deletions on retired hosts, which follow all other tasks of an apply (rule C29). */

import { getInventory } from "../evaluate/hosts/inventory.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";
import { destroyDependencies, groupByResource } from "../plan/stored/destroy-order.ts";
import { type ApplyContext, skipBecause } from "./apply-context.ts";
import { type ApplyTaskGroup, listRetirements, type TaskGraphInput } from "./apply-task.ts";
import { destroyInstance } from "./destroy-instance.ts";

const startBarrier = "retirement";
const groupName = (resource: string): string => `${startBarrier} ${resource}`;

/** @param earlier all groups that must finish first */
export function buildRetirementGroups(
  work: TaskGraphInput,
  earlier: readonly ApplyTaskGroup[],
): readonly ApplyTaskGroup[] {
  const byResource = groupByResource(listRetirements(work));
  if (byResource.size === 0) return [];
  const groups = [...destroyDependencies(byResource, work.loaded)].map(
    ([resource, dependents]): ApplyTaskGroup => ({
      name: groupName(resource),
      after: [startBarrier, ...dependents.map(groupName)],
      tasks: byResource.get(resource)!.map((instance) => ({ taskType: "destroy_deposed", instance })),
    }),
  );
  return [
    { name: startBarrier, after: earlier.map(({ name }) => name), tasks: [], isBarrier: true },
    ...groups,
  ];
}

/** Deletes an instance of a retired host, unless its successors may not be ready. */
export async function retireInstance(context: ApplyContext, instance: PlannedInstance): Promise<void> {
  const obstacle = context.failureTracker.firstObstacle ?? findExcludedHost(context, instance);
  if (obstacle === undefined) return destroyInstance(context, instance);
  skipBecause(context, instance, `a host is only retired after all other changes, and ${obstacle}`);
}

function findExcludedHost(
  { decided, loaded }: ApplyContext,
  { subject }: PlannedInstance,
): string | undefined {
  const { failed = [], skipped = [] } = decided.plan.coverage ?? {};
  const [host] = [...failed, ...skipped.filter((name) => getInventory(loaded).has(subject.circuit, name))];
  return host && `${host} was left out`;
}
