/** @module Marks the planned changes that do nothing on their host, and reports those that cannot succeed (rule P6). */
import { confirmForecasts, keepObject, type ObjectRetentionReason } from "../../core/index.ts";
import type { Decision } from "../../revision/plan-decision.ts";
import { unpack } from "../../values/packed-value.ts";
import { isUnknown, nullValue } from "../../values/value.ts";
import type { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import { withoutSecrets } from "../evaluate/redact-diagnostics.ts";
import { findReferencedInstances, indexByResource } from "./change-reasons.ts";
import { getRevision, hasOnlyIdleTriggerChanges, isQuiet } from "./idle-revisions.ts";
import { withInstanceLocation } from "./instance-diagnostics.ts";
import { objectName, type PlannedInstance } from "./planned-instance.ts";

/**
 * Reports the errors that no earlier change can resolve, and returns a function that marks an instance as idle if it is.
 *
 * @param instances the deletions, followed by the other instances in dependency order
 * @param shared the objects that stay on their host because another instance manages them
 */
export function applyForecasts(
  instances: readonly PlannedInstance[],
  shared: ReadonlyMap<string, ObjectRetentionReason>,
  problems: DiagnosticCollector,
): (instance: PlannedInstance) => PlannedInstance {
  const changing = instances.filter(({ decision }) => decision.action !== "none");
  const { idle, failing } = confirmForecasts(changing.map((instance) => toSequencedChange(instance, shared)));
  for (const [{ instance }, errors] of failing) {
    const { subject, loaded, config, marks } = instance;
    for (const error of withoutSecrets(errors, unpack(config), marks))
      problems.escalate(withInstanceLocation(subject, loaded!.resource, error));
  }
  const steps = [...idle].map(({ instance }) => instance);
  const marked = new Set([...steps, ...findIdleHandlers(changing, steps)]);
  return (instance) =>
    marked.has(instance) ? { ...instance, decision: { ...instance.decision, isIdle: true } } : instance;
}

function toSequencedChange(instance: PlannedInstance, shared: ReadonlyMap<string, ObjectRetentionReason>) {
  const { type, existing, planned: after, resource, loaded } = instance;
  const retention = shared.get(objectName(instance));
  const decision: Decision = retention
    ? keepObject({ decision: instance.decision, after }, retention.keeps)
    : instance.decision;
  const { retries, ignoreErrors } = loaded?.resource.origin ?? {};
  return {
    instance,
    type: type.name,
    decision,
    before: existing?.object ?? nullValue(after.type),
    after,
    resource,
    predecessors: loaded?.allPredecessors,
    realNames: { ...existing?.realNames, ...instance.realNames },
    // A step with these settings is expected to fail at times.
    deferredErrors: (retries ?? ignoreErrors) === undefined ? instance.deferredErrors : undefined,
  };
}

/** Returns the handlers that are planned to run although none of their notifying steps changes a host. */
function findIdleHandlers(
  changing: readonly PlannedInstance[],
  idleSteps: readonly PlannedInstance[],
): readonly PlannedInstance[] {
  const quiet = new Set(idleSteps.filter(({ decision }) => isQuiet(decision)));
  const revisions = new Set([...quiet].map(({ existing }) => existing && getRevision(existing.object)?.data));
  const notifying = indexByResource(
    changing.filter((one) => {
      const revision = getRevision(one.planned);
      return !quiet.has(one) && revision !== undefined && isUnknown(revision);
    }),
  );
  return changing.filter(
    (handler) =>
      handler.subject.role === "handler" &&
      hasOnlyIdleTriggerChanges(handler, handler.planned, revisions) &&
      findReferencedInstances(handler, notifying).length === 0,
  );
}
