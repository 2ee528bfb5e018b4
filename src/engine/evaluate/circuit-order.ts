/** @module Computes the order in which circuits run on each host (rule X13). */

import type { Circuit, Resource } from "../../compiler/index.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import { inModule } from "../../values/address.ts";
import { compareText } from "../../values/set-order.ts";
import { rankNodes } from "../graph/rank-nodes.ts";
import { type Predecessors, sortTopologically } from "../graph/topological-sort.ts";
import { listCallers, type ModuleInstance } from "./modules/module-instance.ts";
import type { InstanceIdentity } from "./resources/instance-identity.ts";

/** The order of the circuits that have their own hosts. All maps are keyed by the circuit's full name. */
export interface CircuitOrder {
  /** The position of each circuit, in ascending order. Circuits whose steps depend on each other share a rank. */
  readonly ranks: ReadonlyMap<string, number>;
  /** The other circuits that each circuit depends on or refers to, directly or through other resources. */
  readonly dependencies: ReadonlyMap<string, ReadonlySet<string>>;
}

/** A `circuit` block in one module instance. */
export interface LoadedCircuitBlock {
  /** The `circuit` block. In a child module, its name is prefixed with the module path. */
  readonly circuit: Circuit;
  readonly module: ModuleInstance;
}

interface ResourceWithDependencies {
  readonly resource: Resource;
  readonly after: readonly string[];
  readonly predecessors: Predecessors;
}

/** Sorts circuits by their dependencies, then by file name and declaration, and lists the resources in that order. */
export function orderCircuits<R extends ResourceWithDependencies>(
  root: ModuleInstance,
  circuits: ReadonlyMap<string, LoadedCircuitBlock>,
  resources: ReadonlyMap<string, R>,
): { readonly circuitOrder: CircuitOrder; readonly resources: ReadonlyMap<string, R> } {
  const names = listDeclaredCircuits(root).filter((name) => circuits.has(name));
  const dependencies = new Map(names.map((name) => [name, new Set<string>()]));
  const latest = new Map<string, Predecessors>();
  for (const [name, { resource, predecessors }] of names.length > 1 ? [...resources].reverse() : []) {
    const own = resource.origin?.circuit ?? "";
    // A later resource of the circuit that depends on this one has already contributed its dependencies.
    if (!dependencies.has(own) || latest.get(own)?.includes(name)) continue;
    latest.set(own, predecessors);
    for (const address of predecessors.list()) {
      const { circuit = "", sharesFacts } = resources.get(address)!.resource.origin ?? {};
      // Shared facts are gathered ahead of their circuit, so `base` can list the addresses of `app` and still run first.
      if (circuit !== own && circuits.has(circuit) && !sharesFacts) dependencies.get(own)?.add(circuit);
    }
  }
  const ranks = rankNodes(new Map([...dependencies].map(([name, others]) => [name, [...others]])));
  return {
    circuitOrder: { ranks, dependencies },
    resources: names.length > 1 ? sortByRank(resources, ranks) : resources,
  };
}

/** Lists the circuits of a module. Those of a child module are at the position of its `module` block. */
function listDeclaredCircuits(module: ModuleInstance): readonly string[] {
  const { circuits, modules } = module.configuration;
  return [
    ...circuits.map(({ name, range }) => ({ range, names: [inModule(module.address, name)] })),
    ...[...modules.values()].map(({ name, range }) => ({
      range,
      names: [...(module.called(name)?.instances.values() ?? [])].flatMap(listDeclaredCircuits),
    })),
  ]
    .sort(({ range: a }, { range: b }) => compareText(a.file.name, b.file.name) || a.start - b.start)
    .flatMap(({ names }) => names);
}

function sortByRank<R extends ResourceWithDependencies>(
  resources: ReadonlyMap<string, R>,
  ranks: CircuitOrder["ranks"],
): ReadonlyMap<string, R> {
  const getRank = ({ resource }: R) => ranks.get(resource.origin?.circuit ?? "");
  const graph = new Map<string, readonly string[]>();
  for (const [address, loaded] of resources) {
    const rank = loaded.resource.origin?.sharesFacts ? undefined : getRank(loaded);
    graph.set(address, rank === undefined ? loaded.after : [`rank ${rank - 1}`, ...loaded.after]);
  }
  const byRank = Map.groupBy([...resources.keys()], (address) => getRank(resources.get(address)!));
  for (const rank of ranks.values())
    graph.set(`rank ${rank}`, [`rank ${rank - 1}`, ...(byRank.get(rank) ?? [])]);
  const addresses = sortTopologically(graph).names.filter((name) => resources.has(name));
  return new Map(addresses.map((address) => [address, resources.get(address)!]));
}

/**
 * Returns the position of an instance's circuit on its host. A circuit that is no longer configured counts as the last one.
 * The result is undefined for a resource outside circuits, and for a shared handler, whose `host` is the target of `run_on`.
 */
export const getCircuitRank = (
  ranks: CircuitOrder["ranks"],
  { circuit, host, isShared }: Pick<InstanceIdentity, "circuit" | "host" | "isShared">,
): number | undefined =>
  circuit === undefined || host === undefined || isShared ? undefined : (ranks.get(circuit) ?? ranks.size);

/** A `depends_on` entry that orders two circuits. */
export interface SuggestedDependency {
  /** The header of the block that needs the entry, such as `circuit "app"`. */
  readonly block: string;
  readonly range: SourceRange;
  /** The entry, such as `circuit.base` or `module.base`. */
  readonly reference: string;
}

/** Returns the `depends_on` entry that makes one circuit wait for another, or undefined if the language has none. */
export function suggestDependency(
  { circuits }: { readonly circuits: ReadonlyMap<string, LoadedCircuitBlock> },
  dependent: string,
  dependency: string,
): SuggestedDependency | undefined {
  const [from, to] = [listBlocks(circuits.get(dependent)!), listBlocks(circuits.get(dependency)!)];
  const depth = from.findIndex(({ address }, i) => address !== to[i]?.address);
  const [{ type, name, range }, other] = [from[depth]!, to[depth]!];
  if (type === "module" && (other.type === "circuit" || other.name === name)) return undefined;
  return { block: `${type} "${name}"`, range, reference: `${other.type}.${other.name}` };
}

/** Lists the blocks that lead from the root module to a circuit. */
const listBlocks = ({ circuit, module }: LoadedCircuitBlock) => [
  ...listCallers(module)
    .map(({ call: { name, range }, key }) => ({ type: "module", name, range, address: `${name} ${key}` }))
    .reverse(),
  { type: "circuit", name: circuit.name.split(".").at(-1)!, range: circuit.range, address: circuit.name },
];
