/**
 * @module Determines the instances that `-skip-tags`, `-exclude` and skipped hosts remove from a run. `-exclude` also
 * removes resources that refer to the excluded ones, but `-skip-tags` does not.
 */
import { isOfHost } from "../evaluate/hosts/host-pattern.ts";
import type { Inventory } from "../evaluate/hosts/inventory.ts";
import { type Candidate, isFacts } from "./candidates.ts";
import { byAddress, byStep, byTag, type Criterion, fitsWholly } from "./criteria.ts";
import type { SelectionNames } from "./names.ts";
import { Reach, type Relation, type Relations } from "./reach.ts";

/** The input for computing a selection: the selection options, and the resources and hosts that they can match. */
export interface Choosing {
  readonly names: Required<SelectionNames>;
  readonly candidates: readonly Candidate[];
  readonly relations: Relations;
  readonly inventory: Inventory;
  readonly destroys: boolean;
}

interface Omissions {
  /** The resources whose instances are all excluded. */
  readonly wholly: ReadonlySet<Candidate>;
  /** Checks whether an instance of any other resource is excluded. */
  readonly fits: Criterion["fits"];
}

export function omissionsOf(choosing: Choosing): Omissions {
  const [steps, hosts] = [excludedSteps(choosing), excludedHosts(choosing)];
  const skipped = byTag(choosing.names.skipTags);
  const tagged = choosing.candidates.filter((candidate) => fitsWholly(skipped, candidate));
  return {
    wholly: withUnneeded([...tagged, ...steps.wholly, ...hosts.wholly], choosing),
    fits: (candidate, subject) => hosts.fits(candidate, subject) || steps.fits(candidate, subject),
  };
}

/**
 * Returns the relation along which exclusions propagate. They normally propagate to resources that refer to the
 * excluded one. A destroy reverses the direction, so that a remaining resource keeps its dependencies.
 */
const spreading = ({ destroys, relations }: Choosing): Relation =>
  destroys ? relations.used : relations.users;

/** Returns the steps and addresses that `-exclude` matches, and the resources to which the exclusion propagates. */
function excludedSteps(choosing: Choosing): Omissions {
  const { names, candidates } = choosing;
  const criteria = [byAddress(names.exclude), byStep(names.exclude)];
  const spread = new Reach(
    criteria.flatMap((one) => candidates.map((candidate) => [candidate, one.hosts(candidate)] as const)),
    spreading(choosing),
  );
  const isWhollyOut = (candidate: Candidate): boolean =>
    spread.has(candidate, undefined) || criteria.some((one) => fitsWholly(one, candidate));
  return {
    wholly: new Set(candidates.filter(isWhollyOut)),
    fits: (candidate, subject) =>
      spread.has(candidate, subject.host) || criteria.some((one) => one.fits(candidate, subject)),
  };
}

/**
 * Returns the exclusions that result from excluded or skipped hosts. A circuit that contains such a host loses only
 * that host. A resource outside those circuits is excluded entirely if it needs the host's instances.
 */
function excludedHosts(choosing: Choosing): Omissions {
  const { names, candidates, inventory } = choosing;
  const skipped = new Set(names.skipped);
  const isExcluded = (host: string): boolean =>
    skipped.has(host) || names.exclude.some((pattern) => isOfHost(pattern, host, inventory.groupsOf(host)));
  const hosts = inventory.hosts.filter(isExcluded);
  const relation = spreading(choosing);
  const elsewhere = candidates.flatMap((from) =>
    relation(from).filter((to) =>
      hosts.some((host) => inventory.has(from.circuit, host) && !inventory.has(to.circuit, host)),
    ),
  );
  const spread = new Reach(
    elsewhere.map((candidate) => [candidate, "all"]),
    relation,
  );
  return {
    wholly: new Set([...elsewhere, ...candidates.filter((candidate) => spread.has(candidate, undefined))]),
    fits: (_, { host }) => host !== undefined && isExcluded(host),
  };
}

/**
 * Extends the excluded resources with handlers that no remaining step notifies, and with facts that no remaining
 * resource uses.
 */
function withUnneeded(
  omitted: readonly Candidate[],
  { names, candidates, relations }: Choosing,
): ReadonlySet<Candidate> {
  const all = new Set(omitted);
  const areOut = (some: readonly Candidate[]): boolean => some.every((candidate) => all.has(candidate));
  for (const handler of candidates) {
    const notifiers = relations.notifiers(handler);
    if (notifiers.length > 0 && areOut(notifiers)) all.add(handler);
  }
  if (names.skipTags.length + names.exclude.length === 0) return all;
  for (const facts of candidates.filter(isFacts)) if (areOut(relations.users(facts))) all.add(facts);
  return all;
}
