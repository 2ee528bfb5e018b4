/** @module Keeps OpenTofu or Terraform from changing frozen hosts (rule P8). */

import { appendDetail, type Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { FreezeGate } from "../../apply/freeze-gate.ts";
import type { Inventory } from "../../evaluate/hosts/inventory.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import type { Plan, PlannedChange } from "../../plan.ts";
import type { StateResourcesByAddress } from "../../select/selectable-resources.ts";
import { createSelection } from "../../select/selection.ts";
import { getResourceAddress } from "../../step-address.ts";
import type { ProviderSideChannel } from "../provider/provider-side-channel.ts";

/** The effect of the freezes on one stage of an apply. */
export interface FrozenPart {
  /** The warnings about all hosts that have been left out so far. */
  readonly warnings: readonly Diagnostic[];
  isLeftOut(change: PlannedChange): boolean;
  /** The remaining dependencies of the stage. Unless they are targeted per host, the engine includes them on every host. */
  readonly dependencies: readonly PlannedChange[];
}

/** Reads the freezes before a stage. The result is undefined if no host has been left out. */
export type FrozenPartFinder = (stage: readonly PlannedChange[]) => Promise<FrozenPart | undefined>;

/**
 * Makes the provider refuse the changes of frozen hosts, and returns the function with which the apply avoids them.
 *
 * @param inventory the hosts, or undefined for a saved plan
 * @returns undefined for a saved plan or a destroy. The engine cannot restrict these to some hosts, so a freeze fails
 *   all their changes.
 */
export function watchFreezes(
  log: ProviderSideChannel,
  { changes, mode }: Plan,
  loaded: LoadedConfiguration,
  inventory?: Inventory,
): FrozenPartFinder | undefined {
  const describe = (change: PlannedChange) => ({ ...change, resource: getResourceAddress(change) });
  const gate = new FreezeGate(changes, describe, loaded);
  const isIndivisible = inventory === undefined || mode === "destroy";
  let firstRefusal: Promise<Diagnostic | undefined> | undefined;
  log.approved.findRefusal = async (change, provider) => {
    if (isIndivisible)
      firstRefusal ??= gate.check(changes, provider).then(() => [...gate.exclusions.values()][0]?.warning);
    const warning = (await firstRefusal) ?? (await gate.admit(change, provider))?.warning;
    const note = "To change only the other hosts, run without -engine.";
    return warning && { ...(isIndivisible ? appendDetail(warning, note) : warning), severity: "error" };
  };
  if (isIndivisible) return undefined;
  const state = describeState(changes);
  return async (stage) => {
    const own = new Set(stage.map(getResourceAddress));
    const earlier = new Set([...own].flatMap((one) => loaded.resources.get(one)?.allPredecessors ?? []));
    const dependencies = changes.filter(
      (change) => earlier.has(getResourceAddress(change)) && !own.has(getResourceAddress(change)),
    );
    await gate.check([...stage, ...dependencies], log);
    if (gate.exclusions.size === 0) return undefined;
    const names = [...gate.exclusions.keys()];
    const selection = createSelection({ failed: names }, loaded, state, mode, inventory);
    const isLeftOut = (change: PlannedChange) =>
      gate.exclusions.has(change.address) || !selection.includes(getResourceAddress(change), change);
    return {
      warnings: [...gate.exclusions.values()].map(({ warning }) => warning),
      isLeftOut,
      dependencies: dependencies.filter((change) => !isLeftOut(change)),
    };
  };
}

/** Returns the stored dependencies, without which the selection would not know the steps that were removed. */
function describeState(changes: readonly PlannedChange[]): StateResourcesByAddress {
  const resources = [...Map.groupBy(changes, getResourceAddress)].map(([resource, own]) => {
    const instances = new Map(own.flatMap(({ key, prior }) => (prior ? [[key, prior] as const] : [])));
    return [resource, { instances }] as const;
  });
  return { resources: new Map(resources) };
}
