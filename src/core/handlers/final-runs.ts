/**
 * @module Finds the handlers that a removal notifies although they are themselves deleted or disabled (rule C22).
 * Such a final run uses the stored settings, so only a kind whose action is harmless without a configuration has one.
 */

import type { Claim } from "../../model/claim.ts";
import type { Step } from "../../model/host-model.ts";
import { isWithdrawn } from "../../model/needs.ts";
import type { HandlerNeed } from "../../resources/framework/action-definition.ts";
import { toConfigRequest } from "../../resources/framework/hook-requests.ts";
import { kinds } from "../../resources/index.ts";
import { decideHandlerRun } from "../../revision/handlers/decide-handler-run.ts";
import { getMaintenancePhase } from "../../revision/handlers/maintenance-action.ts";
import { isMarkedAsPending } from "../../revision/handlers/markers.ts";
import type { RunEvidence } from "../../revision/handlers/run-evidence.ts";
import { listTriggers } from "../../revision/handlers/triggers.ts";
import type { ChangeReasonKind } from "../../revision/plan-decision.ts";
import { isSkipped } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import { isNull, type Value } from "../../values/value.ts";
import { deletesObject, isEnabledObject } from "../forecast/instance-transition.ts";
import { getOwnerRevision } from "../ownership/host-owners.ts";
import type { Change } from "../review/change.ts";
import { plainObject } from "../terraform-value-conversion.ts";

/** Returns the settings with which a handler would run: the planned ones, or the stored ones if it is deleted. */
export const getHandlerObject = ({ before, after }: Pick<Change, "before" | "after">): Value =>
  isNull(after) ? before : after;

/** Checks whether a change deletes or disables a handler that has been in use. */
export function endsHandler({ type, decision, before, after, mayBePending }: Change): boolean {
  if (kinds.get(type)?.role !== "action" || decision.action === "none" || isEnabledObject(after))
    return false;
  if (getMaintenancePhase(getHandlerObject({ before, after })) !== undefined) return false;
  if (isNull(before)) return mayBePending === true && !isSuppressed(after);
  const isInUse = !isSkipped(before) || isMarkedAsPending(before);
  return isInUse && decision.action !== "replace" && decision.keeps === undefined;
}

const isSuppressed = (handler: Value): boolean => getFields(handler)?.get("suppressed")?.data === true;

/** Checks whether a handler that is deleted or disabled has a final run if a removal notifies it. */
export const mayHaveFinalRun = (handler: Pick<Change, "type" | "before" | "after">): boolean =>
  !isSuppressed(handler.after) && getFinalRunNeed(handler) !== undefined;

/** Checks whether a change deletes the object of a step that is removed or disabled. */
export const removesStep = (change: Change): boolean =>
  deletesObject(change) && !isEnabledObject(change.after);

/**
 * Returns the ending handlers that a removal notifies. A trigger that matches no step counts too, because it stems from
 * an earlier run that ended before the handler.
 *
 * @param changes the instances that change, with shared objects already marked as kept
 * @param all every instance of the plan
 */
export function findNotifiedByRemovals<C extends Change>(changes: readonly C[], all: readonly Change[]): C[] {
  // The triggers of a resource outside a circuit need not be revisions.
  const ending = changes.filter((change) => change.subject.circuit !== undefined && endsHandler(change));
  if (ending.length === 0) return [];
  const removals = changes.filter(removesStep);
  const intact = new Set(all.map(({ before }) => getOwnerRevision(before)));
  for (const removal of removals) intact.delete(getOwnerRevision(removal.before));
  const byScope = Map.groupBy(removals, getScope);
  return ending.filter((handler) =>
    isNull(handler.before)
      ? byScope.has(getScope(handler))
      : listTriggers(handler.before).some((revision) => !intact.has(revision)),
  );
}

/** Identifies the host and the circuit or module instance that declares a step or handler. */
const getScope = ({ subject }: Change): string =>
  JSON.stringify([subject.circuit, subject.host, getModulePath(subject)]);

const getModulePath = ({ member = "" }: Change["subject"]): string =>
  member.slice(0, member.lastIndexOf("/") + 1);

/** Checks whether a handler is in a module that also contains a step, directly or in a nested module. */
export function isInModuleOf({ subject: step }: Change, { subject: handler }: Change): boolean {
  const path = getModulePath(handler);
  return path !== "" && step.circuit === handler.circuit && getModulePath(step).startsWith(path);
}

/** The steps on the host of a handler. */
export interface HostSteps {
  /** The steps that remain in effect. */
  readonly steps: readonly Step[];
  /** The state that the deletions leave, such as a stopped unit. */
  readonly remains: readonly Step[];
  /** The claims of the steps that are disabled or removed, even if their objects are kept. */
  readonly withdrawn: readonly Claim[];
  /** The claims of the steps whose objects the plan deletes. */
  readonly deleted: readonly Claim[];
}

/**
 * Returns the evidence for the final run of a notified handler, with its condition or its obstacle. The result is undefined
 * if the plan has nothing to add.
 */
export function findFinalRunEvidence(
  handler: Change,
  { steps, withdrawn, deleted }: HostSteps,
): RunEvidence | undefined {
  const { decision, after } = handler;
  const need = getFinalRunNeed(handler);
  // A handler that only loses its last step is still enabled, and runs without this rule.
  const runs = decideHandlerRun(handler).outcome !== "skipped";
  const cause = isSuppressed(after)
    ? 'its "when" condition is false'
    : decision.reasons.map(({ kind }) => causesWithoutRun[kind]).find(Boolean);
  if (need === undefined) {
    if (cause !== undefined || runs || isNull(handler.before)) return undefined;
    return missesRemoval(isNull(after) ? "it is no longer in the configuration" : "its module is disabled");
  }
  if (isWithdrawn(steps, deleted, need.claims)) {
    if (!runs) return undefined;
    return { obstacle: { cause: "unmet_need", reason: "the service is removed", isCertain: true } };
  }
  if (cause !== undefined) return skipFinalRun(cause);
  if (isWithdrawn(steps, withdrawn, need.claims))
    return skipFinalRun("no step manages the service any longer");
  return { isFinal: true, obstacle: { cause: "unmet_need", reason: need.reason, isCertain: false } };
}

export const causesWithoutRun: Partial<Record<ChangeReasonKind, string>> = {
  destroy: "a destroy runs no handlers",
  host_removed: "its host is removed",
};

const missesRemoval = (reason: string): RunEvidence => ({
  isFinal: true,
  obstacle: { cause: "missed_removal", reason, isCertain: true },
});

/** Returns the evidence for a service handler that misses a removal. */
const skipFinalRun = (cause: string): RunEvidence =>
  missesRemoval(`${cause}; if the service is running, it keeps its old configuration`);

/** Returns the condition for the final run of a handler, or undefined if its kind has no final run. */
export function getFinalRunNeed(handler: Pick<Change, "type" | "before" | "after">): HandlerNeed | undefined {
  const kind = kinds.get(handler.type);
  if (kind?.role !== "action") return undefined;
  return kind.finalRun?.(toConfigRequest(kind, plainObject(getHandlerObject(handler))));
}
