/** @module Adds the hosts that an apply has left in maintenance to its outcome. */

import {
  drainsRemovedHost,
  getActionPhase,
  runsBeforeAction,
} from "../../revision/handlers/maintenance-change.ts";
import { isNull } from "../../values/value.ts";
import type { ApplyOutcome, HostInMaintenance } from "../apply-outcome.ts";
import type { Plan, PlannedChange } from "../plan.ts";
import { describeHostsInMaintenance, warnPerBlock } from "./block-warnings.ts";
import { createHasRunPredicate, getMaintenanceKey, listHostsOfActions } from "./hosts-in-maintenance.ts";

/**
 * Sets `inMaintenance`. A `before` action that has run no longer counts as not applied, although its new instance is
 * only created at the end of the maintenance.
 */
export function withMaintenanceOutcome(outcome: ApplyOutcome, { changes }: Plan): ApplyOutcome {
  if (outcome.failed.length + outcome.notDone.length === 0) return outcome;
  const unrecorded = new Set(outcome.unrecordedHandlers);
  const failedHosts = new Set(outcome.failed.map(({ host }) => host));
  const skipped = new Set(outcome.notDone);
  // Running an action deletes its stored instance, or stores the instance of a new one.
  const begun = changes.filter(
    (change) => runsBeforeAction(change) && unrecorded.has(change.address) !== isNull(change.before),
  );
  const begunBlocks = new Set(listHostsOfActions(begun).map(getMaintenanceKey));
  const hasRun = createHasRunPredicate(changes);
  const isPending = (action: PlannedChange) =>
    hasRun(action) || listHostsOfActions([action]).some((one) => begunBlocks.has(getMaintenanceKey(one)));
  const hosts = listHostsOfActions(
    changes.filter((change) =>
      getActionPhase(change) === "after"
        ? unrecorded.has(change.address) && isPending(change)
        : failedHosts.has(change.host) && !skipped.has(change.address) && drainsRemovedHost(change),
    ),
  );
  const ran = new Set(begun.map(({ address }) => address));
  // The `after` actions follow the creation of these instances, so the apply still counts as incomplete.
  const notDone = outcome.notDone.filter((address) => !ran.has(address));
  if (hosts.length === 0) return { ...outcome, notDone };
  const failed = new Set(outcome.failed.map(({ address }) => address));
  const failedActions = changes.filter(
    (change) => failed.has(change.address) && runsBeforeAction(change) && !drainsRemovedHost(change),
  );
  return { ...outcome, notDone, inMaintenance: summarizeByCause(hosts, listHostsOfActions(failedActions)) };
}

/**
 * Builds `inMaintenance` with a separate warning for the hosts whose `before` action failed. Only the action's error
 * shows whether such a host has left service, and the configuration is rarely the cause.
 */
function summarizeByCause(hosts: readonly HostInMaintenance[], notBegun: readonly HostInMaintenance[]) {
  const keys = new Set(notBegun.map(getMaintenanceKey));
  const warnings = describeHostsInMaintenance(
    hosts.filter((host) => !keys.has(getMaintenanceKey(host))),
    "Apply a working configuration, such as the previous one, to run them.",
  );
  const failures = warnPerBlock(
    notBegun,
    "maintenance-not-begun",
    "Failed to begin the maintenance",
    (block, names) =>
      `A "before" action of ${block} failed on ${names}, so the watched steps did not run there. Resolve its error and apply again. The "after" actions stay pending, in case it had a partial effect.`,
  );
  return { hosts: [...new Set(hosts.map(({ host }) => host))], warnings: [...warnings, ...failures] };
}
