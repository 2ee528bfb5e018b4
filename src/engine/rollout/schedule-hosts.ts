/** @module Splits the changing hosts of a circuit into batches, in the same way for every engine. */

import type { Circuit, Resource } from "../../compiler/index.ts";
import type { Scope } from "../../lang/eval/scope.ts";
import type { HostInMaintenance } from "../apply-outcome.ts";
import type { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import type { Inventory } from "../evaluate/hosts/inventory.ts";
import type { ChangeOnHost } from "../maintenance/hosts-in-maintenance.ts";
import { findHostsDrainedByOthers, findPriorityHosts } from "../maintenance/rollout-priority.ts";
import { evaluateHostSchedule, type HostRolloutSchedule } from "./host-schedule.ts";

/** A plan, in the form in which its engine has the instances. */
export interface ScheduledPlan<T> {
  /** The instances of all circuits. */
  readonly instances: readonly T[];
  readonly inventory: Inventory;
  /** The hosts that procedures have left in maintenance. A rollout starts with them. */
  readonly drainedByProcedures: readonly HostInMaintenance[];
  /** The hosts of the `run_once` steps that are not on their circuit's first host, by circuit. */
  readonly keptHosts?: ReadonlyMap<string, string> | undefined;
  getHost(instance: T): string | undefined;
  getOrigin(instance: T): Resource["origin"];
  isChanging(instance: T): boolean;
  /** It is only called for circuits that take hosts out of service. */
  toChange(instance: T): ChangeOnHost;
}

/** @param own the instances of the circuit that belong to a batch */
export function scheduleHosts<T>(
  circuit: Circuit,
  own: readonly T[],
  plan: ScheduledPlan<T>,
  scope: Scope,
  problems: DiagnosticCollector,
): HostRolloutSchedule {
  const { instances, inventory, drainedByProcedures, getHost, getOrigin, isChanging, toChange } = plan;
  const listHosts = (some: readonly T[]) =>
    [...new Set(some.map(getHost))].filter((host) => host !== undefined);
  const drains = circuit.drainsHosts || own.some((one) => getOrigin(one)?.procedure?.phase === "before");
  const maintenance = drains ? instances.filter((one) => getOrigin(one)?.maintenance !== undefined) : [];
  const priority =
    drains &&
    findPriorityHosts(
      own.map((one) => ({ ...toChange(one), origin: getOrigin(one) })),
      // No host waits for an `on_error` or `finally` step.
      ({ origin }) => origin?.runOnce === true && origin.procedure === undefined,
      [...drainedByProcedures, ...findHostsDrainedByOthers(circuit.name, maintenance.map(toChange))],
    );
  const hosts = {
    planned: listHosts(own),
    changing: listHosts(own.filter(isChanging)),
    ...priority,
    runOnceHost: circuit.rollout && plan.keptHosts?.get(circuit.name),
    inventory,
  };
  return evaluateHostSchedule(circuit, hosts, scope, problems);
}
