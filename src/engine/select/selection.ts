/**
 * @module Determines which instances a run includes, based on its {@link RunFilterOptions}. Unselected instances are
 * neither read nor planned, and their state is unchanged.
 */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { isHostSelected } from "../evaluate/hosts/host-pattern.ts";
import { getInventory, type Inventory } from "../evaluate/hosts/inventory.ts";
import type { LoadedConfiguration } from "../evaluate/load-configuration.ts";
import type { InstanceIdentity } from "../evaluate/resources/instance-identity.ts";
import { narrowPlan, type Plan, type SelectedStepAndHostCounts } from "../plan.ts";
import { parseHostKey } from "../step-address.ts";
import { findBlockedResources } from "./blocked-resources.ts";
import { listConfiguredInstances } from "./configured-instances.ts";
import { computeExclusions, type InstanceSelectionContext } from "./exclusions.ts";
import { buildRelations, ReachableResources, type RelatedResourcesLookup } from "./reachability.ts";
import {
  createCandidate,
  hasSharedResult,
  isFacts,
  type SelectableResource,
  type StateResourcesByAddress,
} from "./selectable-resources.ts";
import { allOf, byCircuit, byStep, byTag, byTarget, type SelectionFilter } from "./selection-filters.ts";
import {
  isSelective,
  normalizeSelection,
  type RunFilterOptions,
  selectsIndividualSteps,
} from "./selection-options.ts";
import { checkSelectionNames, type SelectableInstance } from "./unmatched-filters.ts";

export interface InstanceSelection {
  /** Whether an option such as `-target` or `-limit` restricts the run to part of the configuration. */
  readonly isPartial: boolean;
  includes(resource: string, subject: InstanceIdentity): boolean;
  /**
   * Returns an error for each filter value that did not match anything, such as a misspelled `-target` address. Call
   * this method after passing all instances to {@link includes}.
   */
  unknownNames(): readonly Diagnostic[];
  /**
   * Counts how many steps and hosts the run includes, based on the instances passed to {@link includes} so far. Returns
   * undefined if the run is not filtered by an option such as `-target`.
   */
  coverage(): SelectedStepAndHostCounts | undefined;
  /** Marks a plan as partial: records how many steps and hosts it covers, and moves excluded instances to `leftOut`. */
  narrow(plan: Plan): Plan;
}

/** Returns the instances that the run deletes in other shards. They can notify a shared handler of this shard. */
type ForeignDeletionLister = () => readonly { readonly resource: string }[];

const fullSelection: InstanceSelection = {
  isPartial: false,
  includes: () => true,
  unknownNames: () => [],
  coverage: () => undefined,
  narrow: (plan) => plan,
};

/**
 * Creates the filter that decides which instances a run includes, based on options such as `-target` and `-limit`.
 * @param known the hosts and their groups. By default, they are derived from the configuration.
 */
export function createSelection(
  options: RunFilterOptions & { readonly listForeignDeletions?: ForeignDeletionLister | undefined },
  loaded: LoadedConfiguration,
  state: StateResourcesByAddress,
  mode: Plan["mode"],
  known?: Inventory,
): InstanceSelection {
  if (!isSelective(options)) return fullSelection;
  const names = normalizeSelection(options);
  const addresses = new Set([...loaded.resources.keys(), ...state.resources.keys()]);
  const byResource = new Map([...addresses].map((address) => [address, createCandidate(address, loaded)]));
  const candidates = [...byResource.values()];
  const inventory = known ?? getInventory(loaded);
  const relations = buildRelations(byResource, state);
  const isChosen = createSelectionPredicate(
    {
      names,
      candidates,
      relations,
      inventory,
      destroys: mode === "destroy",
      blocked: findBlockedResources(names.failed, { loaded, candidates, relations, inventory, mode }),
    },
    state,
    options.listForeignDeletions,
  );
  const seen = new Map<string, SelectableInstance>();
  const coverage = () => ({
    ...computeCoverage([...seen.values()]),
    ...(names.skipped.length > 0 && { skipped: names.skipped }),
    ...(names.downTargets.length > 0 && {
      downTargets: [...new Set(names.downTargets.map(({ target }) => target))],
    }),
    ...(names.failed.length > 0 && { failed: names.failed }),
  });
  return {
    isPartial: true,
    includes(resource, subject) {
      const candidate = byResource.get(resource) ?? createCandidate(resource, loaded);
      const instance = seen.getOrInsertComputed(subject.address, () => ({
        candidate,
        subject,
        chosen: isChosen(candidate, subject),
      }));
      return instance.chosen;
    },
    unknownNames: () => checkSelectionNames(names, candidates, [...seen.values()], inventory),
    coverage,
    narrow: (plan) => narrowPlan(plan, coverage(), (address) => seen.get(address)?.chosen !== false),
  };
}

/**
 * Registers all configured instances as valid values for options such as `-target`. Otherwise commands that do not plan
 * would reject instances that are not in the state yet.
 */
export function registerConfiguredInstances(selection: InstanceSelection, loaded: LoadedConfiguration): void {
  if (!selection.isPartial) return;
  for (const instance of listConfiguredInstances(loaded))
    if (!instance.hasUnknownKeys) selection.includes(instance.resource, instance);
}

