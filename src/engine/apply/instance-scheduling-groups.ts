/**
 * @module Splits a resource's instances into groups that are scheduled together. Depending on the `rollout` and `order`
 * settings, a group covers one batch of hosts, a single host, or all hosts.
 */

import type { PlannedInstance } from "../plan/planned-instance.ts";
import type { HostRolloutSchedule } from "../rollout/host-schedule.ts";

/** A subset of a resource's instances that start together. */
export interface InstanceSchedulingGroup {
  readonly batch: number;
  /**
   * The host name if hosts proceed independently (`order = "host"`), and undefined otherwise. The empty string stands
   * for all hosts that are not in a rollout batch.
   */
  readonly host: string | undefined;
}

const wholeResource: readonly InstanceSchedulingGroup[] = [{ batch: 0, host: undefined }];

export function listPartitions(fleet: HostRolloutSchedule | undefined): readonly InstanceSchedulingGroup[] {
  if (fleet === undefined) return wholeResource;
  if (fleet.order === "step")
    return Array.from({ length: fleet.batches }, (_, batch) => ({ batch, host: undefined }));
  return [{ batch: 0, host: "" }, ...[...fleet.batchOf].map(([host, batch]) => ({ batch, host }))];
}

export function getPartition(
  { subject: { host = "" } }: PlannedInstance,
  fleet: HostRolloutSchedule | undefined,
): InstanceSchedulingGroup {
  const batch = fleet?.batchOf.get(host);
  if (fleet === undefined || fleet.order === "step") return { batch: batch ?? 0, host: undefined };
  return batch === undefined ? { batch: 0, host: "" } : { batch, host };
}

/** Returns the name of the task group that creates or updates a resource on one host or one batch of hosts. */
export const applyGroupName = (resource: string, partition: InstanceSchedulingGroup): string =>
  `make ${resource} ${formatPartition(partition)}`;

/**
 * Returns the name of the scheduler barrier that is reached once a resource has been applied in rollout batches 0
 * through `batch`. Dependents wait for this one barrier instead of waiting for each host separately.
 */
export const appliedBarrierName = (resource: string, batch: number): string => `made ${resource} ${batch}`;

/** Returns the name of the scheduler barrier that is reached once a resource has been applied on all hosts. */
export const allAppliedBarrierName = (resource: string, fleet: HostRolloutSchedule | undefined): string =>
  appliedBarrierName(resource, (fleet?.batches ?? 1) - 1);

/**
 * Returns the name of the scheduler barrier that is reached once all of a resource's deposed objects have been deleted.
 */
export const deposedBarrierName = (resource: string): string => `retired ${resource}`;

/** Returns the name of the task group that deletes a resource's deposed objects on one host or one batch of hosts. */
export const deposedGroupName = (resource: string, partition: InstanceSchedulingGroup): string =>
  `retire ${resource} ${formatPartition(partition)}`;

export const formatPartition = ({ batch, host }: InstanceSchedulingGroup): string =>
  `${batch}${host === undefined ? "" : ` ${host}`}`;

export const getCircuitFleet = (
  { hostSchedules }: { readonly hostSchedules: ReadonlyMap<string, HostRolloutSchedule> },
  circuit: string | undefined,
): HostRolloutSchedule | undefined => (circuit === undefined ? undefined : hostSchedules.get(circuit));
