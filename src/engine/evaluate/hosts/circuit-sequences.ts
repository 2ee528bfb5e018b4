/** @module Finds the circuits that share hosts, and therefore run one after another (rule X13). */

import { memoize } from "../../../values/memoize.ts";
import type { LoadedConfiguration, LoadedResource } from "../load-configuration.ts";
import { oncePerRun } from "../run-cache.ts";
import { getInventory } from "./inventory.ts";

/** Returns the circuits of each host in their order. Hosts with the same circuits share one list. */
export const listCircuitSequences = (loaded: LoadedConfiguration): readonly (readonly string[])[] =>
  oncePerRun(loaded.evalContext.runCache, "circuit sequences", () => {
    const { ranks } = loaded.circuitOrder;
    const byHost = new Map<string, string[]>();
    for (const name of ranks.size > 1 ? ranks.keys() : []) {
      const { circuit, module } = loaded.circuits.get(name)!;
      const { file, start, end } = circuit.hosts;
      // Circuits with the same expression have the same hosts, even if their names are not known yet.
      const hosts = getInventory(loaded).circuits.get(name)?.keys() ?? [
        `${module.address} ${file.text.slice(start, end)}`,
      ];
      for (const host of hosts) byHost.getOrInsert(host, []).push(name);
    }
    return [...new Map([...byHost.values()].map((names) => [names.join(), names])).values()];
  });

/** Returns the dependencies of a resource, and the resources of the circuits that run earlier on any of its hosts. */
export function listEarlierResources(
  loaded: LoadedConfiguration,
  { resource, allPredecessors }: LoadedResource,
): readonly string[] {
  const { circuit = "", sharesFacts } = resource.origin ?? {};
  const earlier = sharesFacts ? [] : (indexEarlierResources(loaded).get(circuit) ?? []);
  return earlier.length === 0 ? allPredecessors : [...new Set([...allPredecessors, ...earlier])];
}

const indexEarlierResources = memoize((loaded: LoadedConfiguration) => {
  const { ranks } = loaded.circuitOrder;
  const earlier = new Map([...ranks.keys()].map((name) => [name, new Set<string>()]));
  for (const names of listCircuitSequences(loaded))
    for (const name of names)
      for (const other of names) if (ranks.get(other)! < ranks.get(name)!) earlier.get(name)!.add(other);
  const byCircuit = Map.groupBy(
    [...loaded.resources.keys()],
    (address) => loaded.resources.get(address)!.resource.origin?.circuit,
  );
  return new Map(
    [...earlier].map(([name, others]) => [name, [...others].flatMap((other) => byCircuit.get(other) ?? [])]),
  );
});
