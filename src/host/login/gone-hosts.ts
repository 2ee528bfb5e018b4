/**
 * @module Decides whether the instances of an unreachable host may be removed from the state without being destroyed.
 * OpenTofu does not pass the reason for a destroy to the provider, so the provider's configuration lists the hosts that
 * are still in use.
 */

import { getStringAt } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { isPlainObject, type Plain, toPlain } from "../../values/plain-data.ts";
import type { Value } from "../../values/value.ts";
import { getEndpoint } from "./endpoint.ts";
import { parseEntryName } from "./login-secrets-map-key.ts";

/**
 * The key of `circuit_hosts` and `circuit_inventory` that is present if every resource belongs to a listed circuit.
 * The setting then also covers instances that were last applied without it, and therefore have no `login`.
 */
export const allCircuitsKey = "*";

/** The provider's rules for forgetting the instances of unreachable hosts. */
export interface GoneHostRules {
  /** Checks whether the user has named the host of an `ssh` block in `forget_hosts` or `CONN3X_FORGET_HOSTS`. */
  isNamed(ssh: Value | undefined): boolean;
  /**
   * Checks whether the host of a stored `ssh` block was removed from a circuit with `on_host_gone = "forget"`.
   * @returns `possibly` if the provider's configuration cannot list the hosts of that circuit
   */
  isRemoved(ssh: Value | undefined): "yes" | "possibly" | "no";
}

/**
 * Creates the rules from the provider's configuration.
 * @param circuitHosts the `circuit_hosts` setting. It maps circuit names to the addresses of their hosts by name, or to
 *   null if the provider's configuration cannot depend on the hosts.
 * @param named addresses, each optionally followed by a colon and a port
 */
export function createGoneHostRules(
  circuitHosts: Value | undefined,
  named: readonly string[],
): GoneHostRules {
  const plain = circuitHosts === undefined ? null : toPlain(circuitHosts);
  const circuits = new Map(Object.entries(isPlainObject(plain) ? plain : {}));
  const addresses = new Set<Plain | undefined>(
    [...circuits.values()].flatMap((hosts) => (isPlainObject(hosts) ? Object.values(hosts) : [])),
  );
  const isEveryHostListed = [...circuits.values()].every(isPlainObject);
  return {
    isNamed: (ssh) =>
      named.some((host) => host === getStringAt(ssh, at("address")) || host === getEndpoint(ssh)),
    isRemoved(ssh) {
      const login = getStringAt(ssh, at("login"));
      const { circuit, host } = parseEntryName(login ?? "");
      if (host === undefined || !circuits.has(circuit)) {
        if (!circuits.has(allCircuitsKey) || addresses.has(getStringAt(ssh, at("address")))) return "no";
        return isEveryHostListed ? "yes" : "possibly";
      }
      const hosts = circuits.get(circuit)!;
      if (!isPlainObject(hosts)) return "possibly";
      return Object.hasOwn(hosts, host) ? "no" : "yes";
    },
  };
}
