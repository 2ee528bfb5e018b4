/** @module Defines the relations between resources, and computes the resources that are reachable through them. */
import { createDependencyResolver } from "../state/stored-dependencies.ts";
import type { SelectableResource, StoredResources } from "./selectable-resources.ts";

export type AllOrNamedHosts = "all" | readonly string[];

/** A function that returns the resources that are related to a given resource. */
export type RelatedResourcesLookup = (from: SelectableResource) => readonly SelectableResource[];

export interface ResourceRelations {
  /** Returns all resources that precede a resource, according to the configuration or the state. */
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
 * Builds the relations between resources.
 *
 * @param candidates the resources, keyed by address
 */
export function buildRelations(
  candidates: ReadonlyMap<string, SelectableResource>,
  state: StoredResources,
): ResourceRelations {
  const resolveDependency = createDependencyResolver(new Set(candidates.keys()));
  const all = (addresses: Iterable<string> = []) =>
    [...addresses].flatMap((one) => candidates.get(one) ?? []);
  const earlier: RelatedResourcesLookup = ({ address, configured }) => {
    const instances = [...(state.resources.get(address)?.instances.values() ?? [])];
    const stored = [...new Set(instances.flatMap(({ dependencies }) => dependencies))];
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
  // A deleted step's `notify` list is no longer in the configuration, so include all handlers of its circuit. A handler
  // still runs only if the step used to notify it.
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

/** Returns the inverse of a relation, which is computed on first use. */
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

/** A set of reachable resources, each on specific hosts or on all hosts. */
export class ReachableResources {
  readonly #hosts = new Map<SelectableResource, "all" | Set<string>>();

  /**
   * Traverses the dependency graph from the `seeds`, which are not themselves included unless an edge leads to them.
   * Within a circuit, a dependency applies only to the same hosts. A dependency on another circuit applies to all of
   * its hosts.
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

  /** Checks whether a resource is reachable on a host, or on all hosts if `host` is undefined. */
  has(candidate: SelectableResource, host: string | undefined): boolean {
    const hosts = this.#hosts.get(candidate);
    return hosts === "all" || (host !== undefined && hosts?.has(host) === true);
  }

  /** Adds hosts to a resource, and returns the hosts that were not already present. */
  #add(candidate: SelectableResource, hosts: AllOrNamedHosts): AllOrNamedHosts {
    const known = this.#hosts.get(candidate) ?? new Set<string>();
    if (known === "all") return [];
    const added = hosts === "all" ? hosts : hosts.filter((host) => !known.has(host));
    this.#hosts.set(candidate, added === "all" ? added : new Set([...known, ...added]));
    return added;
  }
}

const staysOnHost = (a: SelectableResource, b: SelectableResource): boolean =>
  a.circuit === b.circuit && !usesRunOnce(a, b) && !usesRunOnce(b, a);

/** Checks whether a resource refers to a `run_once` step, whose single instance provides its values to all hosts. */
const usesRunOnce = (user: SelectableResource, { address, configured }: SelectableResource): boolean =>
  configured?.resource.origin?.runOnce === true && user.configured?.uses.includes(address) === true;
