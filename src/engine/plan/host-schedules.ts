/** @module Computes how the apply proceeds across hosts: their batches, their order and how failures are handled. */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { instanceAddress } from "../../values/address.ts";
import { displayName } from "../../values/step-name.ts";
import type { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import { getInventory } from "../evaluate/hosts/inventory.ts";
import type { HostRolloutSchedule } from "../rollout/host-schedule.ts";
import { scheduleHosts } from "../rollout/schedule-hosts.ts";
import { subjectFromAddress } from "../step-address.ts";
import { instanceLocation } from "./instance-diagnostics.ts";
import { type PlannedInstance, toActionChange } from "./planned-instance.ts";
import type { PlannerWorkingState } from "./planning-state.ts";
import { isInSharedRun } from "./shared-runs.ts";

/**
 * Computes the host batches, ordering and failure policy for each `circuit` block, keyed by name. Blocks that leave
 * `rollout`, `order` and `on_failure` at their defaults are omitted.
 */
export function buildHostSchedules(
  {
    loaded,
    scopes,
    drainedByProcedures,
  }: Pick<PlannerWorkingState, "loaded" | "scopes" | "drainedByProcedures">,
  instances: readonly PlannedInstance[],
  problems: DiagnosticCollector,
  failedHosts: readonly string[] = [],
): ReadonlyMap<string, HostRolloutSchedule> {
  const hostSchedules = new Map<string, HostRolloutSchedule>();
  for (const { circuit, module } of loaded.circuits.values()) {
    const { name, rollout, order, onFailure } = circuit;
    if (rollout === undefined && order === "step" && onFailure === "host") continue;
    const { keptHosts } = loaded.evalContext;
    const scheduled = {
      ...accessors,
      instances,
      inventory: getInventory(loaded),
      drainedByProcedures,
      keptHosts,
    };
    const own = instances.filter(
      ({ subject, decision }) => subject.circuit === name && !subject.isShared && !decision.isRetired,
    );
    const schedule = scheduleHosts(circuit, own, scheduled, scopes.scope({}, undefined, module), problems);
    const hosts = new Set(own.map(scheduled.getHost));
    const failedInPlan = failedHosts.filter(
      (host) => hosts.has(host) || scheduled.inventory.has(name, host),
    ).length;
    // The hosts of a shared run have to wait for each other.
    hostSchedules.set(name, { ...schedule, failedInPlan, ...(own.some(isInSharedRun) && { order: "step" }) });
    if (order === "host") problems.reportAll(checkCrossHostReferences(own));
  }
  return hostSchedules;
}

const accessors = {
  getHost: ({ subject }: PlannedInstance) => subject.host,
  getOrigin: ({ loaded }: PlannedInstance) => loaded?.resource.origin,
  isChanging: ({ decision }: PlannedInstance) => decision.action !== "none",
  toChange: (one: PlannedInstance) => ({ ...one.subject, ...toActionChange(one) }),
};

/**
 * Returns errors for references to instances on other hosts. With `order = "host"`, hosts proceed independently, so
 * those instances may not exist yet.
 */
function checkCrossHostReferences(own: readonly PlannedInstance[]): readonly Diagnostic[] {
  const resources = new Set(
    own.flatMap(({ resource, loaded }) => (loaded?.resource.origin?.sharesFacts ? [] : [resource])),
  );
  const hostOf = new Map(
    own.map(({ resource, key, subject }) => [instanceAddress(resource, key), subject.host]),
  );
  const reported = new Set<string>();
  return own.flatMap(({ subject, resource, accesses, loaded }) => {
    const crossHostAccess = accesses.find(
      (access) =>
        resources.has(access.resource) &&
        (access.of === "all" ? access.host : hostOf.get(instanceAddress(access.resource, access.key))) !==
          subject.host,
    );
    if (crossHostAccess === undefined || reported.has(resource)) return [];
    reported.add(resource);
    const range = loaded?.resource.range;
    return errorDiagnostic(
      "cross-host-reference",
      "Invalid reference to another host",
      `${displayName(subject)} refers to instances of ${displayName(subjectFromAddress(crossHostAccess.resource))} on other hosts. With order = "host", hosts do not wait for each other, so those instances may not have been applied yet. Remove the order setting, or refer only to the instance on the same host.`,
      range === undefined ? instanceLocation(subject) : { range },
    );
  });
}
