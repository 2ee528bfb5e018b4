/** @module Runs the tasks of an apply. */

import { setTimeout as delay } from "node:timers/promises";
import { Rendezvous } from "../../core/index.ts";
import { hasErrors } from "../../diagnostics/diagnostic.ts";
import { internalErrorDiagnostic } from "../../diagnostics/internal-error.ts";
import { getScheduledAction } from "../../revision/plan-decision.ts";
import { now } from "../event.ts";
import { isFinalRun, type PlannedInstance } from "../plan/planned-instance.ts";
import { readData } from "../plan/read-data-source.ts";
import type { HostRolloutSchedule } from "../rollout/host-schedule.ts";
import {
  type ApplyContext,
  failInstance,
  failsAlone,
  getStopReason,
  locateDiagnostics,
  reportAll,
  skipIfBlocked,
} from "./apply-context.ts";
import { applyInstance, resolveCurrentSelf } from "./apply-instance.ts";
import type { ApplyTask, ApplyTaskGroup, SharedRunTask } from "./apply-task.ts";
import { hostBatchKey } from "./create-apply-context.ts";
import { destroyDeposed, destroyInstance } from "./destroy-instance.ts";
import { completeEarlyUpdate } from "./disabled-instance.ts";
import type { FreezeExclusion } from "./freeze-gate.ts";
import { prefetchLaterSteps } from "./prefetch-later-steps.ts";
import { prefetchReplacements } from "./prefetch-replacements.ts";
import { runPreflightCheck } from "./preflight.ts";
import { requestRestore } from "./request-restore.ts";
import { retireInstance } from "./retirement-tasks.ts";
import { createServiceWatches } from "./service-monitors.ts";
import { applySharedHandler } from "./shared-handlers.ts";
import { applyStepSequence } from "./step-sequences/apply-step-sequence.ts";
import { runGroups } from "./task-scheduler.ts";

type SingleTask = Exclude<ApplyTask, SharedRunTask>;

/** Runs task groups in dependency order, and resolves when all tasks have finished. */
export async function runTasks(context: ApplyContext, groups: readonly ApplyTaskGroup[]): Promise<void> {
  const watches = createServiceWatches(context.decided);
  const runInSequence = createSequencer();
  const run = (task: SingleTask, own = context): Promise<void> =>
    runInSequence(task, () => watches.runAfterWatches(task, (onWatching) => runTask(own, task, onWatching)));
  await runGroups(groups, context.parallelism, async (task) => {
    if (task.taskType !== "shared_run") return run(task);
    const rendezvous = new Rendezvous<boolean>();
    await Promise.all(
      task.instances.map((instance) => {
        const { address } = instance.subject;
        const joinRun = new Map([[address, (isNeeded: boolean) => rendezvous.arrive(address, isNeeded)]]);
        return rendezvous.expect(address, () =>
          run({ taskType: "apply", instance }, { ...context, joinRun }),
        );
      }),
    );
  });
  await watches.waitForAll();
}

/** Returns a function that runs the instances of a `sequential` step on one host one after another, as they arrive. */
function createSequencer(): (task: ApplyTask, run: () => Promise<void>) => Promise<void> {
  const latest = new Map<string, Promise<void>>();
  return (task, run) => {
    if (task.taskType !== "apply" || !task.instance.loaded?.resource.origin?.isSequential) return run();
    const key = `${task.instance.resource} ${task.instance.subject.host}`;
    latest.set(key, latest.get(key)?.then(run) ?? run());
    return latest.get(key)!;
  };
}

const instanceTaskRunners = {
  destroy: destroyInstance,
  apply: applyInstance,
  read: readInstance,
  destroy_deposed: (context: ApplyContext, instance: PlannedInstance) =>
    instance.decision.isRetired ? retireInstance(context, instance) : destroyDeposed(context, instance),
};

/**
 * Runs one task. An unexpected exception fails only that instance, so that the results of other tasks are still saved.
 */
async function runTask(context: ApplyContext, work: SingleTask, onWatching?: () => void): Promise<void> {
  if (work.taskType === "start_host_batch") {
    if (!(await startHostBatch(context, work.fleet, work.batch))) return;
    return blockChangedHosts(context, hostBatchKey(work.fleet.circuit, work.batch));
  }
  const exclusion = await context.freezes?.admit(work.instance, context.provider);
  if (exclusion !== undefined) leaveOut(context, exclusion);
  if (context.failureTracker.isFrozen(work.instance)) return;
  if (work.taskType === "step_sequence")
    return applyStepSequence(context, work, (instance) => runTask(context, { taskType: "apply", instance }));
  const { instance, taskType } = work;
  try {
    if (taskType === "shared_handler") return await applySharedHandler(context, work);
    if (instance.decision.removesFirst)
      return await (taskType === "destroy"
        ? applyInstance(context, instance)
        : completeEarlyUpdate(context, instance, resolveCurrentSelf(context, instance)));
    const run = (taskType === "apply" && context.applyInstance) || instanceTaskRunners[taskType];
    await run(context, instance, onWatching);
    if (taskType === "apply" || isFinalRun(instance)) await requestRestore(context, instance);
  } catch (error) {
    failInstance(context, instance, [internalErrorDiagnostic(error)]);
  }
}

