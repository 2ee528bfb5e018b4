/**
 * @module Converts options such as `-target`, `-step` and `-tags` into filters. Each filter can test a whole resource
 * (for following dependencies) or a single instance.
 */
import { parseAddress, withKey } from "../../values/address.ts";
import { getInstanceSubject, type InstanceIdentity } from "../evaluate/resources/instance-identity.ts";
import type { AllOrNamedHosts } from "./reachability.ts";
import type { SelectableResource } from "./selectable-resources.ts";
import { createStepMatcher } from "./step-pattern.ts";
import { matchesStepReference, parseStepReference } from "./step-reference.ts";

export interface SelectionFilter {
  /** Returns the hosts on which this filter may match instances of the resource. */
  hosts(candidate: SelectableResource): AllOrNamedHosts;
  matches(candidate: SelectableResource, subject: InstanceIdentity): boolean;
}

const resourceCriterion = (test: (candidate: SelectableResource) => boolean): SelectionFilter => ({
  hosts: (candidate) => (test(candidate) ? "all" : []),
  matches: test,
});

export const byCircuit = (names: readonly string[]): SelectionFilter =>
  resourceCriterion(({ circuits }) => circuits.some((name) => names.includes(name)));

export const byTag = (names: readonly string[]): SelectionFilter =>
  resourceCriterion(({ tags }) => tags.some((name) => names.includes(name)));

export function byAddress(names: readonly string[]): SelectionFilter {
  const named = new Set(names);
  const isWhole = ({ addresses }: SelectableResource): boolean =>
    addresses.some((address) => named.has(address));
  return {
    hosts(candidate) {
      const { address, configured } = candidate;
      const hosts = names
        .filter((name) => name.startsWith(`${address}[`))
        .map((name) => getInstanceSubject(configured?.resource, address, parseAddress(name)?.key).host);
      return !isWhole(candidate) && hosts.every((host) => host !== undefined) ? hosts : "all";
    },
    matches: (candidate, { address }) => named.has(address) || isWhole(candidate),
  };
}

/** Creates the filter for `-target`, whose values are addresses or full step names. */
export function byTarget(names: readonly string[]): SelectionFilter {
  const references = names.flatMap((name) => parseStepReference(name) ?? []);
  const addressed = byAddress(names);
  if (references.length === 0) return addressed;
  const isNamed = (subject: InstanceIdentity, anyOwnKey: boolean): boolean =>
    references.some((reference) => matchesStepReference(reference, subject, anyOwnKey));
  return {
    hosts: (candidate) => (isNamed(getResourceSubject(candidate), true) ? "all" : addressed.hosts(candidate)),
    matches: (candidate, subject) => isNamed(subject, false) || addressed.matches(candidate, subject),
  };
}

const getResourceSubject = ({ configured, address }: SelectableResource): InstanceIdentity =>
  getInstanceSubject(configured?.resource, address, undefined);

export function byStep(patterns: readonly string[]): SelectionFilter {
  const matchers = patterns.map(createStepMatcher);
  return {
    hosts: ({ path }) => (matchers.some((fits) => fits(path, true)) ? "all" : []),
    matches({ path }, { ownKey: key }) {
      const keyed = key === undefined ? path : path.with(-1, { ...path.at(-1)!, key: withKey("", key) });
      return matchers.some((fits) => fits(keyed, false));
    },
  };
}

/** Combines filters with a logical AND. At most one of them may be limited to specific hosts. */
export const allOf = (criteria: readonly SelectionFilter[]): SelectionFilter => ({
  hosts(candidate) {
    const narrower = criteria.map((one) => one.hosts(candidate)).filter((hosts) => hosts !== "all");
    return narrower.find((hosts) => hosts.length === 0) ?? narrower[0] ?? "all";
  },
  matches: (candidate, subject) => criteria.every((one) => one.matches(candidate, subject)),
});

/** Checks whether a filter matches every instance of a resource, regardless of the instance key. */
export const matchesAllInstances = (criterion: SelectionFilter, candidate: SelectableResource): boolean =>
  criterion.matches(candidate, getResourceSubject(candidate));
