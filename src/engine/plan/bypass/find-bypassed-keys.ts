/**
 * @module Finds the instances that a run with `-limit` does not have to load, so that its cost barely depends on the
 * number of other hosts.
 *
 * An unselected instance can affect a plan in three ways. An expression can read its attributes, which are therefore
 * loaded on demand. It can manage an object on a machine that a selected instance also uses. It can also have a role
 * across hosts, as a `run_once` step has. Only instances to which the last two do not apply are bypassed.
 */
import { type InstanceKey, inModule } from "../../../values/address.ts";
import { memoize } from "../../../values/memoize.ts";
import { getStringAt } from "../../../values/nested-values.ts";
import { at } from "../../../values/path.ts";
import { isHostSelected } from "../../evaluate/hosts/host-pattern.ts";
import { getInventory, type HostGroups } from "../../evaluate/hosts/inventory.ts";
import type { LoadedConfiguration, LoadedResource } from "../../evaluate/load-configuration.ts";
import { type InstanceExpansion, listInstanceKeys } from "../../evaluate/resources/instance-expansion.ts";
import { expandBeforePlanning } from "../../select/configured-instances.ts";
import { normalizeSelection, type RunFilterOptions } from "../../select/selection-options.ts";
import type { MutableState } from "../../state/state.ts";
import { parseHostKey } from "../../step-address.ts";
import { createLoginLookup } from "../ssh-settings-lookup.ts";

/** The keys of the bypassed instances by resource address. Each key is configured, but it may not be in the state. */
export type BypassedKeys = ReadonlyMap<string, ReadonlySet<InstanceKey>>;

/**
 * Returns the instances on unselected hosts that cannot affect the plan. The result is empty if the machine of a
 * selected or stored instance is not known before planning.
 */
export function findBypassedKeys(
  options: RunFilterOptions,
  loaded: LoadedConfiguration,
  state: MutableState,
  isSelected: (resource: string, key: InstanceKey, expansion: InstanceExpansion) => boolean,
): BypassedKeys {
  const { limit } = normalizeSelection(options);
  if (limit.length === 0) return new Map();
  const inventory = getInventory(loaded);
  const hosts = new Set(
    inventory.hosts.filter((one) => !isHostSelected(limit, one, inventory.groupsOf(one))),
  );
  const local = findHostLocalResources(loaded);
  const expansions = expandBeforePlanning(loaded);
  const logins = createLoginLookup(loaded);
  const machines = new MachineUsers();
  const listKeysOnSelectedHosts = createKeyFilter((key) => !hosts.has(getHost(key)));
  for (const [address, { resource }] of loaded.resources) {
    if (resource.mode === "data") continue;
    const expansion = expansions.get(address);
    if (expansion === undefined) return new Map();
    for (const key of local.has(address) ? listKeysOnSelectedHosts(expansion) : listInstanceKeys(expansion)) {
      if (!isSelected(address, key, expansion)) continue;
      const login = logins.forInstance(address, key);
      const machine = login && getStringAt(login, at("address"));
      if (machine === undefined) return new Map();
      machines.addShared(machine);
    }
  }
  if (!addStoredMachines(machines, loaded, state)) return new Map();
  for (const host of machines.listSharingHosts()) hosts.delete(host);
  const getBypassFilter = memoize((listed: NonNullable<HostGroups>) =>
    createKeyFilter((key) => hosts.has(getHost(key)) && listed.has(getHost(key))),
  );
  const getCircuit = (address: string) => loaded.resources.get(address)?.resource.origin?.circuit;
  const readElsewhere = new Set(
    [...loaded.resources].flatMap(([address, { uses }]) =>
      uses.filter((used) => getCircuit(used) !== getCircuit(address)),
    ),
  );
  return new Map(
    [...local].map(([address, { resource }]) => {
      // The size of a rollout batch depends on all hosts of a circuit, so they must be available from the inventory.
      const listed = inventory.circuits.get(resource.origin!.circuit);
      const keys =
        listed === undefined ? new Set<InstanceKey>() : getBypassFilter(listed)(expansions.get(address)!);
      // The plan must report a result that another circuit reads if it does not exist yet.
      const isStored = (key: InstanceKey) => state.resources.get(address)?.instances.has(key);
      return [address, readElsewhere.has(address) ? new Set([...keys].filter(isStored)) : keys];
    }),
  );
}