/**
 * Refreshes a batch of hosts just before changing them. Any host that has drifted since the plan was created is
 * reported as failed and left unchanged (rule P5). So is a host that cannot fetch the content of a replacement (rule X14).
 * A frozen host is left out without failing (rule P8).
 */
export async function blockChangedHosts(
  context: ApplyContext,
  batch: string,
  isFresh = false,
): Promise<void> {
  if (getStopReason(context) !== undefined) return;
  // An update that an earlier failure has ruled out needs no check, and would only add errors.
  const instances = (context.batches.get(batch) ?? []).filter(
    (one) =>
      getScheduledAction(one.decision) !== "update" ||
      context.failureTracker.getSkipReason(one, one.loaded!.allPredecessors) === undefined,
  );
  const unchecked = isFresh ? instances.filter((one) => one.unseen || one.existing?.unread) : instances;
  const [failures] = await Promise.all([
    runPreflightCheck(unchecked, context.provider),
    context.freezes?.check(instances, context.provider, isFresh),
  ]);
  // If the run was interrupted during the drift check, do not report the resulting connection errors as failures.
  if (getStopReason(context) !== undefined) return;
  for (const exclusion of context.freezes?.exclusions.values() ?? []) leaveOut(context, exclusion);
  for (const { instance, diagnostics } of failures) {
    // Manual changes are the purpose of a freeze, so they are not a failure.
    if (context.failureTracker.isFrozen(instance)) continue;
    failInstance(context, instance, diagnostics);
    if (failsAlone(instance, diagnostics)) continue;
    context.failureTracker.blockHost(
      instance,
      `${instance.subject.address} changed on the host after the plan was created`,
    );
  }
  await prefetchReplacements(context, instances);
  await prefetchLaterSteps(context, instances);
}

/** Skips all changes of a frozen host at once, so that no other host is drained for a change that depends on them. */
function leaveOut(context: ApplyContext, { changes, warning }: FreezeExclusion<PlannedInstance>): void {
  const { failureTracker, counter, events, decided } = context;
  const remaining = changes.filter((instance) => !failureTracker.isFailedOrSkipped(instance));
  if (remaining.length > 0) reportAll(context, [warning]);
  const because = `a freeze has excluded ${warning.host}`;
  for (const instance of remaining) {
    const { subject } = instance;
    const { circuit = "" } = subject;
    const { runOnce, procedure } = instance.loaded?.resource.origin ?? {};
    failureTracker.recordFrozen(instance, because);
    counter.recordSkip(instance);
    events({ kind: "apply_skipped", subject, because, at: now() });
    // As with `-keep-going`, such a circuit must not run without this host.
    const needsHost =
      decided.hostSchedules.get(circuit)?.onFailure === "stop" || (runOnce && procedure?.phase === "finally");
    if (needsHost && !failureTracker.isStopped(circuit)) failureTracker.stop(circuit, because);
  }
}

/**
 * Reads a data source that was deferred until apply. Its value stays unknown if a targeted run excludes one of its
 * dependencies.
 */
async function readInstance(context: ApplyContext, instance: PlannedInstance): Promise<void> {
  const loaded = instance.loaded!;
  if (skipIfBlocked(context, instance, loaded.allPredecessors)) return;
  const self = resolveCurrentSelf(context, instance);
  const { object, diagnostics } = await readData(
    { loaded, self, subject: instance.subject },
    context.scopes,
    context.provider,
    context.loaded,
  );
  if (hasErrors(diagnostics)) return failInstance(context, instance, diagnostics);
  reportAll(context, locateDiagnostics(instance, diagnostics));
  if (object !== undefined) context.values.set(instance.resource, instance.key, object);
}

/**
 * Waits for the configured `pause` before the next batch of hosts starts. If too many hosts have failed, aborts the
 * rollout instead.
 *
 * @returns whether the batch may start
 */
async function startHostBatch(
  { failureTracker, signal }: ApplyContext,
  schedule: HostRolloutSchedule,
  batch: number,
): Promise<boolean> {
  if (!failureTracker.admitBatch(schedule, batch)) return false;
  if (schedule.pause > 0) await delay(schedule.pause, undefined, { signal }).catch(() => undefined);
  return true;
}
