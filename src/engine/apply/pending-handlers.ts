/**
 * @module Detects steps that failed while a notified handler was still waiting to run. For example, a health check that
 * is ordered before the restart handler will fail on every apply until the user adds the handler to the check's
 * `depends_on`. Likewise, a service that cannot start blocks the later step that corrects its configuration.
 */

import { isHostLevelDiagnostic, meetsHandlerNeed } from "../../core/index.ts";
import { isIdle } from "../../revision/forecast.ts";
import { decideHandlerRun } from "../../revision/handlers/decide-handler-run.ts";
import { maintenanceRecordType } from "../../revision/handlers/maintenance-action.ts";
import { getActionPhase } from "../../revision/handlers/maintenance-change.ts";
import { isMarkedAsPending } from "../../revision/handlers/markers.ts";
import { hasUnknownCondition, isSkipped } from "../../revision/skipped-instances.ts";
import { memoize } from "../../values/memoize.ts";
import type { ApplyOutcome, PendingHandler } from "../apply-outcome.ts";
import type { LoadedConfiguration } from "../evaluate/load-configuration.ts";
import { listCallers } from "../evaluate/modules/module-instance.ts";
import { type PlannedInstance, toActionChange } from "../plan/planned-instance.ts";
import type { PlanningResult } from "../plan/planning-result.ts";
import type { Plan, PlannedChange } from "../plan.ts";
import { getResourceAddress } from "../step-address.ts";

/**
 * Extends the result of an apply with the handlers that were notified but never ran because a step failed. It is used
 * by the built-in engine as well as with OpenTofu and Terraform.
 */
export function withPendingHandlers(
  outcome: ApplyOutcome,
  { changes }: Plan,
  loaded: LoadedConfiguration,
): ApplyOutcome {
  if (outcome.failed.length === 0) return outcome;
  const failed = new Set(outcome.failed.map(({ address }) => address));
  const notDone = new Set(outcome.notDone);
  const onHosts = Map.groupBy(changes, ({ host }) => host);
  // No later step repairs a lost connection.
  const lost = new Set(outcome.diagnostics.filter(isHostLevelDiagnostic).map(({ host }) => host));
  const pendingHandlers = changes
    .filter(
      ({ address, role, decision }) => failed.has(address) && role === "step" && decision.action !== "delete",
    )
    .flatMap((step) => {
      const onHost = onHosts.get(step.host)!;
      const done = onHost.filter(({ address }) => !notDone.has(address) && !failed.has(address));
      const blocked = onHost.filter(({ address }) => notDone.has(address));
      return blocked.filter(isPlannedHandlerRun).flatMap((handler): readonly PendingHandler[] => {
        const pending = { step: step.address, handler: handler.address };
        const repairs = lost.has(step.host) ? [] : listRepairs(handler, step, blocked, loaded);
        if (repairs.length > 0) return [{ ...pending, repairs }];
        return wasPending(handler, step, done, loaded) ? [pending] : [];
      });
    });
  return pendingHandlers.length === 0 ? outcome : { ...outcome, pendingHandlers };
}

const indexHandlers = memoize(({ others }: PlanningResult) =>
  Map.groupBy(
    others.filter(({ subject }) => subject.role === "handler"),
    ({ subject }) => subject.host,
  ),
);

/** Checks whether a later handler is going to act on the service of a step or handler (rule C25). */
export const precedesHandler = (
  decided: PlanningResult,
  { resource, subject, type, planned }: PlannedInstance,
): boolean =>
  (indexHandlers(decided).get(subject.host) ?? []).some((handler) => {
    const { outcome, cause } = decideHandlerRun(toActionChange(handler));
    return (
      outcome !== "skipped" &&
      cause !== "final_run" &&
      !hasUnknownCondition(handler.planned) &&
      handler.loaded!.allPredecessors.includes(resource) &&
      meetsHandlerNeed(
        { type: type.name, after: planned },
        { type: handler.type.name, after: handler.planned },
      )
    );
  });

const isPlannedHandlerRun = (change: PlannedChange): boolean =>
  change.role === "handler" &&
  (change.decision.action === "create" || change.decision.action === "replace") &&
  getActionPhase(change) === undefined &&
  change.type !== maintenanceRecordType &&
  !isSkipped(change.after);

/** Returns the value of {@link PendingHandler.repairs}, which is empty if the handler acts on another object. */
function listRepairs(
  handler: PlannedChange,
  step: PlannedChange,
  blocked: readonly PlannedChange[],
  { resources }: LoadedConfiguration,
): readonly string[] {
  if (!meetsHandlerNeed(step, handler)) return [];
  const notifiers = resources.get(getResourceAddress(handler))?.notifiers ?? [];
  return blocked
    .filter((change) => notifiers.includes(getResourceAddress(change)) && !isIdle(change.decision))
    .map(({ address }) => address);
}

/**
 * Checks whether a handler had been notified but had not yet run when a step failed. Only handlers in the step's module
 * or a parent module count, because `depends_on` cannot refer to any others.
 */
function wasPending(
  handler: PlannedChange,
  step: PlannedChange,
  done: readonly PlannedChange[],
  { resources }: LoadedConfiguration,
): boolean {
  const wasNotified = handler.decision.action === "create" || isMarkedAsPending(handler.before);
  if (handler.circuit !== step.circuit) return false;
  const [handlerResource, stepResource] = [
    resources.get(getResourceAddress(handler)),
    resources.get(getResourceAddress(step)),
  ];
  if (handlerResource === undefined || stepResource === undefined) return false;
  // The user cannot reorder the members of a ready-made module.
  if (handlerResource.resource.origin?.isReadyMade) return false;
  const enclosingModules = [
    stepResource.module,
    ...listCallers(stepResource.module).map(({ module }) => module),
  ];
  if (!enclosingModules.includes(handlerResource.module)) return false;
  const { notifiers, allPredecessors } = handlerResource;
  if (notifiers.includes(getResourceAddress(step)) || !allPredecessors.includes(getResourceAddress(step)))
    return false;
  // A pending handler was notified in an earlier run, so its notifying steps count even if they are
  // unchanged now.
  return done
    .filter(({ decision }) => wasNotified || decision.action !== "none")
    .map(getResourceAddress)
    .some((resource) => notifiers.includes(resource) && stepResource.allPredecessors.includes(resource));
}
