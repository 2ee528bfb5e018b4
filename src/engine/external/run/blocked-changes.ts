/** @module Finds the changes that the embedded engine would skip after some failures, so that the others can be applied. */

import { hasTentativeResult } from "../../../core/index.ts";
import { drainsRemovedHost } from "../../../revision/handlers/maintenance-change.ts";
import { FailureTracker } from "../../apply/failure-tracker.ts";
import { getCircuitRank } from "../../evaluate/circuit-order.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import type { PlannedChange } from "../../plan.ts";
import { getResourceAddress } from "../../step-address.ts";

/** The changes of an apply that have not been made. */
export interface UnfinishedChanges {
  readonly failed: readonly PlannedChange[];
  /** The changes that a stopped rollout has skipped. */
  readonly skipped: readonly PlannedChange[];
  readonly pending: readonly PlannedChange[];
}

/**
 * Returns the reason for skipping each blocked change, by address.
 *
 * @param all all instances of the plan, which supply the hosts of each circuit
 */
export function findBlockedChanges(
  { failed, skipped, pending }: UnfinishedChanges,
  all: readonly PlannedChange[],
  { resources, circuits, circuitOrder }: LoadedConfiguration,
): ReadonlyMap<string, string> {
  const track = (change: PlannedChange) => {
    const { key, decision, after: planned } = change;
    const resource = getResourceAddress(change);
    return {
      resource,
      key,
      decision,
      planned,
      subject: change,
      loaded: resources.get(resource),
      accesses: [],
    };
  };
  const stopAll = [...circuits].flatMap(([name, { circuit }]) => (circuit.onFailure === "stop" ? name : []));
  const tracker = new FailureTracker(all.map(track), new Set(stopAll));
  /** The failed deletions, by host. A removed step is nobody's dependency, but it also blocks the later circuits. */
  const deletions = new Map<string | undefined, PlannedChange>();
  for (const change of failed) {
    const because = `${change.address} failed`;
    if (change.decision.isIsolated) tracker.recordIsolatedFailure(track(change), because);
    else tracker.recordFailure(track(change), because);
    if (drainsRemovedHost(change)) tracker.blockOtherCircuits(track(change), because);
    if (change.decision.action === "delete" && !change.decision.isIsolated)
      deletions.set(change.host, change);
  }
  for (const change of skipped) tracker.recordSkip(track(change), `${change.address} was skipped`);
  const positions = new Map([...resources.keys()].map((address, position) => [address, position]));
  const getPosition = (change: PlannedChange) => positions.get(getResourceAddress(change)) ?? -1;
  const getRank = (change: PlannedChange) => getCircuitRank(circuitOrder.ranks, change) ?? -1;
  // The state still has the result that such a read has found to be outdated, and any host may use it (rule L2).
  const refuted = failed.filter(({ type, after }) => hasTentativeResult(type, after));
  const reasons = new Map<string, string>();
  for (const change of pending.toSorted((a, b) => getPosition(a) - getPosition(b))) {
    const instance = track(change);
    const deletion = deletions.get(change.host);
    const read = refuted.find((one) => instance.loaded?.uses.includes(getResourceAddress(one)));
    const cause = deletion && getRank(deletion) < getRank(change) ? deletion : read;
    // The dependencies of another provider's resource are not known.
    const because = !change.type.startsWith("conn3x_")
      ? `it may depend on ${(failed[0] ?? skipped[0]!).address}`
      : cause
        ? `${cause.address} failed`
        : tracker.getBlockingReason(instance, instance.loaded?.allPredecessors ?? []);
    if (because === undefined) continue;
    reasons.set(change.address, because);
    tracker.recordSkip(instance, because);
  }
  return reasons;
}
