/** @module Orders deletions in the reverse of the creation order. */

import { groupBy } from "../../../values/group-by.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import { type DependenciesByNode, sortTopologically } from "../../graph/topological-sort.ts";
import { createDependencyResolver } from "../../state/stored-dependencies.ts";
import type { PlannedInstance } from "../planned-instance.ts";

/** Sorts instances for deletion, so that dependents come before their dependencies. */
export function sortForDestroy(
  instances: readonly PlannedInstance[],
  loaded: LoadedConfiguration,
): readonly PlannedInstance[] {
  const byResource = groupByResource(instances);
  return resourceDestroyOrder(byResource, loaded).flatMap((resource) => byResource.get(resource)!);
}

/** Maps each resource with planned deletions to the resources whose instances must be deleted first. */
export function destroyDependencies(
  byResource: ReadonlyMap<string, readonly PlannedInstance[]>,
  loaded: LoadedConfiguration,
): DependenciesByNode {
  const order = resourceDestroyOrder(byResource, loaded);
  const position = new Map(order.map((resource, i) => [resource, i]));
  const before = new Map<string, string[]>(order.map((resource) => [resource, []]));
  for (const [resource, dependencies] of creationDependencies(byResource, loaded)) {
    for (const dependency of dependencies) {
      // The dependencies in the state and in the configuration may conflict. Keep only the edges that agree with the
      // destroy order, to avoid a cycle.
      if ((position.get(dependency) ?? -1) > position.get(resource)!) before.get(dependency)!.push(resource);
    }
  }
  return before;
}

export const groupByResource = (
  instances: readonly PlannedInstance[],
): ReadonlyMap<string, readonly PlannedInstance[]> => groupBy(instances, ({ resource }) => resource);

const resourceDestroyOrder = (
  byResource: ReadonlyMap<string, readonly PlannedInstance[]>,
  loaded: LoadedConfiguration,
): readonly string[] => [...sortTopologically(creationDependencies(byResource, loaded)).names].reverse();

/**
 * Returns the creation dependencies between the given resources, merged from the state and the current configuration.
 */
function creationDependencies(
  byResource: ReadonlyMap<string, readonly PlannedInstance[]>,
  loaded: LoadedConfiguration,
): DependenciesByNode {
  const dependencies = new Map<string, readonly string[]>();
  const resolveStored = createDependencyResolver(byResource.keys());
  for (const [resource, instances] of byResource) {
    const all = new Set(loaded.resources.get(resource)?.allPredecessors);
    const stored = new Set(instances.flatMap(({ existing }) => existing?.stored.dependencies ?? []));
    for (const name of [...stored].flatMap((dependency) => resolveStored(resource, dependency))) {
      // Ignore a dependency from the state if the configuration now orders the two resources the other way around,
      // because keeping both directions would form a cycle.
      if (!all.has(name) && !loaded.resources.get(name)?.allPredecessors.includes(resource)) all.add(name);
    }
    dependencies.set(
      resource,
      [...all].filter((name) => byResource.has(name)),
    );
  }
  return dependencies;
}
