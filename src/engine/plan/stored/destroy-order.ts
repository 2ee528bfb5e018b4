/** @module Orders deletions in the reverse of the creation order, except that an object is deleted after its users. */

import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import { type DependenciesByNode, sortTopologically } from "../../graph/topological-sort.ts";
import { createDependencyResolver } from "../../state/stored-dependencies.ts";
import type { PlannedInstance } from "../planned-instance.ts";
import { findObjectUsers } from "./object-users.ts";

/** Sorts instances for deletion, so that dependents come before their dependencies. */
export function sortForDestroy(
  instances: readonly PlannedInstance[],
  loaded: LoadedConfiguration,
): readonly PlannedInstance[] {
  const byResource = groupByResource(instances);
  return resourceDestroyOrder(byResource, loaded, findOwners(byResource, loaded)).flatMap(
    (resource) => byResource.get(resource)!,
  );
}

/** Maps each resource with planned deletions to the resources whose instances must be deleted first. */
export function destroyDependencies(
  byResource: ReadonlyMap<string, readonly PlannedInstance[]>,
  loaded: LoadedConfiguration,
): DependenciesByNode {
  const owners = findOwners(byResource, loaded);
  const order = resourceDestroyOrder(byResource, loaded, owners);
  const position = new Map(order.map((resource, i) => [resource, i]));
  const before = new Map<string, string[]>(order.map((resource) => [resource, []]));
  for (const [resource, dependencies] of creationDependencies(byResource, loaded)) {
    for (const dependency of new Set([...dependencies, ...(owners.get(resource) ?? [])])) {
      // The dependencies in the state and in the configuration may conflict. Keep only the edges that agree with the
      // destroy order, to avoid a cycle.
      if ((position.get(dependency) ?? -1) > position.get(resource)!) before.get(dependency)!.push(resource);
    }
  }
  return before;
}

export const groupByResource = (
  instances: readonly PlannedInstance[],
): ReadonlyMap<string, readonly PlannedInstance[]> => Map.groupBy(instances, ({ resource }) => resource);

function resourceDestroyOrder(
  byResource: ReadonlyMap<string, readonly PlannedInstance[]>,
  loaded: LoadedConfiguration,
  owners: DependenciesByNode,
): readonly string[] {
  const { ranks } = loaded.circuitOrder;
  const getRank = (name: string) => ranks.get(byResource.get(name)![0]!.subject.circuit ?? "") ?? ranks.size;
  const byRank = [...creationDependencies(byResource, loaded)].sort(([a], [b]) => getRank(a) - getRank(b));
  const dependencies = new Map(byRank);
  // An owner in an unrelated circuit counts as a dependency, so that the steps before it are still deleted after it.
  for (const [name, own] of byRank) {
    const unrelated = owners.get(name)?.filter((owner) => !dependencies.get(owner)!.includes(name));
    if (unrelated) dependencies.set(name, [...own, ...unrelated]);
  }
  // The second sort moves an owner ahead of its users if it is declared after them.
  const { names } = sortTopologically(dependencies);
  return sortTopologically(new Map(names.map((name) => [name, owners.get(name) ?? []]))).names.toReversed();
}

/** Maps each resource to the resources that manage the objects which its stored objects use. */
function findOwners(
  byResource: ReadonlyMap<string, readonly PlannedInstance[]>,
  loaded: LoadedConfiguration,
): DependenciesByNode {
  const stored = [...byResource.values()].flat().flatMap(({ existing }) => existing ?? []);
  const byUser = Map.groupBy(findObjectUsers(stored, loaded), ({ user }) => user.resource);
  return new Map([...byUser].map(([user, pairs]) => [user, pairs.map(({ owner }) => owner.resource)]));
}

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
