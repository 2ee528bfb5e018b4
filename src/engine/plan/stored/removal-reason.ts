/**
 * @module Determines why an instance is being deleted, for plans from both the embedded engine and OpenTofu.
 */
import type { Reason } from "../../../revision/plan-decision.ts";
import { parseAddress } from "../../../values/address.ts";
import { getInventory } from "../../evaluate/hosts/inventory.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import type { InstanceIdentity } from "../../evaluate/resources/instance-identity.ts";

/**
 * Determines whether an instance is being deleted because its host was removed from the `hosts` argument or because its
 * `for_each` key was removed. This checks the host inventory, because a host with no remaining instances may just have
 * an empty `for_each`.
 * @param hasOthersOnHost whether another instance of the resource remains on the same host
 */
export function instanceRemovalReason(
  loaded: LoadedConfiguration,
  subject: InstanceIdentity,
  hasOthersOnHost: boolean,
): Reason {
  const { circuit, host, ownKey } = subject;
  if (circuit === undefined || host === undefined) return { kind: "removed" };
  const hasKey = ownKey !== undefined;
  // This is undefined if the `hosts` argument depends on values that cannot be evaluated before planning.
  const isInCircuit = hasOthersOnHost || getInventory(loaded).circuits.get(circuit)?.has(host);
  if (isInCircuit) return hasKey ? { kind: "removed", keyRemoved: true } : { kind: "removed" };
  return { kind: isInCircuit === undefined && hasKey ? "removed" : "host_removed" };
}

/** Checks whether the host of an instance is known to be in the `hosts` of its circuit. */
export const isHostListed = (
  loaded: LoadedConfiguration,
  { circuit, host }: Pick<InstanceIdentity, "circuit" | "host">,
): boolean =>
  circuit !== undefined &&
  host !== undefined &&
  getInventory(loaded).circuits.get(circuit)?.has(host) === true;

/**
 * Determines why an instance is deleted whose resource is not in the configuration. Either the resource was removed, or
 * the key of an enclosing module instance was removed from the `for_each` of its call.
 */
export function resourceRemovalReason(loaded: LoadedConfiguration, address: string): Reason {
  const removed = findRemovedModuleInstance(loaded, address);
  return typeof removed?.key === "string" && removed.expansion.kind === "each"
    ? { kind: "removed", moduleKeyRemoved: true }
    : { kind: "removed" };
}

/** Returns the outermost module key in an address that its call is known to lack, with the call's current instances. */
export function findRemovedModuleInstance({ modules }: LoadedConfiguration, address: string) {
  let module = modules[0];
  for (const { name, key } of parseAddress(address)?.modules ?? []) {
    const called = module?.called(name);
    if (called === undefined || called.expansion === "unknown") break;
    module = called.instances.get(key);
    if (module === undefined) return { key, expansion: called.expansion };
  }
  return undefined;
}
