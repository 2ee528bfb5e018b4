/** @module Identifies the hosts that have left a circuit with `on_host_removed = "forget"`. */

import type { Reason } from "../../../revision/plan-decision.ts";
import { formatCallPath, inModule, withoutInstanceKey, withoutModuleKeys } from "../../../values/address.ts";
import { once } from "../../../values/memoize.ts";
import { getInventory } from "../../evaluate/hosts/inventory.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import { walkConfigurations } from "../../evaluate/modules/module-tree.ts";
import type { InstanceIdentity } from "../../evaluate/resources/instance-identity.ts";
import { findRemovedModuleInstance } from "./removal-reason.ts";

export type CircuitHost = Pick<InstanceIdentity, "circuit" | "host">;

interface Instance {
  readonly subject: CircuitHost & Pick<InstanceIdentity, "address">;
  readonly reason?: Reason | undefined;
}

/** Lists the full names, without module keys, of the `circuit` blocks that forget removed hosts. */
export const listForgettingBlocks = ({ configuration }: LoadedConfiguration): ReadonlySet<string> =>
  new Set(
    [...walkConfigurations(configuration)].flatMap(({ configuration: { circuits }, path }) =>
      circuits.flatMap((one) => (one.forgetsRemovedHosts ? inModule(formatCallPath(path), one.name) : [])),
    ),
  );

/**
 * Creates a function that checks whether the host of a stored instance is forgotten. The hosts of a removed module
 * instance have left their circuit too, unless another instance of the same `circuit` block has them.
 *
 * @param planned the instances that remain after the apply
 */
export function createForgottenHostFilter(
  loaded: LoadedConfiguration,
  stored: readonly Instance[],
  planned: readonly Instance[],
): (subject: Instance["subject"]) => boolean {
  const forgetting = listForgettingBlocks(loaded);
  const { circuits } = getInventory(loaded);
  const unlisted = new Set([...circuits].flatMap(([name, hosts]) => (hosts ? [] : withoutModuleKeys(name))));
  const listBlockHosts = once(
    () =>
      new Set(
        [...circuits].flatMap(([circuit, hosts]) =>
          [...(hosts?.keys() ?? [])].map((host) => toBlockKey({ circuit, host })),
        ),
      ),
  );
  const listRemovedByPlan = once(() => findHostsRemovedByPlan(loaded, stored, planned));
  return (subject) => {
    const { address, circuit, host } = subject;
    if (circuit === undefined || host === undefined || !forgetting.has(withoutModuleKeys(circuit)))
      return false;
    const listed = circuits.get(circuit);
    if (listed !== undefined) return !listed.has(host);
    return !unlisted.has(withoutModuleKeys(circuit)) && findRemovedModuleInstance(loaded, address)
      ? !listBlockHosts().has(toBlockKey(subject))
      : listRemovedByPlan().has(toKey(subject));
  };
}

/**
 * If `hosts` depends on a resource, only the plan shows which hosts were removed. A step that loses its `for_each` key
 * or its module instance may have lost its host, which is assumed if the `circuit` block keeps nothing on that host.
 */
function findHostsRemovedByPlan(
  loaded: LoadedConfiguration,
  stored: readonly Instance[],
  planned: readonly Instance[],
): ReadonlySet<string> {
  const inUse = new Set(planned.map(({ subject }) => toBlockKey(subject)));
  const isConfigured = createBlockTest(loaded);
  const removed = stored.filter(
    ({ subject, reason }) =>
      reason?.kind === "host_removed" ||
      (reason?.kind === "removed" && !inUse.has(toBlockKey(subject)) && isConfigured(subject.address)),
  );
  return new Set(removed.map(({ subject }) => toKey(subject)));
}

/** Creates a function that checks whether the configuration has the block of an instance, whatever the keys in its address. */
export function createBlockTest({ configuration }: LoadedConfiguration): (address: string) => boolean {
  const getBlocks = once(
    () =>
      new Set(
        [...walkConfigurations(configuration)].flatMap(({ configuration: { resources }, path }) =>
          resources.map(({ address }) => inModule(formatCallPath(path), address)),
        ),
      ),
  );
  return (address) => getBlocks().has(withoutModuleKeys(withoutInstanceKey(address)));
}

const toKey = ({ circuit, host }: CircuitHost): string => `${circuit} ${host}`;

/** Returns a key that all module instances of a `circuit` block share. */
const toBlockKey = ({ circuit = "", host }: CircuitHost): string => `${withoutModuleKeys(circuit)} ${host}`;
