/** @module Marks the planned changes that do nothing on their host, and reports those that cannot succeed (rule P6). */
import {
  amendsFile,
  confirmForecasts,
  keepObject,
  type ObjectRetentionReason,
  withBlockedRemoval,
} from "../../core/index.ts";
import type { Decision } from "../../revision/plan-decision.ts";
import { groupBy } from "../../values/group-by.ts";
import { isUnknown, nullValue } from "../../values/value.ts";
import type { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import { withoutSecrets } from "../evaluate/redact-diagnostics.ts";
import { findReferencedInstances, indexByResource } from "./change-reasons.ts";
import { blameHost } from "./failed-hosts.ts";
import {
  getRevision,
  hasOnlyIdleTriggerChanges,
  hasRunFor,
  isNewSkippedHandler,
  isQuiet,
} from "./idle-revisions.ts";
import { withInstanceLocation } from "./instance-diagnostics.ts";
import { objectName, type PlannedInstance } from "./planned-instance.ts";

/**
 * Reports the errors that no earlier change can resolve, and returns a function that marks an instance as idle if it is.
 *
 * @param instances the deletions, followed by the other instances in dependency order
 * @param shared the objects that stay on their host because another instance manages them
 * @param getSuccessor returns the address of the instance that takes over the old object of an instance
 * @param foreign the changing steps of other shards that handlers may refer to
 */
export function applyForecasts(
  instances: readonly PlannedInstance[],
  shared: ReadonlyMap<string, ObjectRetentionReason>,
  getSuccessor: (instance: PlannedInstance) => string | undefined,
  problems: DiagnosticCollector,
  foreign: readonly PlannedInstance[] = [],
): (instance: PlannedInstance) => PlannedInstance {
  const changing = [...foreign, ...instances.filter(({ decision }) => decision.action !== "none")];
  const { idle, failing, blocked } = confirmForecasts(
    instances
      .filter(({ decision, type }) => decision.action !== "none" || amendsFile(type.name))
      .map((instance) => toSequencedChange(instance, shared)),
  );
  for (const [{ instance }, errors] of failing) {
    const { subject, loaded, config, marks } = instance;
    blameHost(problems, subject, errors);
    for (const error of withoutSecrets(errors, config, marks))
      problems.escalate(withInstanceLocation(subject, loaded?.resource, error));
  }
  const steps = [
    ...foreign.filter(({ decision }) => decision.isIdle),
    ...[...idle].map(({ instance }) => instance),
  ];
  const pending = new Set(findPendingHandlers(changing, steps, getSuccessor));
  const marked = new Set([...steps, ...findIdleHandlers(changing, steps, pending)]);
  const staying = new Set([...blocked].map(({ instance }) => instance));
  return (instance) => {
    if (pending.has(instance)) return { ...instance, hasPendingNotification: true };
    const decision = staying.has(instance) ? withBlockedRemoval(instance.decision) : instance.decision;
    if (marked.has(instance)) return { ...instance, decision: { ...decision, isIdle: true } };
    return staying.has(instance) ? { ...instance, decision } : instance;
  };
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
  const predecessors = groupBy(steps, getSuccessor);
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
    removalErrors: (retries ?? ignoreErrors) === undefined ? instance.removalErrors : undefined,
  };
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
  const quiet = new Set([...idleSteps.filter(isQuiet), ...changing.filter(isNewSkippedHandler)]);
  const revisions = new Set([...quiet].map(({ existing }) => existing && getRevision(existing.object)?.data));
  const notifying = indexByResource(
    changing.filter((one) => {
      const revision = getRevision(one.planned);
      return !quiet.has(one) && revision !== undefined && isUnknown(revision);
    }),
  );
  const idle = new Set<PlannedInstance>();
  for (const handler of changing) {
    if (handler.subject.role !== "handler" || pending.has(handler)) continue;
    if (!hasOnlyIdleTriggerChanges(handler, handler.planned, revisions)) continue;
    if (!findReferencedInstances(handler, notifying).every((one) => idle.has(one))) continue;
    idle.add(handler);
    revisions.add(getRevision(handler.existing!.object)?.data);
  }
  return [...idle];
}
