import type { ApplyOutcome } from "../apply-outcome.ts";
import { withMaintenanceOutcome } from "../maintenance/maintenance-outcome.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";
import { isFinalRun } from "../plan/planned-instance.ts";
import { outputValues } from "../state/stored-object.ts";
import { type ApplyContext, type ApplyOptions, reportAll } from "./apply-context.ts";
import type { ApplyTask } from "./apply-task.ts";
import { isRecordedFirst } from "./confirm-onboarding.ts";
import { createApplyContext, hostBatchKey } from "./create-apply-context.ts";
import { createDurableEvents } from "./durable-events.ts";
import { isStoredAsPending } from "./handler-invalidation.ts";
import { reportOutdatedReads } from "./outdated-reads.ts";
import { withPendingHandlers } from "./pending-handlers.ts";
import { readAgain } from "./preflight.ts";
import { withLateReads } from "./retry-failed-reads.ts";
import { blockChangedHosts, runTasks } from "./run-tasks.ts";
import { storeFinalResults, storeRefreshed } from "./store-results.ts";
import { buildTaskGroups } from "./task-groups.ts";

/** Applies a plan. Host and state errors are reported in the outcome and never reject the promise. */
export async function applyPlan(options: ApplyOptions): Promise<ApplyOutcome> {
  const { provider, signal } = options;
  // On Ctrl-C, stop polling and sleeping, but let operations that are already running on hosts finish.
  const stop = () => provider.stop();
  signal?.addEventListener("abort", stop);
  try {
    return await retryFailedReads(await applyChanges(options), options);
  } finally {
    signal?.removeEventListener("abort", stop);
  }
}

async function applyChanges(options: ApplyOptions): Promise<ApplyOutcome> {
  const { decided, store, provider } = options;
  const events = createDurableEvents(store, options.events);
  const context = createApplyContext({ ...options, events: events.emit });
  storeRefreshed(context);
  await blockChangedHosts(context, hostBatchKey(undefined, 0), options.isFresh);
  const records = decided.others.filter(isRecordedFirst);
  const tasks = records.map((instance): ApplyTask => ({ taskType: "apply", instance }));
  if (tasks.length > 0) await runTasks(context, [{ name: "record", after: [], tasks }]);
  const work = buildTaskGroups({
    ...decided,
    others: decided.others.filter((instance) => !isRecordedFirst(instance)),
    loaded: options.loaded,
    familyOf: provider.stepBatches?.familyOf,
  });
  await runTasks(context, work);
  await options.afterLastTask?.(context);
  await reportOutdatedReads(context);
  await storeFinalResults(context);
  const closed = await store.close();
  reportAll({ ...context, events: options.events }, [...closed, ...(await events.finish())]);
  reportAll({ ...context, events: options.events }, (await provider.runFinalChecks?.()) ?? []);
  return withPendingHandlers(
    withMaintenanceOutcome(
      { ...context.counter.outcome(outputValues(store.state.outputs)), ...findUnrecordedHandlers(context) },
      decided.plan,
    ),
    decided.plan,
    options.loaded,
  );
}

/** Reads the objects that could not be read during planning, and adds the results to the outcome. */
export function retryFailedReads(
  outcome: ApplyOutcome,
  { decided, provider }: Pick<ApplyOptions, "decided" | "provider">,
): Promise<ApplyOutcome> {
  const unread = new Map(
    decided.others.filter(({ existing }) => existing?.unreached).map((one) => [one.subject.address, one]),
  );
  return withLateReads(outcome, decided.plan, ({ address }) => {
    const instance = unread.get(address);
    return instance && readAgain(instance, provider);
  });
}

/** Lists the planned handlers that are pending, or that still have to be deleted after their final run. */
export function findUnrecordedHandlers({
  decided,
  store,
  failureTracker,
}: Pick<ApplyContext, "decided" | "store" | "failureTracker">): Pick<ApplyOutcome, "unrecordedHandlers"> {
  const isPending = (handler: PlannedInstance): boolean => {
    const stored = store.state.get(handler.resource, handler.key);
    if (isFinalRun(handler)) return failureTracker.isFailedOrSkipped(handler);
    return (
      !["none", "delete"].includes(handler.decision.action) &&
      (stored === undefined || isStoredAsPending(stored))
    );
  };
  const unrecordedHandlers = [...decided.deletes, ...decided.others]
    .filter((one) => one.subject.role === "handler" && isPending(one))
    .map(({ subject }) => subject.address);
  return unrecordedHandlers.length === 0 ? {} : { unrecordedHandlers };
}
