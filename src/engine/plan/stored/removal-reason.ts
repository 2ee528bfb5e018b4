/**
 * @module Determines why an instance is deleted although its resource is still configured. Both engines use it.
 */
import type { Reason } from "../../../revision/decision.ts";
import { getInventory } from "../../evaluate/hosts/inventory.ts";
import type { LoadedConfiguration } from "../../evaluate/load.ts";
import type { InstanceSubject } from "../../evaluate/resources/subject.ts";

/**
 * Distinguishes a host that left the circuit from a key that left a `for_each`. The remaining instances alone cannot
 * show the difference, because an emptied `for_each` also leaves the resource without instances on the host.
 *
 * @param hasOthersOnHost whether another instance of the resource remains on the same host
 */
export function instanceRemovalReason(
  loaded: LoadedConfiguration,
  subject: InstanceSubject,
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
