/** @module Adds the hosts that an apply has left in maintenance to its outcome. */

import type { ApplyOutcome } from "../apply-outcome.ts";
import type { Plan, PlannedChange } from "../plan.ts";
import { drainsRemovedHost, getPhase, isCreatedWithoutRunning, runsBeforeAction } from "./actions.ts";
import { createHasRunPredicate, listHostsOfActions } from "./hosts-in-maintenance.ts";

/**
 * Sets `inMaintenance`. A `before` action that has run no longer counts as not applied, although its new instance is
 * only created at the end of the maintenance.
 */
export function withMaintenanceOutcome(outcome: ApplyOutcome, { changes }: Plan): ApplyOutcome {
  if (outcome.failed.length + outcome.notDone.length === 0) return outcome;
  const unrecorded = new Set(outcome.unrecordedHandlers);
  const failed = new Set(outcome.failed.map(({ address }) => address));
  const hasRun = createHasRunPredicate(changes);
  const inMaintenance = listHostsOfActions(
    changes.filter((change) =>
      getPhase(change) === "after"
        ? unrecorded.has(change.address) && hasRun(change)
        : failed.has(change.address) && drainsRemovedHost(change),
    ),
  );
  const hasNothingToRun = (change: PlannedChange): boolean =>
    isCreatedWithoutRunning(change) && (!runsBeforeAction(change) || unrecorded.has(change.address));
  const stateOnly = new Set(changes.filter(hasNothingToRun).map(({ address }) => address));
  const notDone = outcome.notDone.filter((address) => !stateOnly.has(address));
  return {
    ...outcome,
    // An apply that lacks only these instances must still count as incomplete.
    notDone: notDone.length + failed.size > 0 ? notDone : outcome.notDone,
    ...(inMaintenance.length > 0 && { inMaintenance }),
  };
}
