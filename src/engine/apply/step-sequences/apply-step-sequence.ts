/**
 * @module Applies several adjacent steps on one host in as few requests as possible. Each resource instance still gets
 * its own crash recovery journal entry, state update and progress events.
 */

import type { StepBatchListener } from "../../../core/index.ts";
import { internalErrorDiagnostic } from "../../../diagnostics/internal-error.ts";
import { createProgressReporter } from "../../event.ts";
import type { PlannedInstance } from "../../plan/planned-instance.ts";
import {
  type ApplyContext,
  emitApplyStart,
  failInstance,
  getStopReason,
  journalCreate,
  journalUpdate,
} from "../apply-context.ts";
import { buildApplyRequest, handleApplyResponse, resolveCurrentSelf } from "../apply-instance.ts";
import type { StepSequenceTask } from "../apply-task.ts";
import { type ApplyTimePlan, reuseOriginalPlan } from "../apply-time-plan.ts";

/**
 * The maximum number of instances per request to a host. A small batch keeps Ctrl-C responsive, and limits the number
 * of operations that need recovery after a crash.
 */
const maxBatchSize = 32;
/**
 * The lower bound on how many resource instances are prepared for one batched request. The batch size shrinks towards
 * this value while the provider keeps declining to batch them.
 */
const minReadAhead = 4;

/**
 * Applies several adjacent steps on one host, batching their instances into as few requests as possible.
 *
 * @param applyAlone the fallback that applies or skips a single instance. It must never reject.
 */
export async function applyStepSequence(
  context: ApplyContext,
  { instances, hosts }: StepSequenceTask,
  applyAlone: (instance: PlannedInstance) => Promise<void>,
): Promise<void> {
  const share = Math.max(1, Math.floor(context.parallelism / hosts));
  let ahead = maxBatchSize;
  for (let next = 0; next < instances.length;) {
    const { sent, left } = await sendBatch(
      context,
      takeUnblocked(context, instances.slice(next, next + ahead)),
    );
    for (const instance of left) await applyAlone(instance);
    // If nothing could be batched (large files, for example), apply several instances of the same step concurrently
    // instead.
    const { resource } = instances[next]!;
    const alone =
      sent > 0 ? [] : instances.slice(next, next + share).filter((one) => one.resource === resource);
    await Promise.all(alone.map(applyAlone));
    next += sent + alone.length;
    // Preparing instances that the provider then declines is wasted work, so adapt the next batch size to the number it
    // accepted.
    ahead = Math.min(maxBatchSize, Math.max(minReadAhead, Math.ceil(ahead * 0.75), 4 * sent));
  }
}

/**
 * Returns the leading instances of the list, stopping at the first one that is blocked by a failure or an interrupt, or
 * that has to be planned again.
 */
function takeUnblocked(
  context: ApplyContext,
  instances: readonly PlannedInstance[],
): readonly PlannedInstance[] {
  const { failureTracker } = context;
  if (failureTracker.outdatedReads.size > 0) return [];
  const end = instances.findIndex(
    (one) =>
      failureTracker.isFailedOrSkipped(one) ||
      context.shard?.repeated.has(one) ||
      (getStopReason(context) ?? failureTracker.getSkipReason(one, one.loaded!.allPredecessors)) !==
        undefined,
  );
  return end < 0 ? instances : instances.slice(0, end);
}

/**
 * Passes resource instances to the provider to be applied in a single request. The provider may accept only the first
 * few.
 *
 * @returns `sent`, the number of instances that were accepted, and `left`, the accepted instances that never started on
 *   the host
 */
async function sendBatch(context: ApplyContext, instances: readonly PlannedInstance[]) {
  const left: PlannedInstance[] = [];
  if (instances.length < 2) return { sent: 0, left };
  const plans = instances.map(reuseOriginalPlan);
  let withdrawals: readonly (() => void)[] = [];
  let endFirst: ReturnType<typeof emitApplyStart> | undefined;
  let responseCount = 0;
  const start = (one: PlannedInstance) =>
    emitApplyStart(context, one, one.decision.action === "update" ? "update" : "create");
  const ended: StepBatchListener["ended"] = (i, response) => {
    const instance = instances[i]!;
    if (response === undefined) {
      withdrawals[i]!();
      left.push(instance);
    } else {
      // Only the first instance in the batch had its `apply_start` event emitted before the request. For the others,
      // emit it now that the response confirms that they ran.
      const instanceApply = { instance, self: resolveCurrentSelf(context, instance), plan: plans[i]! };
      handleApplyResponse(
        context,
        { ...instanceApply, emitEnd: i === 0 ? endFirst! : start(instance) },
        response,
      );
    }
    responseCount++;
  };
  const begin: StepBatchListener["begin"] = async (count, reportBegins) => {
    withdrawals = instances.slice(0, count).map((one, i) => journalStart(context, one, plans[i]!));
    reportBegins?.();
    await context.store.durable();
    if (getStopReason(context) === undefined) endFirst = start(instances[0]!);
    else for (const i of withdrawals.keys()) ended(i, undefined);
    return endFirst !== undefined;
  };
  try {
    // Only the first instance is shown as running, so it also reports the output of a merged transaction.
    const onProgress = createProgressReporter(context.events, instances[0]!.subject);
    const requests = instances.map((one, i) => ({
      ...buildApplyRequest(context, one, plans[i]!),
      onProgress,
    }));
    await context.provider.stepBatches!.apply(requests, { begin, ended });
  } catch (error) {
    // The outcome on the host is unknown, so keep the journal entries. The next run recovers as it would after a crash.
    for (const one of instances.slice(responseCount, withdrawals.length || 1))
      failInstance(context, one, [internalErrorDiagnostic(error)]);
  }
  return { sent: withdrawals.length, left };
}

/**
 * Writes a journal entry before an instance is applied, for crash recovery.
 *
 * @returns a function that undoes the write if the instance never starts. An entry from an earlier run is preserved.
 */
function journalStart(context: ApplyContext, instance: PlannedInstance, plan: ApplyTimePlan): () => void {
  const { store } = context;
  const { resource, key, decision } = instance;
  const wasOpen = store.begun.has(resource, key) || store.begun.isUpdating(resource, key);
  (decision.action === "update" ? journalUpdate : journalCreate)(context, instance, plan);
  context.invalidation.begin(instance);
  context.shard?.track(instance, "apply", "started");
  return () => {
    context.shard?.track(instance, "apply", "withdrawn");
    context.invalidation.withdraw(instance);
    if (!wasOpen) store.settle(resource, key);
  };
}
