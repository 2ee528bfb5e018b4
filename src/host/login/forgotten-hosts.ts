/**
 * @module Applies `on_host_removed = "forget"` under plain OpenTofu and Terraform. They do not pass the address of an
 * instance to the provider, so its host is identified by the stored `ssh` block.
 */

import { getStringAt } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { isPlainObject, type Plain, toPlain } from "../../values/plain-data.ts";
import type { Value } from "../../values/value.ts";
import { allCircuitsKey } from "./gone-hosts.ts";
import { parseEntryName } from "./login-secrets-map-key.ts";

/**
 * Creates a function that checks whether a stored `ssh` block belongs to a host that was removed from a circuit with
 * `on_host_removed = "forget"`. It must not be called for delegated steps, which connect to another host.
 *
 * @param inventory the provider's `circuit_inventory` setting
 * @param forgets the provider's `circuit_forgets` setting
 */
export function createForgottenHostCheck(
  inventory: Value | undefined,
  forgets: Value | undefined,
): (ssh: Value | undefined) => boolean {
  const [listed, forgetting] = [inventory && toPlain(inventory), forgets && toPlain(forgets)];
  if (listed === undefined || !isPlainObject(listed) || !Array.isArray(forgetting)) return () => false;
  const addresses = new Set<Plain | undefined>(
    Object.values(listed).flatMap((hosts) => (isPlainObject(hosts) ? Object.values(hosts) : [])),
  );
  return (ssh) => {
    const { circuit, host } = parseEntryName(getStringAt(ssh, at("login")) ?? "");
    // An instance that was last applied without the setting has no `login`, so only its address identifies the host.
    if (host === undefined)
      return Object.hasOwn(listed, allCircuitsKey) && !addresses.has(getStringAt(ssh, at("address")));
    const hosts = forgetting.includes(circuit) ? listed[circuit] : undefined;
    return hosts !== undefined && isPlainObject(hosts) && !Object.hasOwn(hosts, host);
  };
}
