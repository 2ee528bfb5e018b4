/** @module Finds the objects that an apply removes before it reaches a read or a step (rules L2 and L5). */

import { isKeptOnRemoval, isLiveReadType, mayCover, type PlanRequest } from "../../core/index.ts";
import { memoize } from "../../values/memoize.ts";
import { isNull } from "../../values/value.ts";
import { listEarlierResources } from "../evaluate/hosts/circuit-sequences.ts";
import type { LoadedResource } from "../evaluate/load-configuration.ts";
import { hasKey } from "../evaluate/resources/instance-expansion.ts";
import type { InstanceIdentity } from "../evaluate/resources/instance-identity.ts";
import type { PlannerWorkingState } from "./planning-state.ts";
import { isAppliedAfter } from "./stored/object-users.ts";
import { skipsDestroy } from "./stored/plan-deletions.ts";
import type { RefreshedInstance } from "./stored/refresh.ts";
import { collectRemovedBlocks } from "./stored/removed-blocks.ts";

type Removals = NonNullable<PlanRequest["removals"]>;

/**
 * Returns a function that lists the objects on a host whose step or `for_each` key is no longer configured. Deletions
 * are planned last but applied first, so the provider has not seen them when it plans an instance. Only a read
 * depends on all of them. Any other instance gets the mounts.
 */
export function indexPendingRemovals(
  planning: PlannerWorkingState,
  loaded: LoadedResource,
): ((subject: InstanceIdentity) => Removals) | undefined {
  const isRead = isLiveReadType(loaded.type.name);
  if (!isRead && !hasStoredMounts(planning)) return undefined;
  const removed = [...planning.refreshed.keys()].filter((address) => !planning.loaded.resources.has(address));
  const earlier = listEarlierResources(planning.loaded, loaded).filter(
    (address) => isRead || mayCover(planning.loaded.resources.get(address)!.type.name),
  );
  const cache = getCache(planning);
  const instances = [...removed, ...earlier].flatMap((address) =>
    cache.getOrInsertComputed(address, () => listRemovedInstances(planning, address)),
  );
  const byHost = Map.groupBy(instances, ({ subject }) => subject.host);
  const uncovers = (one: RefreshedInstance, subject: InstanceIdentity) =>
    mayCover(one.type.name) &&
    !isKeptOnRemoval(one.type.name, one.object, one.private) &&
    !skipsDestroy(planning, collectRemovedBlocks(planning.loaded.configuration), one) &&
    !isAppliedAfter(one, { resource: loaded.resource.address, subject }, planning.loaded);
  return (subject) =>
    (byHost.get(subject.host) ?? [])
      .filter((one) => isRead || uncovers(one, subject))
      .map(({ type, object }) => ({ type: type.name, object }));
}

const hasStoredMounts = memoize(({ state }: PlannerWorkingState) =>
  [...state.resources.values()].some(({ type }) => mayCover(type)),
);

const getCache = memoize(
  (_: PlannerWorkingState) => new Map<string, ReturnType<typeof listRemovedInstances>>(),
);

function listRemovedInstances({ refreshed, expansions, selection }: PlannerWorkingState, address: string) {
  const expansion = expansions.get(address);
  return [...(refreshed.get(address)?.values() ?? [])].filter(
    ({ key, type, object, subject }) =>
      (expansion === undefined || !hasKey(expansion, key)) &&
      "on_remove" in type.schema.attributes &&
      !isNull(object) &&
      selection.includes(address, subject),
  );
}
