/** @module Gives the planner of one shard a view of the instances in the whole fleet. */

import type { InstanceKey } from "../../values/address.ts";
import { memoize } from "../../values/memoize.ts";
import type { LoadedResource } from "../evaluate/load-configuration.ts";
import {
  hasKey,
  type InstanceExpansion,
  listAllInstanceKeys,
} from "../evaluate/resources/instance-expansion.ts";
import { getInstanceSubject } from "../evaluate/resources/instance-identity.ts";
import type { PlannedInstance } from "./planned-instance.ts";
import type { PlannerWorkingState } from "./planning-state.ts";

const noInstances: readonly PlannedInstance[] = [];

/** Callers cache their indexes by the identity of a list, so each pair of lists is joined only once. */
const join = memoize((own: readonly PlannedInstance[]) =>
  memoize((foreign: readonly PlannedInstance[]) => [...own, ...foreign]),
);

/**
 * Returns the planned instances of a resource, followed by those that have been imported from other shards.
 *
 * @param needsAll whether the caller requires the instances of other shards, so that they have to be imported
 */
export function listFleetInstances(
  { planned, shard }: Pick<PlannerWorkingState, "planned" | "shard">,
  resource: string,
  needsAll: boolean,
): readonly PlannedInstance[] {
  const own = planned.get(resource) ?? noInstances;
  const foreign = needsAll ? shard?.importResource(resource) : shard?.findImported(resource);
  return foreign === undefined || foreign.length === 0 ? own : join(own)(foreign);
}

/** Returns the keys of an imported resource that belong to other shards, are excluded and have never been applied. */
export function listUnappliedForeignKeys(
  { shard, selection }: Pick<PlannerWorkingState, "shard" | "selection">,
  { resource }: LoadedResource,
  expansion: InstanceExpansion,
): readonly InstanceKey[] {
  const imported = selection.isPartial ? shard?.findImported(resource.address) : undefined;
  if (imported === undefined || resource.mode === "data") return [];
  const known = new Set([...expansion.owned!.keys, ...imported.map(({ key }) => key)]);
  return listAllInstanceKeys(expansion).filter(
    (key) =>
      !known.has(key) &&
      !selection.includes(resource.address, getInstanceSubject(resource, resource.address, key, expansion)),
  );
}

/** Returns the imported instances that are no longer configured, but that the run does not delete. */
export const listForeignPendingRemovals = ({
  shard,
  expansions,
}: Pick<PlannerWorkingState, "shard" | "expansions">) =>
  [...expansions].flatMap(([resource, expansion]) =>
    (shard?.findImported(resource) ?? [])
      .filter(({ key }) => !hasKey(expansion, key))
      .map(({ subject, planned }) => ({ ...subject, before: planned })),
  );
