/** @module Groups the actions of a procedure's `maintenance` blocks by host, and finds the steps that each block watches. */

import { isWithinAddress } from "../../values/address.ts";
import type { HostInMaintenance } from "../apply-outcome.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";

/** One `maintenance` block on one host. */
export interface MaintenanceWindow {
  /** The procedure, the block and the host. */
  readonly id: HostInMaintenance;
  readonly before: readonly PlannedInstance[];
  readonly after: readonly PlannedInstance[];
  /** The instances of the last `after` action, one for each of its targets. */
  readonly last: readonly PlannedInstance[];
  /** Checks whether a change by a step or handler of the same host must be preceded by the `before` actions. */
  readonly watches: (instance: PlannedInstance) => boolean;
}

/** Returns the phase of an action or cleanup step, or undefined for an ordinary step or handler. */
export const getPhase = ({ loaded }: PlannedInstance) => loaded?.resource.origin?.procedure?.phase;

/** Checks whether an instance is an `on_error` or `finally` step with `run_once`, which waits for the last host. */
export const isSharedCleanupStep = (instance: PlannedInstance): boolean =>
  instance.loaded?.resource.origin?.runOnce === true &&
  (getPhase(instance) === "on_error" || getPhase(instance) === "finally");

/**
 * Returns the maintenance windows of each host, in the order in which their `before` actions run.
 *
 * @param instances the instances of a procedure, in dependency order
 */
export function findMaintenanceWindows(
  instances: readonly PlannedInstance[],
): ReadonlyMap<string | undefined, readonly MaintenanceWindow[]> {
  const actions = instances.flatMap((instance) => {
    const role = instance.loaded?.resource.origin?.procedure;
    if (role === undefined || !("maintenance" in role)) return [];
    return [{ instance, role, host: instance.subject.host! }];
  });
  const blocks = Map.groupBy(actions, ({ host, role }) => JSON.stringify([host, role.maintenance]));
  const windows = [...blocks.values()].map((own): MaintenanceWindow => {
    const { instance: first, host, role } = own[0]!;
    const inPhase = (phase: string) => own.flatMap((one) => (one.role.phase === phase ? one.instance : []));
    const after = inPhase("after");
    return {
      id: { circuit: first.subject.circuit!, isProcedure: true, block: role.maintenance, host },
      before: inPhase("before"),
      after,
      last: after.filter(({ resource }) => resource === after.at(-1)!.resource),
      watches: (instance) =>
        getPhase(instance) === undefined &&
        (role.watch?.some((outer) => isWithinAddress(instance.resource, outer)) ?? true),
    };
  });
  return Map.groupBy(windows, ({ id }) => id.host);
}
