/**
 * @module Determines why an instance is deleted although its resource is still configured. Both engines use it.
 */
import type { Reason } from "../../../revision/plan-decision.ts";
import { getInventory } from "../../evaluate/hosts/inventory.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import type { InstanceIdentity } from "../../evaluate/resources/instance-identity.ts";

/**
 * Determines whether an instance is deleted because its host was removed from the circuit or because its `for_each` key
 * was removed. The inventory is needed for this, because an empty `for_each` also leaves a host without instances.
 *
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
  // Undefined if the hosts depend on values that are not known without planning.
  const isInCircuit = hasOthersOnHost || getInventory(loaded).circuits.get(circuit)?.has(host);
  if (isInCircuit) return hasKey ? { kind: "removed", keyRemoved: true } : { kind: "removed" };
  return { kind: isInCircuit === undefined && hasKey ? "removed" : "host_removed" };
}
