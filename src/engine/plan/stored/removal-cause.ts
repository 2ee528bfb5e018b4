/** @module Distinguishes the removal of a step, which ends its access, from the removal of its host (rule G4). */

import { isDelegated } from "../../../core/index.ts";
import { getDeclaredRoute, getSshBlock } from "../../../host/login/index.ts";
import { once } from "../../../values/memoize.ts";
import { getInventory } from "../../evaluate/hosts/inventory.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import { createBlockTest } from "./forgotten-host-filter.ts";
import type { StoredInstance } from "./retained-instances.ts";

type Instance = Pick<StoredInstance, "subject" | "object">;

/**
 * Creates a function that checks whether the configuration alone shows that an instance is deleted because of its step.
 * Otherwise, its host counts as removed unless another instance stays on it.
 */
export function createStepRemovalTest(loaded: LoadedConfiguration): (deleted: Instance) => boolean {
  const getHosts = once(() => new Set(getInventory(loaded).hosts));
  const hasBlock = createBlockTest(loaded);
  return ({ subject: { address, circuit, host = "" }, object }) => {
    if (isDelegated(object) || getHosts().has(host)) return true;
    if (hasBlock(address)) return false;
    if (circuit === undefined) return true;
    const { circuits } = getInventory(loaded);
    // Deleting a circuit removes its hosts, whereas deleting a module call removes its steps.
    return circuits.has(circuit) ? circuits.get(circuit) === undefined : circuit.includes(".");
  };
}

/**
 * Creates a function that checks whether the host of a deleted instance has left the configuration.
 *
 * @param listRemaining returns the instances that remain after the apply
 */
export function createHostRemovalTest(
  loaded: LoadedConfiguration,
  listRemaining: () => readonly Instance[],
): (deleted: Instance) => boolean {
  const isStepRemoval = createStepRemovalTest(loaded);
  const listNames = ({ subject, object }: Instance) =>
    [subject.host, getDeclaredRoute(getSshBlock(object))].filter((name) => name !== undefined);
  const getNamesInUse = once(() => new Set(listRemaining().flatMap(listNames)));
  return (deleted) =>
    !isStepRemoval(deleted) && !listNames(deleted).some((name) => getNamesInUse().has(name));
}
