/**
 * @module Converts filters such as `-step` and `-limit` to `-target` addresses, so that OpenTofu or Terraform applies
 * the same instances as the embedded engine would.
 *
 * Targeting an instance also pulls in its dependencies on every host. To prevent that, the required instances of each
 * dependency are targeted explicitly.
 */

import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { instanceAddress, isWithinAddress, withoutModuleKeys } from "../../../values/address.ts";
import type { Json } from "../../../values/json/json-tree.ts";
import { arrayAt, keyAt, textAt } from "../../../values/json/json-tree.ts";
import { displayName } from "../../../values/step-name.ts";
import type { Inventory } from "../../evaluate/hosts/inventory.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import type { InstanceIdentity } from "../../evaluate/resources/instance-identity.ts";
import { withoutBarriers } from "../../json/plan-values.ts";
import type { Plan, PlannedChange, SelectedStepAndHostCounts } from "../../plan.ts";
import type { StateResourcesByAddress } from "../../select/selectable-resources.ts";
import { createSelection } from "../../select/selection.ts";
import {
  isSelective,
  mayLeaveGaps,
  type RunFilterOptions,
  selectsIndividualSteps,
} from "../../select/selection-options.ts";
import { getResourceAddress } from "../../step-address.ts";
import { type InstanceIdentityResolver, parseAddressParts } from "./instance-identities.ts";

export interface TargetResolutionOptions {
  readonly configured: LoadedConfiguration;
  /** The inventory to select hosts from. Defaults to the hosts and groups that can be evaluated without the engine. */
  readonly inventory?: Inventory;
  readonly subjects: InstanceIdentityResolver;
  readonly mode: Plan["mode"];
}

/**
 * The `-target` addresses that restrict an OpenTofu or Terraform plan to the hosts and steps that the user selected.
 */
export interface TargetAddresses {
  readonly targets: readonly string[];
  /** Checks whether the user selected the instance with this address. */
  includes(address: string): boolean;
  /**
   * Describes how much of the configuration filters such as `-limit` and `-step` select. It is undefined if only data
   * sources are targeted.
   */
  readonly coverage?: SelectedStepAndHostCounts | undefined;
  /** Errors in the command-line filters, such as a `-step` name that does not exist. */
  readonly problems: readonly Diagnostic[];
}

/**
 * Computes the `-target` addresses that correspond to filters such as `-limit` and `-step`.
 *
 * @param plan the JSON plan for the whole configuration, which provides the list of instances
 */
export function buildTargets(
  names: RunFilterOptions,
  plan: Json,
  options: TargetResolutionOptions,
): TargetAddresses {
  const instances = sortInstances(listInstances(plan, options.subjects), options.configured);
  const { direct, ours } = splitDataSourceTargets(names.target ?? []);
  const rest: RunFilterOptions = { ...names, target: ours };
  if (direct.length > 0 && isSelective({ ...rest, target: [] }))
    return { ...emptyTargets, problems: [dataSourceFilterError] };
  const isDirect = (address: string): boolean => isTargeted(address, direct);
  if (!isSelective(rest)) return { targets: direct, includes: isDirect, problems: [] };
  const stored: StateResourcesByAddress = {
    resources: new Map(
      [...Map.groupBy(instances, ({ resource }) => resource)].map(([resource, own]) => [
        resource,
        { instances: new Map(own.map(({ key }) => [key, { dependencies: [] }])) },
      ]),
    ),
  };
  const selection = createSelection(rest, options.configured, stored, options.mode, options.inventory);
  const selected = new Set(
    instances.flatMap(({ resource, subject }) =>
      selection.includes(resource, subject) ? [subject.address] : [],
    ),
  );
  const named = instances.map(({ resource, subject: { address } }) => ({ resource, address }));
  const fillsGaps = mayLeaveGaps(names) && options.mode !== "destroy";
  const included = fillsGaps ? addPrecedingInstances(instances, selected, options.configured) : selected;
  const own = toTargetAddresses(named, included);
  const targets = [
    ...direct,
    ...(options.mode === "destroy" ? own : withEmptyTargets(own, options.configured)),
  ];
  return {
    targets: targets.length === 0 ? [emptySelectionTarget] : targets,
    includes: (address) => selected.has(address) || isDirect(address),
    coverage: selection.coverage(),
    problems: selection.unknownNames(),
  };
}

