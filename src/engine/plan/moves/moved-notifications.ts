/**
 * @module Follows the notifications that pass from one handler to another one with the same action, as when a step moves
 * into a module that has its own handler (rule C21). Neither handler has to run for such a step.
 */

import { identifyAction } from "../../../core/index.ts";
import { getMaintenancePhase } from "../../../revision/handlers/maintenance-action.ts";
import { listTriggers } from "../../../revision/handlers/triggers.ts";
import { isSkipped } from "../../../revision/skipped-instances.ts";
import { once } from "../../../values/memoize.ts";
import type { Value } from "../../../values/value.ts";
import { findReferencedInstances, indexByResource } from "../change-reasons.ts";
import { getRevision, getSeenRevisions, getStoredRevision, hasUnrevisedChange } from "../idle-revisions.ts";
import type { PlannedInstance } from "../planned-instance.ts";
import type { MovedInstancesByAddress } from "../stored/moved-blocks.ts";

type SuccessorLookup = (instance: PlannedInstance) => string | undefined;

/**
 * Returns the instances with the `movedRevisions` of their handlers.
 *
 * @param getSuccessor returns the address of the instance that adopts the old object of an instance
 */
export function withMovedNotifications(
  instances: readonly PlannedInstance[],
  moves: MovedInstancesByAddress,
  getSuccessor: SuccessorLookup,
): readonly PlannedInstance[] {
  const hosts = new Set(instances.filter(mayRun).map(({ subject }) => subject.host));
  const byHost = Map.groupBy(
    instances.filter(({ subject }) => hosts.has(subject.host)),
    ({ subject }) => subject.host,
  );
  return instances.map((handler) => {
    if (!mayRun(handler)) return handler;
    const neighbours = byHost.get(handler.subject.host)!;
    const revisions = findMovedRevisions(handler, neighbours, moves, getSuccessor);
    return revisions.length === 0 ? handler : { ...handler, movedRevisions: new Set(revisions) };
  });
}

/** Checks whether a handler may be planned to run for no other reason than its triggers. */
const mayRun = ({ subject, decision, planned, hasInterruptedCreate }: PlannedInstance): boolean =>
  subject.role === "handler" &&
  !subject.isShared &&
  !hasInterruptedCreate &&
  (decision.action === "create"
    ? !isSkipped(planned)
    : decision.action === "replace" || decision.runEvidence?.cause === "lost_step") &&
  getMaintenancePhase(planned) === undefined;

/** @param neighbours the instances on the handler's host */
function findMovedRevisions(
  handler: PlannedInstance,
  neighbours: readonly PlannedInstance[],
  moves: MovedInstancesByAddress,
  getSuccessor: SuccessorLookup,
): readonly unknown[] {
  const stored = neighbours.filter(({ existing }) => existing !== undefined);
  const steps = stored.filter(({ subject }) => subject.role === "step");
  if (steps.length === 0) return [];
  const referenced = findReferencedInstances(handler, indexByResource(neighbours));
  const notifying = new Set<unknown>(referenced.map(({ subject }) => subject.address));
  const seen = getSeenRevisions(handler);
  const action = identifyAction(handler.type, handler.planned);
  const hasSameAction = ({ subject, type }: PlannedInstance, object: Value): boolean =>
    subject.role === "handler" && action !== undefined && identifyAction(type, object) === action;
  const listPeers = once(() => {
    const current = new Set(steps.map(getStoredRevision));
    return stored.filter((peer) => hasSameAction(peer, peer.existing!.object) && isUpToDate(peer, current));
  });
  // External engines remove a pending handler from the state (rule C17), so a new `notify` alone proves nothing.
  const isInherited = (step: PlannedInstance, revision: unknown): boolean =>
    listPeers().some(
      (peer) =>
        getSeenRevisions(peer).has(revision) &&
        (moves.has(step.subject.address) || !listTriggers(peer.planned).some((one) => one === revision)),
    );
  // A change may take a file away from the handler's service, for example by moving it to that of another service.
  const isReleased = (step: PlannedInstance, revision: unknown): boolean =>
    getRevision(step.planned)?.data === revision ||
    neighbours.some(
      (peer) =>
        peer.loaded?.notifiers.includes(step.resource) &&
        !isSkipped(peer.planned) &&
        hasSameAction(peer, peer.planned),
    );
  return steps.flatMap((step) => {
    const revision = getStoredRevision(step);
    const isDeleted = step.decision.action === "delete";
    const notifies = notifying.has(isDeleted ? getSuccessor(step) : step.subject.address);
    const isMoved = seen.has(revision)
      ? !isDeleted && !notifies && isReleased(step, revision)
      : notifies && isInherited(step, revision);
    return isMoved ? [revision] : [];
  });
}

/** Checks whether a stored handler has succeeded, and has missed no change or removal of its steps since then. */
const isUpToDate = (handler: PlannedInstance, current: ReadonlySet<unknown>): boolean =>
  !hasUnrevisedChange(handler) &&
  !isSkipped(handler.existing!.object) &&
  [...getSeenRevisions(handler)].every((revision) => current.has(revision));
