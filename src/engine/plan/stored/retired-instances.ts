/** @module Selects the deletions that `on_host_removed = "retire"` postpones until the rest of the apply has succeeded (rule C29). */

import { maintenanceRecordType } from "../../../revision/handlers/maintenance-action.ts";
import { getActionPhase } from "../../../revision/handlers/maintenance-change.ts";
import { getInventory } from "../../evaluate/hosts/inventory.ts";
import type { PlannerWorkingState } from "../planning-state.ts";
import type { RefreshedInstance } from "./refresh.ts";

/** The deletions on the hosts that have left a circuit with `on_host_removed = "retire"`. */
export interface RetiredInstances {
  /** The instances of those circuits, whose services are stopped. */
  readonly stopped: ReadonlySet<RefreshedInstance>;
  /** The instances that are deleted last. They include those of the other circuits that the host leaves. */
  readonly late: ReadonlySet<RefreshedInstance>;
}

export function findRetiredInstances(
  planning: PlannerWorkingState,
  deletions: readonly RefreshedInstance[],
): RetiredInstances {
  const { loaded, mode } = planning;
  const retires = ({ subject: { circuit = "" } }: RefreshedInstance) =>
    loaded.circuits.get(circuit)?.circuit.retiresRemovedHosts === true;
  if (mode !== "normal" || !deletions.some(retires)) return { stopped: new Set(), late: new Set() };
  const { circuits } = getInventory(loaded);
  const leaving = deletions.filter(({ subject: { circuit, host, isShared }, stored }) => {
    if (circuit === undefined || host === undefined || isShared || stored.deposed !== undefined) return false;
    return circuits.get(circuit)?.has(host) === false;
  });
  const stopped = leaving.filter(retires);
  const hosts = new Set(stopped.map(({ subject }) => subject.host));
  const drainsFirst = createEarlyDrainTest(planning, deletions);
  const late = leaving.filter((one) => hosts.has(one.subject.host) && !drainsFirst(one));
  return { stopped: new Set(stopped), late: new Set(late) };
}

/**
 * Creates a function that checks whether an instance of a `maintenance` block is deleted in the usual order. That is
 * necessary if a circuit that it depends on changes, because that may be a load balancer which drops the host.
 */
function createEarlyDrainTest(
  { loaded, planned, shard }: PlannerWorkingState,
  deletions: readonly RefreshedInstance[],
): (instance: RefreshedInstance) => boolean {
  const changing = new Set([
    ...[...planned].flatMap(([resource, own]) =>
      own.some((one) => one.decision.action !== "none") ? resource : [],
    ),
    ...deletions.map(({ resource }) => resource),
  ]);
  return ({ type, object, resource, subject }) => {
    const isAction = getActionPhase({ type: type.name, before: object, after: object }) !== undefined;
    if (!isAction && type.name !== maintenanceRecordType) return false;
    const others = (loaded.resources.get(resource)?.allPredecessors ?? []).filter(
      (address) => loaded.resources.get(address)?.resource.origin?.circuit !== subject.circuit,
    );
    // A shard does not have the changes of the other shards.
    return others.some((address) => shard !== undefined || changing.has(address));
  };
}
