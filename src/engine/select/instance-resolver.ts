/**
 * @module Converts the step names and `-limit` patterns of `conn3x import` and `conn3x state` to addresses, which every
 * engine accepts.
 */
import { parseCircuitImportId } from "../../core/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { isHostSelected } from "../evaluate/hosts/host-pattern.ts";
import { getInventory } from "../evaluate/hosts/inventory.ts";
import type { LoadedConfiguration } from "../evaluate/load-configuration.ts";
import { getInstanceSubject } from "../evaluate/resources/instance-identity.ts";
import { selectInstances } from "../state/select-instances.ts";
import type { StoredInstance } from "../state/stored-instances.ts";
import { listConfiguredInstances, type ResourceInstanceIdentity } from "./configured-instances.ts";
import {
  formatStepReference,
  isStepName,
  listHosts,
  notSelectedError,
  type ResolvedStepName,
  resolveStepName,
} from "./step-reference.ts";
import { checkLimitPatterns } from "./unmatched-filters.ts";

/** The configuration and the `-limit` patterns against which names are resolved. */
export interface NameResolutionScope {
  readonly loaded: LoadedConfiguration;
  readonly limit: readonly string[];
}

/** A result, or the reason why the command cannot continue. */
export type Resolution<T> =
  | { readonly value: T; readonly problem?: undefined }
  | { readonly value?: undefined; readonly problem: Diagnostic };

type Instances = readonly ResourceInstanceIdentity[];

/** Returns the identity of each stored instance once. A step that is no longer configured is named by its address. */
function identifyStoredInstances(stored: readonly StoredInstance[], loaded: LoadedConfiguration): Instances {
  return [...new Map(stored.map((one) => [one.address, one])).values()].map(
    ({ resource, stored: { key } }) => ({
      ...getInstanceSubject(loaded.resources.get(resource)?.resource, resource, key),
      resource,
    }),
  );
}

/**
 * Finds the stored instances that the step names and addresses refer to, on the hosts that `-limit` selects.
 *
 * @param names the step names and addresses. An empty list refers to all instances.
 */
export function findStoredInstances(
  names: readonly string[],
  stored: readonly StoredInstance[],
  scope: NameResolutionScope,
): Resolution<Instances> {
  const all = identifyStoredInstances(stored, scope.loaded);
  const { value: isSelected, problem } = createHostFilter(scope, all);
  if (problem !== undefined) return { problem };
  if (names.length === 0) return { value: all.filter(isSelected) };
  const found = new Set<ResourceInstanceIdentity>();
  for (const name of names) {
    const { instances, problem } = isStepName(name)
      ? resolveStepName(name, all, "the state")
      : resolveAddress(name, all, stored);
    if (problem !== undefined) return { problem };
    if (!instances.some(isSelected)) return { problem: notSelectedError(name, instances) };
    for (const instance of instances.filter(isSelected)) found.add(instance);
  }
  return { value: all.filter((instance) => found.has(instance)) };
}

/**
 * Like {@link findStoredInstances}, but returns addresses for `state rm`. A resource whose instances are all selected
 * is given by its own address, because the command line of an external engine has a limited length.
 */
export function resolveStoredAddresses(
  names: readonly string[],
  stored: readonly StoredInstance[],
  scope: NameResolutionScope,
): Resolution<readonly string[]> {
  const { value: found, problem } = findStoredInstances(names, stored, scope);
  if (problem !== undefined) return { problem };
  const selected = new Set(found.map(({ address }) => address));
  const partial = new Set(
    stored.filter(({ address }) => !selected.has(address)).map(({ resource }) => resource),
  );
  return {
    value: [...Map.groupBy(found, ({ resource }) => resource)].flatMap(([resource, instances]) =>
      partial.has(resource) ? instances.map(({ address }) => address) : [resource],
    ),
  };
}

/**
 * Returns the address of the one configured instance that `conn3x import` is to create. If `-limit` leaves several
 * hosts, the host in an ID of the form `CIRCUIT/HOST:IDENTITY` decides.
 *
 * @param name a step name, or the address of a resource or instance
 */
