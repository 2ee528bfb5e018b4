/** @module Keeps a `before` action from running for changes that an earlier apply has made without it (rule C16). */

import { removesObject } from "../../core/index.ts";
import { runsBeforeAction } from "../../revision/handlers/maintenance-change.ts";
import { listTriggers } from "../../revision/handlers/triggers.ts";
import { isRequested } from "../../revision/plan-decision.ts";
import { getSeenRevisions } from "./idle-revisions.ts";
import { type PlannedInstance, toActionChange } from "./planned-instance.ts";

/**
 * Returns the instances with the `movedRevisions` of their `before` actions. Unless a step is removed from the host,
 * only the unknown revisions stand for changes that are still to come. The provider cannot determine that.
 */
export function withoutLateDrains(instances: readonly PlannedInstance[]): readonly PlannedInstance[] {
  const removals = instances.filter(
    (one) => one.subject.role !== "handler" && removesObject(toActionChange(one)) !== "no",
  );
  const hosts = new Set(removals.map(({ subject }) => subject.host));
  return instances.map((one) => {
    const { decision, subject, planned } = one;
    const isTriggered = decision.action === "replace" && !isRequested(decision);
    return isTriggered && !hosts.has(subject.host) && runsBeforeAction(toActionChange(one))
      ? { ...one, movedRevisions: new Set([...getSeenRevisions(one), ...listTriggers(planned)]) }
      : one;
  });
}
