/** @module Finds the hosts that a `maintenance` block moves to the front of a rollout. */

import { runsBeforeAction } from "../../revision/maintenance-change.ts";
import { getFields } from "../../revision/proposed-new-state.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { drainsRemovedHost } from "./actions.ts";
import { type ChangeOnHost, findPendingAfterActions } from "./hosts-in-maintenance.ts";

/**
 * Returns the hosts that leave a circuit, and those that are already in maintenance. Finishing the latter first keeps
 * a rollout from taking more hosts out of service than one batch.
 *
 * @param changes the planned changes of one circuit
 * @param runsOnce checks whether a change belongs to a `run_once` step. Later steps on every host rely on such a step,
 *   so its host must stay first, unless the step is skipped.
 */
export function findPriorityHosts<C extends ChangeOnHost>(
  changes: readonly C[],
  runsOnce: (change: C) => boolean,
): Readonly<Record<"leaving" | "resuming", readonly string[]>> {
  const toHosts = (some: readonly ChangeOnHost[]) => some.flatMap(({ host }) => host ?? []);
  const hasRunOnceChange = changes.some(
    (change) =>
      !["none", "delete"].includes(change.decision.action) && runsOnce(change) && !isPlannedAsSkipped(change),
  );
  const pending = toHosts(findPendingAfterActions(changes));
  // A host whose `before` action has failed may still be the last one in service, so the drained hosts precede it.
  const undrained = new Set(toHosts(changes.filter(runsBeforeAction)));
  return {
    leaving: toHosts(changes.filter(drainsRemovedHost)),
    resuming: hasRunOnceChange
      ? []
      : pending.toSorted((a, b) => Number(undrained.has(a)) - Number(undrained.has(b))),
  };
}

/** Checks whether the `when` condition of a change is known to be false. */
export const isPlannedAsSkipped = ({ after }: Pick<ChangeOnHost, "after">): boolean =>
  wasSkipped(getFields(after));
