/**
 * @module Interprets the provider's `exclude_hosts`. OpenTofu and Terraform refresh an instance without its address or
 * configuration, so every engine identifies an excluded host by the `ssh` block.
 */

import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { didYouMean } from "../../diagnostics/suggestions.ts";
import { children, getFields, getStringAt, isWhollyKnown } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { isNull, type Value } from "../../values/value.ts";
import { getEndpoint } from "./endpoint.ts";
import { allCircuitsKey } from "./forgotten-hosts.ts";

export const excludeHostsName = "exclude_hosts";

/** The hosts that a plan or an apply must not contact. */
export interface ExcludedHosts {
  /** The entries of the setting as written. */
  readonly entries: readonly string[];
  /** The problems with entries that match no host, or more than the intended one. */
  readonly diagnostics: readonly Diagnostic[];
  /** Checks whether an `ssh` block leads to an excluded host. */
  hasLogin(ssh: Value | undefined): boolean;
  /** Checks whether a circuit's host with this name is excluded. */
  hasName(name: string): boolean;
}

/** A host in `circuit_hosts`. Its address is undefined if it depends on a resource. */
interface ListedHost {
  readonly name: string;
  readonly address: string | undefined;
}

const attribute = at(excludeHostsName);

/** @param config the value of the provider block, or undefined if the provider is not configured yet */
export function readExcludedHosts(config: Value | undefined): ExcludedHosts {
  const fields = config && getFields(config);
  const setting = fields?.get(excludeHostsName);
  const values = setting === undefined ? [] : [...children(setting)];
  const entries = values.flatMap(({ data }) => (typeof data === "string" ? [data] : []));
  const { hosts, isComplete } = listHosts(entries.length === 0 ? undefined : fields?.get("circuit_hosts"));
  const named = hosts.filter(({ name }) => entries.includes(name));
  const addresses = new Set([...entries, ...named.flatMap(({ address }) => address ?? [])]);
  const hasAddress = (address: string | undefined): boolean =>
    address !== undefined && addresses.has(address);
  const names = new Set([
    ...entries,
    ...hosts.filter(({ address }) => hasAddress(address)).map(({ name }) => name),
  ]);
  const isKnown = setting === undefined || isWhollyKnown(setting);
  return {
    entries,
    diagnostics: isKnown
      ? entries.flatMap((entry) => checkEntry(entry, entries, hosts, isComplete) ?? [])
      : [unknownSettingError],
    hasLogin: (ssh) =>
      addresses.size > 0 && (hasAddress(getStringAt(ssh, at("address"))) || hasAddress(getEndpoint(ssh))),
    hasName: (name) => names.has(name),
  };
}

/** Returns the hosts in `circuit_hosts`, and whether every resource is known to be on one of them. */
function listHosts(circuitHosts: Value | undefined): {
  readonly hosts: readonly ListedHost[];
  readonly isComplete: boolean;
} {
  const circuits = (circuitHosts && getFields(circuitHosts)) ?? new Map<string, Value>();
  const hosts = [...circuits.values()].flatMap((circuit) =>
    [...(getFields(circuit) ?? [])].map(([name, address]) => ({ name, address: getStringAt(address, []) })),
  );
  const listsAllCircuits =
    circuits.has(allCircuitsKey) && [...circuits.values()].every((one) => !isNull(one) && isWhollyKnown(one));
  return { hosts, isComplete: listsAllCircuits && hosts.every(({ address }) => address !== undefined) };
}

function checkEntry(
  entry: string,
  entries: readonly string[],
  hosts: readonly ListedHost[],
  isComplete: boolean,
): Diagnostic | undefined {
  if (hosts.some(({ address }) => address === entry)) return undefined;
  const addresses = new Set(hosts.flatMap(({ name, address }) => (name === entry && address) || []));
  const other = hosts.find(({ name, address = "" }) => addresses.has(address) && !entries.includes(name));
  if (other !== undefined) return sharedAddressError(entry, other);
  if (addresses.size > 0) return undefined;
  // The list has no ports, so it cannot confirm an entry with a port.
  const withoutPort = entry.replace(/:\d+$/, "");
  const mayMatch = !isComplete || hosts.some(({ address }) => address === withoutPort);
  return mayMatch ? unverifiedEntryWarning(entry) : unknownHostError(entry, hosts);
}

const unknownSettingError = errorDiagnostic(
  "invalid-value",
  "Invalid value for exclude_hosts",
  "The hosts to exclude must be known during the plan. Use a variable or a literal list.",
  { attribute },
);

function unknownHostError(entry: string, hosts: readonly ListedHost[]): Diagnostic {
  const candidates = hosts.flatMap(({ name, address }) => [name, address ?? name]);
  return errorDiagnostic(
    "excluded-host-unknown",
    "Unknown host in exclude_hosts",
    `No circuit has a host with the name or address "${entry}". Correct the entry or remove it.${didYouMean(entry, candidates)}`,
    { attribute },
  );
}

const sharedAddressError = (entry: string, { name, address }: ListedHost): Diagnostic =>
  errorDiagnostic(
    "excluded-host-ambiguous",
    "Ambiguous host in exclude_hosts",
    `The hosts "${entry}" and "${name}" have the same address. List both of them, or replace "${entry}" with "${address}:PORT".`,
    { attribute },
  );

const unverifiedEntryWarning = (entry: string): Diagnostic =>
  warningDiagnostic(
    "excluded-host-unverified",
    `Cannot verify the excluded host ${entry}`,
    `The provider cannot list all addresses and ports of this configuration. The entry "${entry}" in exclude_hosts only has an effect if it equals the address of a host, optionally followed by ":PORT". Check that the plan skips the host or postpones its changes.`,
    { attribute },
  );
