/**
 * @module Partitions a resource's instances for scheduling. Depending on the circuit's `rollout` and `order`, a
 * partition holds one host batch, one host, or all instances.
 */

import type { HostSchedule } from "../evaluate/hosts/host-schedule.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";

/** A subset of a resource's instances that start together. */
export interface InstancePartition {
  readonly batch: number;
  /**
   * The host name, if the circuit has `order = "host"`. The empty string is a catch-all for hosts that are not in any
   * batch.
   */
  readonly host: string | undefined;
}

const wholeResource: readonly InstancePartition[] = [{ batch: 0, host: undefined }];

export function listPartitions(fleet: HostSchedule | undefined): readonly InstancePartition[] {
  if (fleet === undefined) return wholeResource;
  if (fleet.order === "step")
    return Array.from({ length: fleet.batches }, (_, batch) => ({ batch, host: undefined }));
  return [{ batch: 0, host: "" }, ...[...fleet.batchOf].map(([host, batch]) => ({ batch, host }))];
}

export function getPartition(
  { subject: { host = "" } }: PlannedInstance,
  fleet: HostSchedule | undefined,
): InstancePartition {
  const batch = fleet?.batchOf.get(host);
  if (fleet === undefined || fleet.order === "step") return { batch: batch ?? 0, host: undefined };
  return batch === undefined ? { batch: 0, host: "" } : { batch, host };
}

/** Returns the name of the task group that creates or updates the instances in a partition. */
export const applyGroupName = (resource: string, partition: InstancePartition): string =>
  `make ${resource} ${formatPartition(partition)}`;

/**
 * Returns the name of the barrier that is reached once a resource has been applied in host batches 0 through `batch`.
 * Dependents wait for this single barrier instead of for each host or batch.
 */
export const appliedBarrierName = (resource: string, batch: number): string => `made ${resource} ${batch}`;

/** Returns the name of the barrier group that completes when a resource has been applied in every host batch. */
export const allAppliedBarrierName = (resource: string, fleet: HostSchedule | undefined): string =>
  appliedBarrierName(resource, (fleet?.batches ?? 1) - 1);

/** Returns the name of the barrier group that completes when all deposed objects of a resource have been deleted. */
export const deposedBarrierName = (resource: string): string => `retired ${resource}`;

/** Returns the name of the task group that deletes the deposed objects in a partition. */
export const deposedGroupName = (resource: string, partition: InstancePartition): string =>
  `retire ${resource} ${formatPartition(partition)}`;

const formatPartition = ({ batch, host }: InstancePartition): string =>
  `${batch}${host === undefined ? "" : ` ${host}`}`;

export const getCircuitFleet = (
  { hostSchedules }: { readonly hostSchedules: ReadonlyMap<string, HostSchedule> },
  circuit: string | undefined,
): HostSchedule | undefined => (circuit === undefined ? undefined : hostSchedules.get(circuit));