/** Returns a function that filters the keys of an expansion. Steps that expand the same hosts share one result. */
function createKeyFilter(
  includes: (key: InstanceKey) => boolean,
): (expansion: InstanceExpansion) => ReadonlySet<InstanceKey> {
  const filterEntries = memoize(
    (entries: { keys(): Iterable<InstanceKey> }) => new Set([...entries.keys()].filter(includes)),
  );
  return (expansion) =>
    expansion.kind === "each"
      ? filterEntries(expansion.owned?.keys ?? expansion.entries)
      : new Set(listInstanceKeys(expansion).filter(includes));
}

const getHost = (key: InstanceKey): string => parseHostKey(key)?.host ?? "";

/** Returns the steps and handlers whose instances are of no concern to other hosts, apart from their attributes. */
function findHostLocalResources({ resources }: LoadedConfiguration): ReadonlyMap<string, LoadedResource> {
  const local = new Map(
    [...resources].filter(
      ([
        ,
        {
          resource: { mode, origin },
        },
      ]) => {
        if (mode === "data" || origin === undefined) return false;
        return !(
          origin.runOnce ||
          origin.runOn ||
          origin.isShared ||
          origin.sharesFacts ||
          origin.maintenance
        );
      },
    ),
  );
  for (const { resource, module, lifecycle, references, notifiers } of resources.values()) {
    for (const trigger of lifecycle.replaceTriggeredBy)
      local.delete(inModule(module.address, trigger.resource));
    const { origin } = resource;
    if (origin?.role !== "handler") continue;
    // The reason for running a handler is derived from the instances that it refers to, including unchanged ones.
    for (const address of [...references, ...notifiers])
      if (origin.isShared || resources.get(address)?.resource.origin?.circuit !== origin.circuit)
        local.delete(address);
  }
  return local;
}

/**
 * Records the machines of the stored instances.
 *
 * @returns false if a machine cannot be determined without decoding, or if an instance has another schema version
 */
function addStoredMachines(
  machines: MachineUsers,
  { resources, types }: LoadedConfiguration,
  state: MutableState,
): boolean {
  const lastLogins = new Map<InstanceKey, string>();
  for (const [address, { type, instances, deposed }] of state.resources) {
    const version = types.get(type)?.schema.version;
    const isDelegated = resources.get(address)?.resource.origin?.runOn !== undefined;
    for (const stored of [...instances.values(), ...(deposed?.values() ?? [])]) {
      const found = stored.attributes.match(loginAddress);
      if (found === null || stored.schemaVersion !== version) return false;
      // Most instances of a host have the same login, which has to be recorded only once.
      if (!isDelegated && found.length === 1 && lastLogins.get(stored.key) === found[0]) continue;
      for (const machine of found.map(parseLoginAddress)) {
        if (isDelegated) machines.addShared(machine);
        else machines.add(machine, getHost(stored.key));
      }
      if (!isDelegated) lastLogins.set(stored.key, found[0]);
    }
  }
  return true;
}

/**
 * Finds the SSH address of a stored object without decoding the object. All engines sort the keys, so `address` comes
 * first in a login. A similar object inside another attribute only adds to the result.
 */
const loginAddress = /"ssh(?:_settings)?": ?\{"address": ?"[^"\\]*(?:\\.[^"\\]*)*"/g;

/** Returns the address in a match of {@link loginAddress}. */
const parseLoginAddress = (text: string): string => JSON.parse(`${text.slice(text.indexOf("{"))}}`).address;

/** Records which hosts use which machines. A machine is identified by its address alone, whatever the port or route. */
class MachineUsers {
  readonly #hosts = new Map<string, Set<string>>();
  readonly #shared = new Set<string>();

  add(machine: string, host: string): void {
    this.#hosts.getOrInsertComputed(machine, () => new Set()).add(host);
  }

  /** Records a use that concerns every host on the machine, such as that of a selected or delegated instance. */
  addShared(machine: string): void {
    this.#shared.add(machine);
  }

  listSharingHosts(): readonly string[] {
    return [...this.#hosts].flatMap(([machine, hosts]) =>
      hosts.size > 1 || this.#shared.has(machine) ? [...hosts] : [],
    );
  }
}
