/** @module Algorithms for dependency graphs: topological sorting, cycle detection and transitive closure. */

/** Maps each node to its direct dependencies. Dependencies that are not keys of the map are ignored. */
export type DependenciesByNode = ReadonlyMap<string, readonly string[]>;

export interface TopologicalOrder {
  /** The nodes, with dependencies first. Independent nodes keep their original order. */
  readonly names: readonly string[];
  /** The first cycle that was found, if any. Each node depends on the next, and the last depends on the first. */
  readonly cycle: readonly string[] | undefined;
}

/**
 * Sorts a graph topologically with a depth-first search. An edge that closes a cycle is ignored, so an order is always
 * returned.
 */
export function sortTopologically(dependencies: DependenciesByNode): TopologicalOrder {
  const names: string[] = [];
  const visited = new Set<string>();
  const done = new Set<string>();
  let cycle: readonly string[] | undefined;
  for (const root of dependencies.keys()) {
    if (done.has(root)) continue;
    const path: { readonly name: string; next: number }[] = [{ name: root, next: 0 }];
    visited.add(root);
    while (path.length > 0) {
      const at = path.at(-1)!;
      const dependency = dependencies.get(at.name)![at.next++];
      if (dependency === undefined) {
        path.pop();
        done.add(at.name);
        names.push(at.name);
      } else if (!dependencies.has(dependency) || done.has(dependency)) {
        // The dependency is outside the graph or has already been sorted.
      } else if (visited.has(dependency)) {
        const members = path.map(({ name }) => name);
        cycle ??= members.slice(members.indexOf(dependency));
      } else {
        visited.add(dependency);
        path.push({ name: dependency, next: 0 });
      }
    }
  }
  return { names, cycle };
}

/** Returns the direct and indirect dependencies of each node. The graph must be acyclic. */
export function computeTransitiveClosure(
  dependencies: DependenciesByNode,
): ReadonlyMap<string, ReadonlySet<string>> {
  const all = new Map<string, Set<string>>();
  for (const name of sortTopologically(dependencies).names) {
    const set = new Set<string>();
    for (const dependency of dependencies.get(name)!) {
      if (!dependencies.has(dependency)) continue;
      set.add(dependency);
      for (const further of all.get(dependency) ?? []) set.add(further);
    }
    all.set(name, set);
  }
  return all;
}
