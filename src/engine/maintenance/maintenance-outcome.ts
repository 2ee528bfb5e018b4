/** @module Adds the hosts that an apply has left in maintenance to its outcome. */

import {
  drainsRemovedHost,
  getActionPhase,
  runsBeforeAction,
} from "../../revision/handlers/maintenance-change.ts";
import type { ApplyOutcome } from "../apply-outcome.ts";
import type { Plan } from "../plan.ts";
import { summarizeMaintenance } from "./block-warnings.ts";
import { createHasRunPredicate, listHostsOfActions } from "./hosts-in-maintenance.ts";

/**
 * Sets `inMaintenance`. A `before` action that has run no longer counts as not applied, although its new instance is
 * only created at the end of the maintenance.
 */
export function withMaintenanceOutcome(outcome: ApplyOutcome, { changes }: Plan): ApplyOutcome {
  if (outcome.failed.length + outcome.notDone.length === 0) return outcome;
  const unrecorded = new Set(outcome.unrecordedHandlers);
  const failedHosts = new Set(outcome.failed.map(({ host }) => host));
  const skipped = new Set(outcome.notDone);
  const hasRun = createHasRunPredicate(changes);
  const hosts = listHostsOfActions(
    changes.filter((change) =>
      getActionPhase(change) === "after"
        ? unrecorded.has(change.address) && hasRun(change)
        : failedHosts.has(change.host) && !skipped.has(change.address) && drainsRemovedHost(change),
    ),
  );
  const ran = new Set(
    changes
      .filter((change) => runsBeforeAction(change) && unrecorded.has(change.address))
      .map(({ address }) => address),
  );
  // The `after` actions follow the creation of these instances, so the apply still counts as incomplete.
  const notDone = outcome.notDone.filter((address) => !ran.has(address));
  const inMaintenance = summarizeMaintenance(
    hosts,
    "Apply a working configuration, such as the previous one, to run them.",
  );
  return { ...outcome, notDone, ...(hosts.length > 0 && { inMaintenance }) };
}
