/** @module Finds the handlers that need not run, because the steps that notify them perform no operation (rule C15). */

import { isIdle, markIdle } from "../../revision/forecast.ts";
import { isUnknown } from "../../values/value.ts";
import { findReferencedInstances, indexByResource } from "./change-reasons.ts";
import {
  getRevision,
  getStoredRevision,
  hasOnlyIdleTriggerChanges,
  hasRunFor,
  isNewSkippedHandler,
  leavesHandlersIdle,
} from "./idle-revisions.ts";
import type { PlannedInstance } from "./planned-instance.ts";

/**
 * Returns the instances with their idle and pending handlers marked.
 *
 * @param instances the deletions, followed by the other instances in dependency order, with idle steps marked
 * @param getSuccessor returns the address of the instance that takes over the old object of an instance
 * @param foreign the changing steps of other shards that handlers may refer to
 */
export function markIdleHandlers(
  instances: readonly PlannedInstance[],
  getSuccessor: (instance: PlannedInstance) => string | undefined,
  foreign: readonly PlannedInstance[] = [],
): readonly PlannedInstance[] {
  const changing = [...foreign, ...instances.filter(({ decision }) => decision.action !== "none")];
  const steps = changing.filter(({ decision }) => isIdle(decision));
  const pending = new Set(findPendingHandlers(changing, steps, getSuccessor));
  const idle = new Set(findIdleHandlers(changing, steps, pending));
  return instances.map((instance) => {
    if (pending.has(instance)) return { ...instance, hasPendingNotification: true };
    return idle.has(instance) ? { ...instance, decision: markIdle(instance.decision) } : instance;
  });
}

/** Returns the handlers that have missed a change to the object of an idle step, possibly under the step's old name. */
function findPendingHandlers(
  changing: readonly PlannedInstance[],
  idleSteps: readonly PlannedInstance[],
  getSuccessor: (instance: PlannedInstance) => string | undefined,
): readonly PlannedInstance[] {
  if (idleSteps.length === 0) return [];
  const idle = indexByResource(idleSteps);
  const steps = changing.filter(({ subject }) => subject.role === "step");
  const predecessors = Map.groupBy(steps, getSuccessor);
  const withPredecessors = (step: PlannedInstance) => [
    step,
    ...(predecessors.get(step.subject.address) ?? []),
  ];
  return changing.filter(
    (handler) =>
      handler.subject.role === "handler" &&
      !hasRunFor(handler, findReferencedInstances(handler, idle).flatMap(withPredecessors)),
  );
}

/**
 * Returns the handlers that are planned to run although none of their notifying steps changes a host. A maintenance
 * action is also triggered by handlers, so each result counts as idle for the handlers that follow it.
 */
function findIdleHandlers(
  changing: readonly PlannedInstance[],
  idleSteps: readonly PlannedInstance[],
  pending: ReadonlySet<PlannedInstance>,
): readonly PlannedInstance[] {
  const unnotifying = new Set([
    ...idleSteps.filter(leavesHandlersIdle),
    ...changing.filter(isNewSkippedHandler),
  ]);
  const revisions = new Set([...unnotifying].map(getStoredRevision));
  const notifying = indexByResource(
    changing.filter((one) => {
      const revision = getRevision(one.planned);
      return !unnotifying.has(one) && revision !== undefined && isUnknown(revision);
    }),
  );
  const idle = new Set<PlannedInstance>();
  for (const handler of changing) {
    if (handler.subject.role !== "handler" || pending.has(handler)) continue;
    if (!hasOnlyIdleTriggerChanges(handler, handler.planned, revisions)) continue;
    if (!findReferencedInstances(handler, notifying).every((one) => idle.has(one))) continue;
    idle.add(handler);
    revisions.add(getStoredRevision(handler));
  }
  return [...idle];
}
