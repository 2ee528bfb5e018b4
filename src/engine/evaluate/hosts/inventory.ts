/**
 * @module Builds the inventory of host names and groups from every `hosts` argument in the configuration. This happens
 * before planning, so values that depend on resources are unknown.
 */

import { hostsLocalName } from "../../../compiler/index.ts";
import { isEntries } from "../../../values/compact-entries.ts";
import type { Value } from "../../../values/value.ts";
import type { LoadedConfiguration } from "../load-configuration.ts";
import { getEarlyScopes } from "../names/early-scopes.ts";
import { qualifiedValueName } from "../names/reference-index.ts";
import type { ScopeFactory } from "../names/scope-factory.ts";
import { circuitNames } from "../resources/instance-identity.ts";
import { oncePerRun } from "../run-cache.ts";
import { readHostGroups } from "./host-groups.ts";

/**
 * Maps each host name in a `hosts` argument to the host's groups. The whole map is undefined if the hosts are not known
 * yet. An entry is undefined if only that host's groups are not known yet.
 */
export type HostGroups = ReadonlyMap<string, readonly string[] | undefined> | undefined;

/**
 * All hosts in the configuration and their groups. If several `circuit` blocks list the same host name, their groups
 * for that host are merged.
 */
export class Inventory {
  readonly circuits: ReadonlyMap<string, HostGroups>;
  readonly hosts: readonly string[];
  /** The names of the `circuit` blocks whose hosts or host groups cannot be determined before planning. */
  readonly incomplete: readonly string[];
  readonly #groups = new Map<string, readonly string[]>();

  constructor(circuits: ReadonlyMap<string, HostGroups>) {
    for (const hosts of circuits.values())
      for (const [host, groups = []] of hosts ?? [])
        this.#groups.set(host, [...new Set([...this.groupsOf(host), ...groups])]);
    this.circuits = circuits;
    this.hosts = [...this.#groups.keys()];
    this.incomplete = [...circuits].flatMap(([circuit, hosts]) =>
      hosts === undefined || [...hosts.values()].includes(undefined) ? [circuit] : [],
    );
  }

  groupsOf(host: string): readonly string[] {
    return this.#groups.get(host) ?? [];
  }

  has(circuit: string | undefined, host: string): boolean {
    return circuit !== undefined && this.circuits.get(circuit)?.has(host) === true;
  }

  /** Returns a smaller inventory with only the hosts and groups that the named `circuit` block defines. */
  of(circuit: string): Inventory {
    return new Inventory(new Map([[circuit, this.circuits.get(circuit)]]));
  }
}

const inventories = new WeakMap<LoadedConfiguration, Inventory>();

/**
 * Returns the hosts and groups of a configuration, and caches the result. Evaluation errors are ignored here because
 * host validation reports them.
 */
export function getInventory(loaded: LoadedConfiguration): Inventory {
  return inventories.getOrInsertComputed(loaded, () =>
    oncePerRun(loaded.evalContext.runCache, "inventory", () => evaluateInventory(loaded)),
  );
}

/** Returns the compiled hosts of a circuit, given its full name. Returns undefined if it has none. */
export function evaluateCircuitHosts(
  { circuits }: LoadedConfiguration,
  circuit: string,
  scopes: ScopeFactory,
): Value | undefined {
  const module = circuits.get(circuit)?.module;
  const name = hostsLocalName(circuitNames(circuit)[1]);
  const hosts = module && scopes.scope({}, undefined, module).resolve?.("local", [{ attribute: name }]);
  return hosts !== undefined && "value" in hosts ? hosts.value : undefined;
}

function evaluateInventory(loaded: LoadedConfiguration): Inventory {
  const { evalContext, circuits } = loaded;
  const all = [...circuits].map(([name, { module }]): [string, HostGroups] => {
    const hosts = evaluateCircuitHosts(loaded, name, getEarlyScopes(evalContext));
    if (hosts === undefined) return [name, new Map()];
    if (!isEntries(hosts.data)) return [name, undefined];
    const groups = new Map([...hosts.data].map(([key, host]) => [key, readHostGroups(host)]));
    // A host with an invalid name has no entry, but it counts as a failed host of the circuit.
    const local = qualifiedValueName(module, "local", hostsLocalName(circuitNames(name)[1]));
    for (const [host, rejected] of evalContext.rejectedHosts?.get(local) ?? [])
      groups.set(host, rejected.groups);
    return [name, groups];
  });
  return new Inventory(new Map(all));
}
