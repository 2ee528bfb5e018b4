/**
 * @module Recognises removed hosts, as for `on_host_removed = "forget"`, under plain OpenTofu and Terraform. They do not pass the address of an
 * instance to the provider, so its host is identified by the stored `ssh` block.
 */

import { once } from "../../values/memoize.ts";
import { getStringAt } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { isPlainObject, type Plain, type PlainObject, toPlain } from "../../values/plain-data.ts";
import type { Value } from "../../values/value.ts";
import { formatEndpoint, getEndpoint } from "./endpoint.ts";
import { parseEntryName } from "./login-secrets-map-key.ts";

/**
 * The key of `circuit_hosts` that is present if every resource belongs to a listed circuit. The setting then also covers
 * instances that were last applied without it, and therefore have no `login`.
 */
export const allCircuitsKey = "*";

/** The value of `ssh.login` in a child module's circuit that forgets hosts, which the provider's configuration cannot list. */
export const moduleForgetsMarker = "(forgets hosts in a module)";

/**
 * Checks whether a stored `ssh` block belongs to a host that was removed from a circuit with
 * `on_host_removed = "forget"`. It must not be called for delegated steps, which connect to another host.
 *
 * @returns `unlisted` if the provider's configuration lacks the host names of the circuit, and `unnamed` if the instance
 *   has no host name and the configuration lacks some addresses. In both cases, the host may or may not have been removed.
 */
export type ForgottenHostCheck = (ssh: Value | undefined) => "yes" | "no" | "unlisted" | "unnamed";

/**
 * Creates the check from the provider's configuration.
 *
 * @param circuitHosts the `circuit_hosts` setting. It maps circuit names to the addresses of their hosts by name, or to
 *   null if the names depend on a resource. An address that depends on a resource is also null.
 * @param forgets the `circuit_forgets` setting
 */
export function createForgottenHostCheck(
  circuitHosts: Value | undefined,
  forgets: Value | undefined,
): ForgottenHostCheck {
  const [listed, forgetting] = [circuitHosts && toPlain(circuitHosts), forgets && toPlain(forgets)];
  const isInModule = (ssh: Value | undefined) =>
    getStringAt(ssh, at("login"))?.startsWith(moduleForgetsMarker);
  if (listed === undefined || !isPlainObject(listed) || !Array.isArray(forgetting))
    return (ssh) => (isInModule(ssh) ? "unlisted" : "no");
  const addresses = listAddresses(listed);
  return (ssh) => {
    if (isInModule(ssh)) return "unlisted";
    const { circuit, host } = parseEntryName(getStringAt(ssh, at("login")) ?? "");
    // An instance that was last applied without the setting has no `login`, so only its address identifies the host.
    if (host === undefined) {
      if (!Object.hasOwn(listed, allCircuitsKey) || addresses.has(getStringAt(ssh, at("address"))))
        return "no";
      return addresses.has(null) ? "unnamed" : "yes";
    }
    if (!forgetting.includes(circuit)) return "no";
    const hosts = listed[circuit] ?? null;
    if (!isPlainObject(hosts)) return "unlisted";
    return Object.hasOwn(hosts, host) ? "no" : "yes";
  };
}

/**
 * Creates a function that checks whether any circuit has the host of a stored `ssh` block. Its result is undefined if
 * `circuit_hosts` is incomplete, or if only the port may distinguish the host from a listed one.
 */
export function createListedHostCheck(
  circuitHosts: Value | undefined,
): (ssh: Value | undefined) => boolean | undefined {
  const getListed = once(() => {
    const listed = circuitHosts && toPlain(circuitHosts);
    if (listed === undefined || !isPlainObject(listed)) return undefined;
    const addresses = listAddresses(listed);
    return { addresses, isComplete: Object.hasOwn(listed, allCircuitsKey) && !addresses.has(null) };
  });
  return (ssh) => {
    const { addresses, isComplete } = getListed() ?? {};
    const address = getStringAt(ssh, at("address"));
    if (!addresses?.has(address)) return isComplete ? false : undefined;
    return formatEndpoint(getEndpoint(ssh)!) === address || undefined;
  };
}

const listAddresses = (circuits: PlainObject): ReadonlySet<Plain | undefined> =>
  new Set(Object.values(circuits).flatMap((hosts) => (isPlainObject(hosts) ? Object.values(hosts) : [null])));