export function resolveImportAddress(
  name: string,
  id: string,
  scope: NameResolutionScope,
): Resolution<string> {
  const all = listConfiguredInstances(scope.loaded);
  const { value: isSelected, problem: limitProblem } = createHostFilter(scope, all);
  if (limitProblem !== undefined) return { problem: limitProblem };
  const { instances, problem } = isStepName(name)
    ? resolveImportName(name, all)
    : { instances: all.filter(({ address, resource }) => name === address || name === resource) };
  if (problem !== undefined) return { problem };
  // The engine reports an address that is not in the configuration.
  if (instances.length === 0) return { value: name };
  if (instances.every(isHandler)) return { problem: handlerImportError(name) };
  if (instances.some(({ hasUnknownKeys }) => hasUnknownKeys))
    return isStepName(name) ? { problem: unknownKeysError(name, instances[0]!) } : { value: name };
  const selected = instances.filter(isSelected);
  if (selected.length === 0) return { problem: notSelectedError(name, instances) };
  const named = selected.filter(({ host }) => host === parseCircuitImportId(id)?.host);
  const chosen = named.length > 0 ? named : selected;
  return chosen.length === 1
    ? { value: chosen[0]!.address }
    : { problem: severalImportTargetsError(name, chosen) };
}

const isHandler = ({ role }: ResourceInstanceIdentity): boolean => role === "handler";

/** Resolves the name of an import target. Steps take precedence, because handlers cannot be imported. */
function resolveImportName(name: string, all: Instances): ResolvedStepName<ResourceInstanceIdentity> {
  const steps = resolveStepName(
    name,
    all.filter((one) => !isHandler(one)),
    "the configuration",
  );
  return steps.problem?.code === "step-not-found" ? resolveStepName(name, all, "the configuration") : steps;
}

function resolveAddress(
  address: string,
  all: Instances,
  stored: readonly StoredInstance[],
): ResolvedStepName<ResourceInstanceIdentity> {
  const { selected, problem } = selectInstances(stored, [address]);
  if (problem !== undefined) return { problem };
  const addresses = new Set(selected.map((one) => one.address));
  return { instances: all.filter((one) => addresses.has(one.address)) };
}

/** Creates the test for `-limit`. As in a plan, a host that exists only in the state can be selected by its name. */
function createHostFilter(
  { loaded, limit }: NameResolutionScope,
  instances: Instances,
): Resolution<(instance: ResourceInstanceIdentity) => boolean> {
  if (limit.length === 0) return { value: () => true };
  const inventory = getInventory(loaded);
  const hosts = [...new Set([...inventory.hosts, ...instances.flatMap(({ host }) => host ?? [])])];
  const [problem] = checkLimitPatterns(limit, hosts, inventory);
  if (problem !== undefined) return { problem };
  return { value: ({ host }) => host !== undefined && isHostSelected(limit, host, inventory.groupsOf(host)) };
}

const handlerImportError = (name: string): Diagnostic =>
  errorDiagnostic(
    "import-not-supported",
    "Resource type does not support import",
    `Only steps can be imported, but ${name} refers to handlers or maintenance actions. Apply the configuration to add them to the state.`,
  );

const unknownKeysError = (name: string, { resource }: ResourceInstanceIdentity): Diagnostic =>
  errorDiagnostic(
    "step-instances-not-yet-known",
    "Instances of the step are not known yet",
    `The hosts or for_each keys of ${name} cannot be determined without a plan. Set any missing variables, or use an address such as '${resource}["HOST"]'.`,
  );

function severalImportTargetsError(name: string, instances: Instances): Diagnostic {
  const [first] = instances;
  const advice = instances.every(({ host }) => host === first!.host)
    ? `Name one of them, such as '${formatStepReference(first!) ?? first!.address}'.`
    : `Select one of the hosts ${listHosts(instances)} with -limit.`;
  return errorDiagnostic(
    "multiple-instances-matched",
    "Import target matches multiple instances",
    `${name} has ${instances.length} instances, but an ID identifies one object. ${advice}`,
  );
}