/**
 * Adds the earlier steps on the selected hosts to the targets. The engine always includes these steps as dependencies.
 * Unless they are targeted per host, it would include them on every host.
 */
function addPrecedingInstances(
  instances: readonly { readonly resource: string; readonly subject: InstanceIdentity }[],
  selected: ReadonlySet<string>,
  { resources }: LoadedConfiguration,
): ReadonlySet<string> {
  const own = instances.filter(({ subject }) => selected.has(subject.address));
  const hosts = new Set(own.map(({ subject }) => subject.host));
  const earlier = new Set(
    [...new Set(own.map(({ resource }) => resource))].flatMap(
      (one) => resources.get(one)?.allPredecessors ?? [],
    ),
  );
  const preceding = instances.filter(
    ({ resource, subject }) => earlier.has(resource) && hosts.has(subject.host),
  );
  return new Set([...selected, ...preceding.map(({ subject }) => subject.address)]);
}

/**
 * Converts the selected instances to target addresses, preserving their order. If all instances of a resource are
 * selected, the resource address replaces them. This keeps the list short, because Terraform only accepts targets on
 * the command line, whose length is limited.
 *
 * @param instances all instances in the plan
 * @param selected the addresses of the selected instances
 */
export function toTargetAddresses(
  instances: readonly { readonly resource: string; readonly address: string }[],
  selected: ReadonlySet<string>,
): readonly string[] {
  return [...Map.groupBy(instances, ({ resource }) => resource)].flatMap(([resource, own]) => {
    const selectedInstances = own.filter(({ address }) => selected.has(address));
    return selectedInstances.length === own.length
      ? [resource]
      : [...new Set(selectedInstances.map(({ address }) => address))];
  });
}

/** Checks whether an address is one of the targets or is contained in a targeted module or resource. */
export const isTargeted = (address: string, targets: readonly string[]): boolean =>
  targets.some((target) => isWithinAddress(address, target));

/**
 * A `-target` address that does not match any resource. It is passed when the filters select nothing, because OpenTofu
 * and Terraform would plan everything if the target list were empty.
 */
const emptySelectionTarget = "terraform_data.conn3x_nothing_chosen";

const emptyTargets = { targets: [], includes: () => false } as const;

/**
 * Returns an error if the engine pulled changes into the plan that the user excluded. Examples are a change on a host
 * outside `-limit`, a change to a skipped step, and the destruction of an untargeted instance.
 */
export function checkPlanWithinSelection(
  plan: Plan,
  names: RunFilterOptions,
  { includes }: Pick<TargetAddresses, "includes">,
): readonly Diagnostic[] {
  const { limit = [], skipped = [], downTargets = [] } = names;
  const omitsHosts = limit.length + skipped.length + downTargets.length > 0;
  if (plan.mode !== "destroy" && !omitsHosts && !mayLeaveGaps(names)) return [];
  const takesAllEarlier =
    names.withEarlier === true && plan.mode !== "destroy" && (names.exclude ?? []).length === 0;
  const unselected = plan.changes.filter(
    ({ address, decision, circuit }) =>
      decision.action !== "none" &&
      !includes(address) &&
      // With `-with-earlier`, the user accepts dependencies, so allow the ones that are not steps, such as other
      // providers' resources.
      !(circuit === undefined && takesAllEarlier),
  );
  if (unselected.length === 0) return [];
  if (plan.mode !== "destroy" && mayLeaveGaps(names)) return [unselectedStepsError(unselected, names)];
  const shown = unselected.slice(0, 5).map(displayName);
  const others = unselected.length > shown.length ? `, and ${unselected.length - shown.length} more` : "";
  const relation = plan.mode === "destroy" ? "dependents" : "dependencies";
  return [
    errorDiagnostic(
      "selection-too-broad",
      "External engine would exceed the selection",
      `OpenTofu or Terraform would also include the ${relation} of the selected instances, on every host: ${shown.join(", ")}${others}. ${
        plan.mode === "destroy"
          ? "To destroy only some hosts or steps, remove them from the configuration and apply, or run without -engine."
          : "Add these instances to the selection, apply them first, or run without -engine."
      }`,
    ),
  ];
}

