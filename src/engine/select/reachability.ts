/**
 * @module Follows references, ordering and handler notifications between resources, to find the additional resources
 * that options such as `-target` and `-exclude` affect.
 */
import { createDependencyResolver } from "../state/stored-dependencies.ts";
import {
  isSharedHandler,
  type SelectableResource,
  type StateResourcesByAddress,
} from "./selectable-resources.ts";

export type AllOrNamedHosts = "all" | readonly string[];

/**
 * Returns a resource's neighbours in the dependency graph, such as its dependencies or the handlers that it notifies.
 */
export type RelatedResourcesLookup = (from: SelectableResource) => readonly SelectableResource[];

export interface ResourceRelations {
  /**
   * Returns all resources that must be applied before the given resource, according to the configuration or the state.
   */
  readonly earlier: RelatedResourcesLookup;
  readonly later: RelatedResourcesLookup;
  /** Returns the resources whose values a resource refers to. */
  readonly used: RelatedResourcesLookup;
  readonly users: RelatedResourcesLookup;
  /** Returns the steps that notify a handler. */
  readonly notifiers: RelatedResourcesLookup;
  readonly notified: RelatedResourcesLookup;
}

/**
 * Builds lookup functions for the dependencies, references and handler notifications between resources.
 * @param candidates the resources, keyed by address
 */
export function buildRelations(
  candidates: ReadonlyMap<string, SelectableResource>,
  state: StateResourcesByAddress,
): ResourceRelations {
  const resolveDependency = createDependencyResolver(new Set(candidates.keys()));
  const all = (addresses: Iterable<string> = []) =>
    [...addresses].flatMap((one) => candidates.get(one) ?? []);
  const earlier: RelatedResourcesLookup = ({ address, configured }) => {
    const instances = [...(state.resources.get(address)?.instances.values() ?? [])];
    // Most instances share one list, so removing the repeated lists first is much faster.
    const stored = [...new Set([...new Set(instances.map(({ dependencies }) => dependencies))].flat())];
    return all(
      new Set([
        ...(configured?.allPredecessors ?? []),
        ...stored.flatMap((one) => resolveDependency(address, one)),
      ]),
    );
  };
  const used: RelatedResourcesLookup = ({ configured }) => all(configured?.uses);
  const notifiers: RelatedResourcesLookup = ({ configured }) => all(configured?.notifiers);
  const notified = invertRelation(notifiers, candidates);
  const later = invertRelation(earlier, candidates);
  // The `notify` list of a deleted step is no longer available, so select every handler in the same `circuit` block. A
  // selected handler still runs only if the step used to notify it.
  const handlersAfter: RelatedResourcesLookup = ({ circuit, role }) =>
    [...candidates.values()].filter(
      (one) =>
        role === "step" && one.role === "handler" && one.circuit === circuit && one.configured !== undefined,
    );
  return {
    earlier,
    later,
    used,
    users: invertRelation(used, candidates),
    notifiers,
    notified: (step) => (step.configured === undefined ? handlersAfter(step) : notified(step)),
  };
}

/**
 * Returns a lookup that follows graph edges in reverse, for example from a resource to its dependents. The reverse
 * index is built on first use.
 */
function invertRelation(
  relation: RelatedResourcesLookup,
  candidates: ReadonlyMap<string, SelectableResource>,
): RelatedResourcesLookup {
  let sources: Map<SelectableResource, SelectableResource[]> | undefined;
  return (to) => {
    if (sources === undefined) {
      sources = new Map([...candidates.values()].map((candidate) => [candidate, []]));
      for (const from of candidates.values()) for (const one of relation(from)) sources.get(one)!.push(from);
    }
    return sources.get(to) ?? [];
  };
}

/**
 * The resources that are found by following dependency edges from a starting set, and the hosts on which each resource
 * is affected.
 */
export class ReachableResources {
  readonly #hosts = new Map<SelectableResource, "all" | Set<string>>();

  /**
   * Traverses the dependency graph from `seeds`. A seed is included in the result only if an edge leads to it. An edge
   * between steps in the same `circuit` block links instances on the same host, whereas an edge to another block
   * includes all of that block's hosts.
   */
  constructor(
    seeds: Iterable<readonly [SelectableResource, AllOrNamedHosts]>,
    relation: RelatedResourcesLookup,
  ) {
    const pending = [...seeds];
    for (const [from, hosts] of pending) {
      if (hosts !== "all" && hosts.length === 0) continue;
      for (const to of relation(from))
        pending.push([to, this.#add(to, staysOnHost(from, to) ? hosts : "all")]);
    }
  }

  /**
   * Checks whether following the dependency edges led to a resource on the given host. If `host` is undefined, the
   * resource must be included on all hosts.
   */
  has(candidate: SelectableResource, host: string | undefined): boolean {
    const hosts = this.#hosts.get(candidate);
    return hosts === "all" || (host !== undefined && hosts?.has(host) === true);
  }

  /** Records that a resource is included on the given hosts, and returns the hosts that were newly added. */
  #add(candidate: SelectableResource, hosts: AllOrNamedHosts): AllOrNamedHosts {
    const known = this.#hosts.get(candidate) ?? new Set<string>();
    if (known === "all") return [];
    const added = hosts === "all" ? hosts : hosts.filter((host) => !known.has(host));
    this.#hosts.set(candidate, added === "all" ? added : new Set([...known, ...added]));
    return added;
  }
}

const staysOnHost = (a: SelectableResource, b: SelectableResource): boolean =>
  a.circuit === b.circuit && !isSharedHandler(b) && !usesRunOnce(a, b) && !usesRunOnce(b, a);

/** Checks whether a resource refers to a `run_once` step, whose single instance provides its values to all hosts. */
const usesRunOnce = (user: SelectableResource, { address, configured }: SelectableResource): boolean =>
  configured?.resource.origin?.runOnce === true && user.configured?.uses.includes(address) === true;
