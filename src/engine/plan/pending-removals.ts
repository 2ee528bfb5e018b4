/** @module Finds the objects that an apply removes before it reaches a read, such as `stat` (rule L2). */

import type { PlanRequest } from "../../core/index.ts";
import { groupBy } from "../../values/group-by.ts";
import { memoize } from "../../values/memoize.ts";
import { isNull } from "../../values/value.ts";
import { listEarlierResources } from "../evaluate/hosts/circuit-sequences.ts";
import type { LoadedResource } from "../evaluate/load-configuration.ts";
import { hasKey } from "../evaluate/resources/instance-expansion.ts";
import type { PlannerWorkingState } from "./planning-state.ts";

type Removals = NonNullable<PlanRequest["removals"]>;

/**
 * Returns a function that lists the objects on a host whose step or `for_each` key is no longer configured. Deletions
 * are planned last but applied first, so the provider has not seen them when it plans a read.
 */
export function indexPendingRemovals(
  planning: PlannerWorkingState,
  read: LoadedResource,
): (host: string | undefined) => Removals {
  const removed = [...planning.refreshed.keys()].filter((address) => !planning.loaded.resources.has(address));
  const cache = getCache(planning);
  const instances = [...removed, ...listEarlierResources(planning.loaded, read)].flatMap((address) => {
    if (!cache.has(address)) cache.set(address, listRemovedInstances(planning, address));
    return cache.get(address)!;
  });
  const byHost = groupBy(instances, ({ subject }) => subject.host);
  return (host) => (byHost.get(host) ?? []).map(({ type, object }) => ({ type: type.name, object }));
}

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