function unselectedStepsError(unselected: readonly PlannedChange[], names: RunFilterOptions): Diagnostic {
  const steps = [...Map.groupBy(unselected, getResourceAddress)].map(([resource, changes]) => {
    const hosts = [...new Set(changes.flatMap(({ host }) => host ?? []))];
    const where = hosts.length > 3 ? `${hosts.length} hosts` : hosts.join(", ");
    return `${changes[0]!.member ?? resource}${where === "" ? "" : ` on ${where}`}`;
  });
  const advice =
    selectsIndividualSteps(names) && names.withEarlier !== true
      ? "Add -with-earlier to include these steps"
      : "You can apply these steps first, exclude the steps that follow them";
  return errorDiagnostic(
    "selection-too-broad",
    "External engine would exceed the selection",
    `The external engine includes every step that precedes a selected step or handler, so it would also change: ${steps.join("; ")}. ${advice}, or run without -engine.`,
  );
}

function listInstances(plan: Json, subjects: InstanceIdentityResolver) {
  return withoutBarriers(arrayAt(plan, "resource_changes"))
    .filter((change) => textAt(change, "mode") === "managed" && textAt(change, "deposed") === undefined)
    .map((change) => {
      const [type, name] = [textAt(change, "type") ?? "", textAt(change, "name") ?? ""];
      const address = textAt(change, "address") ?? "";
      return {
        key: keyAt(change, "index"),
        resource: getResourceAddress({ address, type, name }),
        subject: subjects({ address, type, name, key: keyAt(change, "index") }),
      };
    });
}

/** Sorts instances by resource, with dependencies first, to match the order of the embedded engine. */
function sortInstances<T extends { readonly resource: string }>(
  instances: readonly T[],
  { resources }: LoadedConfiguration,
): readonly T[] {
  const positions = new Map([...resources.keys()].map((address, position) => [address, position]));
  const position = ({ resource }: T): number => positions.get(resource) ?? positions.size;
  return [...instances].sort((a, b) => position(a) - position(b));
}

/**
 * Separates `-target` addresses of data sources, which are passed to OpenTofu or Terraform unchanged, from the
 * addresses that Conn3x resolves itself.
 */
function splitDataSourceTargets(targets: readonly string[]) {
  const isData = (target: string): boolean => /^(?:module\.[^.]+\.)*data\./.test(withoutModuleKeys(target));
  return { direct: targets.filter(isData), ours: targets.filter((target) => !isData(target)) };
}

const dataSourceFilterError = errorDiagnostic(
  "unsupported-target-selection",
  "Unsupported combination of -target and other filters",
  "A data source does not belong to a circuit, step or host, so it cannot be targeted together with -circuit, -step or -limit. Remove those options, or remove the data source from -target.",
);

/**
 * A dummy instance key for a `-target` address that must not match any instance. The real keys of a step with
 * `for_each` have the form `HOST/KEY`, so they cannot collide with it.
 */
const unmatchedKey = "none";

/** The same for a step without `for_each`, whose real keys are host names and therefore contain no slash. */
const unmatchedHost = "no/host";

/**
 * Adds a dummy target for each earlier `for_each` step that has no instances on the targeted hosts.
 *
 * OpenTofu includes every instance of a dependency unless a target narrows it down. Without the dummy target, it would
 * apply the step prematurely on all other hosts.
 */
export function withEmptyTargets(
  targets: readonly string[],
  { resources }: LoadedConfiguration,
): readonly string[] {
  const targeted = new Set(
    targets.flatMap((target) => parseAddressParts(target) ?? []).map(getResourceAddress),
  );
  const originOf = (address: string) => resources.get(address)?.resource.origin;
  const untargetedSteps = [...targeted].flatMap((address) =>
    (resources.get(address)?.allPredecessors ?? []).filter((earlier) => {
      const { ownKeys, runOnce, circuit, isShared } = originOf(earlier) ?? {};
      // A shared handler is also targeted for a removed host, which has no instance of a new step.
      const mayBeEmpty = ownKeys || (originOf(address)?.isShared && !isShared);
      return mayBeEmpty && !runOnce && circuit === originOf(address)?.circuit && !targeted.has(earlier);
    }),
  );
  return [
    ...targets,
    ...[...new Set(untargetedSteps)].map((address) => toEmptyTarget(address, { resources })),
  ];
}

/** Returns a target that matches no instance of a step, so that the engine includes only those that are targeted too. */
export const toEmptyTarget = (
  resource: string,
  { resources }: Pick<LoadedConfiguration, "resources">,
): string =>
  instanceAddress(resource, resources.get(resource)?.resource.origin?.ownKeys ? unmatchedKey : unmatchedHost);
