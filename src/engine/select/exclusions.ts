/**
 * @module Determines the instances that `-skip-tags`, `-exclude` and skipped hosts and targets remove from a run. `-exclude` also
 * removes resources that refer to the excluded ones, but `-skip-tags` does not.
 */

import { matchesHost } from "../evaluate/hosts/host-pattern.ts";
import type { Inventory } from "../evaluate/hosts/inventory.ts";
import { getTarget } from "../evaluate/resources/instance-identity.ts";
import { ReachableResources, type RelatedResourcesLookup, type ResourceRelations } from "./reachability.ts";
import { isFacts, type SelectableResource } from "./selectable-resources.ts";
import { byAddress, byStep, byTag, matchesAllInstances, type SelectionFilter } from "./selection-filters.ts";
import type { RunFilterOptions } from "./selection-options.ts";

/**
 * The data needed to decide which instances a run includes: options such as `-target`, and the resources and hosts that
 * they can match.
 */
export interface InstanceSelectionContext {
  readonly names: Required<RunFilterOptions>;
  readonly candidates: readonly SelectableResource[];
  readonly relations: ResourceRelations;
  readonly inventory: Inventory;
  readonly destroys: boolean;
  /** The resources that must wait for a failed host. */
  readonly blocked: readonly SelectableResource[];
}

interface ExcludedInstances {
  /** The resources whose instances are all excluded. */
  readonly resources: ReadonlySet<SelectableResource>;
  /** Checks whether an individual instance is excluded. Use it for resources that are not listed in `resources`. */
  readonly matches: SelectionFilter["matches"];
}

export function computeExclusions(context: InstanceSelectionContext): ExcludedInstances {
  const [steps, hosts] = [computeStepExclusions(context), computeHostExclusions(context)];
  const skipped = byTag(context.names.skipTags);
  const tagged = context.candidates.filter((candidate) => matchesAllInstances(skipped, candidate));
  const isDown: SelectionFilter["matches"] = ({ address }, subject) =>
    context.names.downTargets.some(
      ({ resource, target }) => resource === address && target === getTarget(subject),
    );
  return {
    resources: addUnusedResources(
      [...tagged, ...steps.resources, ...hosts.resources, ...context.blocked],
      context,
    ),
    matches: (candidate, subject) =>
      hosts.matches(candidate, subject) || steps.matches(candidate, subject) || isDown(candidate, subject),
  };
}

/**
 * Returns the direction in which `-exclude` propagates. It normally also excludes a resource's dependents. In a destroy
 * run it excludes the dependencies instead, because the remaining resource still needs them.
 */
const getExclusionRelation = ({ destroys, relations }: InstanceSelectionContext): RelatedResourcesLookup =>
  destroys ? relations.used : relations.users;

/**
 * Returns the resources that `-exclude` matches by step name or address, plus their dependents (or their dependencies
 * in a destroy run).
 */
function computeStepExclusions(context: InstanceSelectionContext): ExcludedInstances {
  const { names, candidates } = context;
  const criteria = [byAddress(names.exclude), byStep(names.exclude)];
  const spread = new ReachableResources(
    criteria.flatMap((one) => candidates.map((candidate) => [candidate, one.hosts(candidate)] as const)),
    getExclusionRelation(context),
  );
  const isFullyExcluded = (candidate: SelectableResource): boolean =>
    spread.has(candidate, undefined) || criteria.some((one) => matchesAllInstances(one, candidate));
  return {
    resources: new Set(candidates.filter(isFullyExcluded)),
    matches: (candidate, subject) =>
      spread.has(candidate, subject.host) || criteria.some((one) => one.matches(candidate, subject)),
  };
}

/**
 * Determines which instances to exclude when a host is excluded or skipped. Steps that target the host still run on
 * their other hosts. A resource that does not target the host, but refers to such a step, is excluded entirely.
 */
function computeHostExclusions(context: InstanceSelectionContext): ExcludedInstances {
  const { names, candidates, inventory } = context;
  const skipped = new Set([...names.skipped, ...names.failed]);
  const isExcluded = (host: string): boolean =>
    skipped.has(host) ||
    names.exclude.some((pattern) => matchesHost(pattern, host, inventory.groupsOf(host)));
  const hosts = inventory.hosts.filter(isExcluded);
  const relation = getExclusionRelation(context);
  // The readers of `circuit.NAME.hosts` continue with the stored facts of an excluded host.
  const elsewhere = candidates
    .filter((from) => !from.configured?.resource.origin?.sharesFacts)
    .flatMap((from) =>
      relation(from).filter((to) =>
        hosts.some((host) => inventory.has(from.circuit, host) && !inventory.has(to.circuit, host)),
      ),
    );
  const spread = new ReachableResources(
    elsewhere.map((candidate) => [candidate, "all"]),
    relation,
  );
  return {
    resources: new Set([...elsewhere, ...candidates.filter((candidate) => spread.has(candidate, undefined))]),
    matches: (_, { host }) => host !== undefined && isExcluded(host),
  };
}

/**
 * Extends the set of excluded resources with those that are no longer needed: handlers that only excluded steps notify,
 * and fact gathering if only excluded resources use the facts.
 */
function addUnusedResources(
  omitted: readonly SelectableResource[],
  { names, candidates, relations }: InstanceSelectionContext,
): ReadonlySet<SelectableResource> {
  const all = new Set(omitted);
  const areExcluded = (some: readonly SelectableResource[]): boolean =>
    some.every((candidate) => all.has(candidate));
  for (const handler of candidates) {
    const notifiers = relations.notifiers(handler);
    if (notifiers.length > 0 && areExcluded(notifiers)) all.add(handler);
  }
  if (names.skipTags.length + names.exclude.length === 0) return all;
  for (const facts of candidates.filter(isFacts)) if (areExcluded(relations.users(facts))) all.add(facts);
  return all;
}
