/**
 * @module Determines why an instance is being deleted even though its resource is still in the configuration. The
 * result is used for plans from both the embedded engine and OpenTofu.
 */
import type { Reason } from "../../../revision/plan-decision.ts";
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
