/** @module Ranks the nodes of a dependency graph that may have cycles. */

import { type DependenciesByNode, sortTopologically } from "./topological-sort.ts";

/**
 * Numbers the nodes from zero, with dependencies first. Each rank goes to the first node of the map whose dependencies
 * all have one. Nodes that depend on each other share a rank. Every dependency must be a key of the map.
 */
export function rankNodes(dependencies: DependenciesByNode): ReadonlyMap<string, number> {
  const dependents = new Map([...dependencies.keys()].map((name): [string, string[]] => [name, []]));
  for (const [name, others] of dependencies) for (const other of others) dependents.get(other)!.push(name);
  const components = findComponents(dependencies, dependents);
  const componentOf = new Map(components.flatMap((names, i) => names.map((name) => [name, i] as const)));
  const waiting = components.map(
    (names, i) =>
      names.flatMap((name) => dependencies.get(name)!).filter((one) => componentOf.get(one) !== i).length,
  );
  // The list is in descending order, so that taking the first component is cheap.
  const ready = [...waiting.keys()].filter((i) => waiting[i] === 0).reverse();
  const ranks = new Map<string, number>();
  for (let rank = 0; ready.length > 0; rank++) {
    const names = components[ready.pop()!]!;
    for (const name of names) ranks.set(name, rank);
    for (const dependent of names.flatMap((name) => dependents.get(name)!)) {
      const i = componentOf.get(dependent)!;
      if (!ranks.has(dependent) && --waiting[i]! === 0)
        ready.splice(ready.findLastIndex((other) => other > i) + 1, 0, i);
    }
  }
  return ranks;
}

/** Returns the strongly connected components in the order of their first nodes, using Kosaraju's algorithm. */
function findComponents(
  dependencies: DependenciesByNode,
  dependents: DependenciesByNode,
): readonly (readonly string[])[] {
  const rootOf = new Map<string, string>();
  for (const root of sortTopologically(dependencies).names.toReversed()) {
    const pending = [root];
    for (const name of pending) {
      if (rootOf.has(name)) continue;
      rootOf.set(name, root);
      for (const dependent of dependents.get(name)!) pending.push(dependent);
    }
  }
  return [...Map.groupBy([...dependencies.keys()], (name) => rootOf.get(name)).values()];
}