/**
 * Returns a predicate that checks whether the run includes an instance. An explicitly excluded instance stays excluded
 * even if a targeted resource depends on it.
 */
function createSelectionPredicate(
  context: InstanceSelectionContext,
  state: StateResourcesByAddress,
  listForeignDeletions: ForeignDeletionLister = () => [],
): SelectionFilter["matches"] {
  const { names, candidates, inventory } = context;
  const { target, circuit, step, tags, limit } = names;
  const criteria = [
    ...(target.length === 0 ? [] : [byTarget(target)]),
    ...(circuit.length === 0 ? [] : [byCircuit(circuit)]),
    ...(step.length === 0 ? [] : [byStep(step)]),
    // As in Ansible, `-tags` also selects steps tagged "always". A destroy run is the exception, because it would
    // delete them unexpectedly.
    ...(tags.length === 0 ? [] : [byTag(context.destroys ? tags : [...tags, "always"])]),
  ];
  const withheld = new Set(names.withheld);
  const named = allOf(criteria);
  const omitted = computeExclusions(context);
  const isAllowed = (candidate: SelectableResource): boolean => !omitted.resources.has(candidate);
  const seeds = criteria.length === 0 ? [] : candidates.filter(isAllowed);
  const relations = getInclusionRelations(context);
  const dependencies = new ReachableResources(
    seeds.map((candidate) => [candidate, named.hosts(candidate)]),
    (from) => relations.flatMap((relation) => relation(from)).filter(isAllowed),
  );
  return (candidate, subject) => {
    const { host } = subject;
    // `-limit` does not apply to data sources, because they do not belong to an inventory host and have no value in the
    // state to fall back on.
    const isLimited = limit.length + withheld.size > 0 && candidate.configured?.resource.mode !== "data";
    const isWithinLimit = (name: string | undefined) =>
      name !== undefined && !withheld.has(name) && isHostSelected(limit, name, inventory.groupsOf(name));
    const origins = subject.isShared && !context.destroys ? listOrigins(candidate, inventory, state) : [];
    const losesForeignHost = () =>
      subject.isShared === true &&
      !context.destroys &&
      listForeignDeletions().some(({ resource }) => candidate.configured!.notifiers.includes(resource));
    if (isLimited && ![host, ...origins].some(isWithinLimit) && !losesForeignHost()) return false;
    // The hosts that stay still depend on the result of a `run_once` command (rule C26).
    const isSharedResult = isLimited && context.destroys && hasSharedResult(candidate);
    if (isSharedResult && ![...inventory.of(candidate.circuit!).hosts].every(isWithinLimit)) return false;
    if (!isAllowed(candidate) || omitted.matches(candidate, subject)) return false;
    return dependencies.has(candidate, host) || named.matches(candidate, subject);
  };
}

/** Returns the hosts that can notify a shared handler, including removed hosts that are still in the state. */
function listOrigins(
  { circuit, configured }: SelectableResource,
  inventory: Inventory,
  state: StateResourcesByAddress,
): readonly (string | undefined)[] {
  const keys = configured!.notifiers.flatMap((address) => [
    ...(state.resources.get(address)?.instances.keys() ?? []),
  ]);
  return [...inventory.of(circuit!).hosts, ...keys.map((key) => parseHostKey(key)?.host)];
}

/**
 * Returns the graph edges to follow from a targeted resource to find others that must be included, such as its
 * dependencies.
 */
function getInclusionRelations({
  names,
  relations,
  destroys,
}: InstanceSelectionContext): readonly RelatedResourcesLookup[] {
  const order = destroys ? relations.later : relations.earlier;
  if (!selectsIndividualSteps(names)) return [order];
  const needed = destroys ? [relations.users] : [relations.used, relations.notified];
  return names.withEarlier ? [...needed, order] : needed;
}

function computeCoverage(seen: readonly SelectableInstance[]): SelectedStepAndHostCounts {
  const share = (nameOf: (instance: SelectableInstance) => string | undefined) => {
    const count = (some: readonly SelectableInstance[]) =>
      new Set(some.flatMap((one) => nameOf(one) ?? [])).size;
    return { chosen: count(seen.filter(({ chosen }) => chosen)), all: count(seen) };
  };
  const isStep = ({ candidate }: SelectableInstance) => candidate.role === "step" && !isFacts(candidate);
  const steps = seen.filter(isStep);
  const selected = steps.filter(({ chosen }) => chosen);
  const selectedSteps = new Set(selected.map(({ candidate }) => candidate.address));
  const selectedHosts = new Set(selected.map(({ subject }) => subject.host));
  const omitsInstances = steps.some(
    ({ chosen, candidate, subject }) =>
      !chosen && selectedSteps.has(candidate.address) && selectedHosts.has(subject.host),
  );
  return {
    ...(omitsInstances && { omitsInstances }),
    steps: share((instance) => (isStep(instance) ? instance.candidate.address : undefined)),
    hosts: share(({ subject }) => subject.host),
  };
}
