/**
 * @module Applies shared handlers, which have one instance for all hosts that notify them (rule C6).
 *
 * In a rollout, such a handler runs in every host batch that makes a change. Its triggers are known only after the
 * last notifying step, so the earlier runs are not recorded, and the handler stays pending until the last one. If
 * deposed objects are deleted afterwards, it stays pending until its second run (rule C28).
 */

import { hasErrors } from "../../diagnostics/diagnostic.ts";
import { isMarkedAsPending } from "../../revision/handlers/markers.ts";
import { unmarkDeep } from "../../values/marks.ts";
import { getPath, setPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { boolValue, isUnknown, nullValue, tupleValue, type Value } from "../../values/value.ts";
import { withoutSecrets } from "../evaluate/redact-diagnostics.ts";
import { createProgressReporter, now } from "../event.ts";
import { getSeenRevisions, getStoredRevision } from "../plan/idle-revisions.ts";
import { evaluateInstanceConfig } from "../plan/instance-config.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";
import { createRelevanceCheck } from "../plan/shared-handler-origins.ts";
import type { HostRolloutSchedule } from "../rollout/host-schedule.ts";
import {
  type ApplyContext,
  emitApplyStart,
  failInstance,
  locateDiagnostics,
  reportAll,
  skipIfBlocked,
  storeInstance,
} from "./apply-context.ts";
import { applyInstance, resolveCurrentSelf } from "./apply-instance.ts";
import type { SharedHandlerTask, TaskGraphInput } from "./apply-task.ts";
import { wasOnboarded } from "./confirm-onboarding.ts";
import { hasChangedHost, hasDeletedDeposedObject } from "./has-changed-host.ts";
import { listLateDeletions } from "./second-run-tasks.ts";

/** Returns the tasks of a shared handler's instance, one for each host batch in which it may have to run. */
export function listSharedHandlerTasks(
  instance: PlannedInstance,
  work: TaskGraphInput,
  fleet: HostRolloutSchedule | undefined,
): readonly SharedHandlerTask[] {
  const { deletes, others } = work;
  const seen = getSeenRevisions(instance);
  const { notifiers } = instance.loaded!;
  const allSteps = [
    ...deletes.filter(
      (step) =>
        seen.has(getStoredRevision(step)) || (isPending(instance) && notifiers.includes(step.resource)),
    ),
    ...others.filter(({ resource, decision }) => decision.action !== "none" && notifiers.includes(resource)),
  ];
  const getBatch = ({ subject: { host = "" } }: PlannedInstance): number => fleet?.batchOf.get(host) ?? 0;
  const batches = [...new Set([0, ...allSteps.map(getBatch)])].sort((a, b) => a - b);
  // The coordinator of a sharded run has no bindings. It needs only the batches, which do not depend on the origins.
  const isRelevant = createRelevanceCheck(instance);
  const lastBatchFields = {
    allSteps: allSteps.filter(isRelevant),
    ...(listLateDeletions(instance, work).length > 0 && { staysPending: true as const }),
  };
  return batches.map((batch) => ({
    taskType: "shared_handler",
    instance,
    batch,
    steps: allSteps.filter((step) => getBatch(step) === batch && isRelevant(step)),
    ...(batch === batches.at(-1) && lastBatchFields),
  }));
}

const isPending = ({ existing }: PlannedInstance): boolean =>
  existing === undefined || isMarkedAsPending(existing.object);

/** Runs a shared handler for one host batch. A failure stops the handler's circuit, because all its hosts rely on it. */
export async function applySharedHandler(context: ApplyContext, task: SharedHandlerTask): Promise<void> {
  const { failureTracker, counter, events } = context;
  const { instance, allSteps } = task;
  const { subject } = instance;
  if (failureTracker.isFailedOrSkipped(instance)) return;
  if (context.hasChangedHost !== undefined) return applyInProcedure(context, task, context.hasChangedHost);
  const isComplete = allSteps?.every((step) => !failureTracker.isFailedOrSkipped(step)) === true;
  if (task.isSecondRun) await runAgain(context, task, isComplete);
  else if (isComplete) await applyInstance({ ...context, staysPending: task.staysPending }, instance);
  else if (isNotified(context, task)) await runWithoutRecording(context, instance);
  if (failureTracker.isFailedOrSkipped(instance)) {
    failureTracker.stop(subject.circuit!, `${subject.address} did not complete`);
  } else if (allSteps !== undefined && !isComplete && !task.isSecondRun) {
    // The failure tracker is not informed, so that the other hosts continue.
    counter.recordSkip(instance);
    events({
      kind: "apply_skipped",
      subject,
      because: "a step that notifies it did not complete",
      at: now(),
    });
  }
}

/**
 * Runs a shared handler after the deposed objects of a batch have been deleted.
 *
 * @param isComplete whether all steps and deletions of all batches have succeeded, so that the handler is no longer pending
 */
async function runAgain(
  context: ApplyContext,
  { instance, steps }: SharedHandlerTask,
  isComplete: boolean,
): Promise<void> {
  if (steps.some((step) => hasDeletedDeposedObject(context, step)))
    await runWithoutRecording(context, instance);
  if (!isComplete || context.failureTracker.isFailedOrSkipped(instance)) return;
  const { resource, key } = instance;
  const { value: object, paths } = unmarkDeep(context.values.instance(resource, key)!);
  const evaluated = evaluateHandler(context, instance);
  if (evaluated === undefined) return;
  const state = setPath(object, at("triggers"), () => getPath(evaluated.config, at("triggers"))!);
  const { private: data } = context.store.state.get(resource, key)!;
  storeInstance(context, instance, { state, private: data, diagnostics: [] }, paths, false);
}

/** Runs a shared handler of a procedure. It is never pending, so only the changes of the current batch count. */
async function applyInProcedure(
  context: ApplyContext,
  { instance, steps }: SharedHandlerTask,
  hasChanged: (step: PlannedInstance) => boolean,
): Promise<void> {
  if (steps.some(hasChanged)) await runWithoutRecording(context, instance);
  const { failureTracker } = context;
  const { circuit, address } = instance.subject;
  if (failureTracker.isFailedOrSkipped(instance))
    failureTracker.stop(circuit!, `${address} did not complete`);
}

/** Checks whether a step of the batch has changed its host, or whether an earlier run has left the handler pending. */
function isNotified(context: ApplyContext, { instance, batch, steps }: SharedHandlerTask): boolean {
  const wasPending = isPending(instance) || instance.existing!.stored.tainted;
  const completed = steps.filter((step) => !context.failureTracker.isFailedOrSkipped(step));
  if (wasPending && batch === 0 && steps.length === 0)
    return instance.decision.onboarding?.outcome !== "recorded";
  return completed.some(
    (step) => !wasOnboarded(context, step) && (wasPending || hasChangedHost(context, step)),
  );
}

/** Runs a handler's action and verification by creating an instance that is never saved. */
async function runWithoutRecording(context: ApplyContext, instance: PlannedInstance): Promise<void> {
  const { provider } = context;
  const { loaded, type, subject } = instance;
  if (skipIfBlocked(context, instance, loaded!.allPredecessors)) return;
  const evaluated = evaluateHandler(context, instance);
  if (evaluated === undefined || getPath(evaluated.config, at("when"))?.data === false) return;
  const { marks } = evaluated;
  const config = withoutUnknownTriggers(evaluated.config);
  const request = {
    type: type.name,
    config,
    prior: nullValue(type.objectType),
    sensitivePaths: marks.map(({ path }) => path),
  };
  const emitEnd = emitApplyStart(context, instance, "create");
  // The attempt that follows a killed worker must know that the action may have run.
  if (context.shard !== undefined) await context.store.durable();
  if (context.store.problem !== undefined) {
    emitEnd("apply_errored");
    return failInstance(context, instance, [context.store.problem]);
  }
  const plan = await provider.planResource({ ...request, priorPrivate: new Uint8Array() });
  const { diagnostics } = hasErrors(plan.diagnostics)
    ? plan
    : await provider.applyResource({
        ...request,
        instance: subject,
        onProgress: createProgressReporter(context.events, subject),
        planned: plan.planned,
        plannedPrivate: plan.private,
        checked: true,
      });
  const problems = withoutSecrets(diagnostics, config, marks);
  emitEnd(hasErrors(problems) ? "apply_errored" : "apply_complete");
  if (hasErrors(problems)) failInstance(context, instance, problems);
  else reportAll(context, locateDiagnostics(instance, problems));
}

/** Evaluates the settings of a handler, and fails the handler if they are invalid. */
function evaluateHandler(
  context: ApplyContext,
  instance: PlannedInstance,
): ReturnType<typeof evaluateInstanceConfig> {
  const self = resolveCurrentSelf(context, instance);
  return evaluateInstanceConfig(
    { loaded: instance.loaded!, self, refreshed: undefined },
    context.scopes,
    [],
    (found) => {
      if (hasErrors(found)) failInstance(context, instance, found);
      return !hasErrors(found);
    },
  );
}

/** Replaces the two settings of a handler that depend on the steps of later batches. */
const withoutUnknownTriggers = (config: Value): Value =>
  setPath(
    setPath(config, at("triggers"), () => tupleValue([])),
    at("when"),
    (when) => (isUnknown(when) ? boolValue(true) : when),
  );
