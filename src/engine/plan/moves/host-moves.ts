/** @module Recognises the hosts that have a new name but no `moved` block (rule C26). No host is contacted. */

import { identifyMachine, isDelegated, upgradeState } from "../../../core/index.ts";
import { formatHostKey, type InstanceKey, splitResourceAddress } from "../../../values/address.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import { getFields } from "../../../values/nested-values.ts";
import { objectValue, stringValue, type Value } from "../../../values/value.ts";
import { evaluateCircuitHosts, getInventory } from "../../evaluate/hosts/inventory.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import { getEarlyScopes } from "../../evaluate/names/early-scopes.ts";
import { getInstanceSubject } from "../../evaluate/resources/instance-identity.ts";
import type { MutableState } from "../../state/state.ts";
import { parseHostKey } from "../../step-address.ts";
import { createLoginLookup } from "../ssh-settings-lookup.ts";
import type { MovedInstance } from "../stored/moved-blocks.ts";

/** Returns the result of {@link findHostMoves} for a state, whose `moved` blocks must have been applied. */
export const findStoredHostMoves = (
  loaded: LoadedConfiguration,
  { resources }: MutableState,
): readonly MovedInstance[] =>
  findHostMoves(loaded, resources, ({ schemaVersion, attributes }, resource) => {
    const type = loaded.types.get(resources.get(resource)!.type);
    return type && upgradeState(type.name, type.schema, schemaVersion, attributes).value;
  });

/**
 * Moves all instances of each host that has left its circuit to the only host of that circuit that is the same machine
 * and has none of them yet.
 *
 * @param stored the stored instances, by resource address
 * @param decode returns the object of a stored instance, without marks
 */
export function findHostMoves<T>(
  loaded: LoadedConfiguration,
  stored: ReadonlyMap<string, { readonly instances: ReadonlyMap<InstanceKey, T> }>,
  decode: (instance: T, resource: string) => Value | undefined,
): readonly MovedInstance[] {
  const unlisted = [...stored].flatMap(([resource, { instances }]) => {
    const { circuit, isShared } = getInstanceSubject(
      loaded.resources.get(resource)?.resource,
      resource,
      undefined,
    );
    const hosts = circuit === undefined || isShared ? undefined : getInventory(loaded).circuits.get(circuit);
    return [...instances.keys()].flatMap((key) => {
      const parts = hosts && parseHostKey(key);
      return parts && !hosts.has(parts.host) ? { ...parts, circuit: circuit!, resource, key, instances } : [];
    });
  });
  return [...Map.groupBy(unlisted, ({ circuit }) => circuit)].flatMap(([circuit, all]) => {
    const [machines, taken] = [groupHostsByMachine(loaded, circuit), new Set<string>()];
    return [...Map.groupBy(all, ({ host }) => host).values()].flatMap((old) => {
      const objects = old.flatMap(
        ({ instances, key, resource }) => decode(instances.get(key)!, resource) ?? [],
      );
      const machine = identifyMachine(objects.find((object) => !isDelegated(object)));
      const [host, ...others] = ((machine && machines.get(machine)) || []).filter(
        (host) =>
          !taken.has(host) && !old.some(({ instances, own }) => instances.has(formatHostKey({ host, own }))),
      );
      if (host === undefined || others.length > 0) return [];
      taken.add(host);
      return old.map(({ resource, key, own }) => ({
        from: { resource, key },
        to: { ...splitResourceAddress(resource), key: formatHostKey({ host, own }) },
      }));
    });
  });
}

/** Evaluates the login of a step for every host of a circuit, because a `run_once` step has an instance on only one. */
function groupHostsByMachine(
  loaded: LoadedConfiguration,
  circuit: string,
): ReadonlyMap<string | undefined, readonly string[]> {
  const scopes = getEarlyScopes(loaded.evalContext);
  const logins = createLoginLookup(loaded);
  const hosts = getFields(evaluateCircuitHosts(loaded, circuit, scopes) ?? objectValue(new Map()));
  const steps = [...loaded.resources.values()].filter(
    ({ resource: { origin } }) => origin?.circuit === circuit && origin.runOn === undefined,
  );
  return Map.groupBy(hosts?.keys() ?? [], (name) => {
    const host = hosts!.get(name)!;
    for (const { resource, decoder, module } of steps) {
      const value = resource.origin!.ownKeys ? objectValue(new Map([["host", host]])) : host;
      const scope = scopes.scope({ each: { key: stringValue(name), value } }, [], module);
      const ssh = decoder.blocks.get("ssh")?.decode(scope, () => undefined);
      const machine = ssh && identifyMachine(objectValue(new Map([["ssh", unmarkDeep(ssh).value]])));
      if (machine !== undefined) return machine;
    }
    // The steps of a module receive their hosts in another form.
    const ssh = logins.forHost(circuit, name);
    return ssh && identifyMachine(objectValue(new Map([["ssh", ssh]])));
  });
}
