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

/** The direct and indirect dependencies of one node. */
export interface Predecessors {
  readonly length: number;
  includes(name: string): boolean;
  /** Returns a new list in topological order. */
  list(): string[];
}

/**
 * Returns the direct and indirect dependencies of each node. The graph must be acyclic. They are stored as ranges of the
 * topological order, so a node in a chain of any length needs only one range.
 */
export function computeTransitiveClosure(
  dependencies: DependenciesByNode,
): ReadonlyMap<string, Predecessors> {
  const { names } = sortTopologically(dependencies);
  const positions = new Map(names.map((name, position) => [name, position]));
  const all = new Map<string, Predecessors & { readonly ranges: readonly Range[] }>();
  for (const name of names) {
    const ranges = mergeRanges(
      dependencies.get(name)!.flatMap((dependency): readonly Range[] => {
        const start = positions.get(dependency);
        return start === undefined ? [] : [...(all.get(dependency)?.ranges ?? []), [start, start + 1]];
      }),
    );
    all.set(name, {
      ranges,
      length: ranges.reduce((sum, [start, end]) => sum + end - start, 0),
      includes(other) {
        const position = positions.get(other) ?? -1;
        return ranges.some(([start, end]) => start <= position && position < end);
      },
      list: () => ranges.flatMap(([start, end]) => names.slice(start, end)),
    });
  }
  return all;
}

/** Consecutive positions, excluding `end`. */
type Range = readonly [start: number, end: number];

function mergeRanges(ranges: readonly Range[]): readonly Range[] {
  const merged: Range[] = [];
  for (const range of ranges.toSorted((a, b) => a[0] - b[0])) {
    const last = merged.at(-1);
    if (last === undefined || last[1] < range[0]) merged.push(range);
    else if (last[1] < range[1]) merged[merged.length - 1] = [last[0], range[1]];
  }
  return merged;
}
