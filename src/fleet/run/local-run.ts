/** @module Runs the orchestrator and its activities in this process, for `-local`. */

import { setTimeout as delay } from "node:timers/promises";
import pLimit from "p-limit";
import { version } from "../../core/index.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { internalErrorDiagnostic } from "../../diagnostics/internal-error.ts";
import { BackendError } from "../../engine/state/state-backend.ts";
import { createRunActivities, type RunActivityOptions } from "./create-run-activities.ts";
import { orchestrateRun } from "./orchestrate-run.ts";
import type { Approval, RunActivities, RunEnvironment } from "./protocol.ts";
import type { ObservedRunStatus, RunHandle } from "./run-handle.ts";

/** The number of shards that are in memory at the same time. */
const maxConcurrentShards = 4;

/**
 * Starts a run. A failed activity is not repeated, so the run stops as an ordinary run does if its backend fails.
 * @param wrap replaces the activities, so that tests can interrupt and repeat them
 */
export function startLocalRun(
  options: Omit<RunActivityOptions, "signal" | "zones">,
  wrap = (activities: RunActivities): RunActivities => activities,
): RunHandle {
  const { id, workspace, operation, shards } = options.request;
  const cancellation = new AbortController();
  const { signal } = cancellation;
  const activities = limitConcurrency(wrap(createRunActivities({ ...options, signal })));
  let approve: (approval: Approval | undefined) => void;
  const approval = new Promise<Approval | undefined>((resolve) => {
    approve = resolve;
  });
  let status: ObservedRunStatus = { phase: "planning", completedStages: 0, diagnostics: [] };
  let observed: ObservedRunStatus | undefined;
  let notify = (): void => {};
  const report = (next: ObservedRunStatus): void => {
    status = next;
    notify();
  };
  const environment: RunEnvironment = {
    activities: () => activities,
    waitForApproval: () => approval,
    mayContinue: async () => !signal.aborted,
    sleep: (milliseconds) => delay(milliseconds, undefined, { signal }).catch(() => undefined),
    report: (next) => report({ ...next, diagnostics: [] }),
  };
  const run = { id, workspace, version, bundle: "" };
  const finished = orchestrateRun(
    { run, operation, shards, coordinatingZone: shards[0]!.zone },
    environment,
  ).catch((error: unknown) =>
    report({ ...status, phase: "finished", result: "failed", diagnostics: [describeError(error)] }),
  );
  const cancel = async (): Promise<void> => {
    cancellation.abort();
    approve(undefined);
  };
  return {
    async poll() {
      if (status === observed && status.phase !== "finished")
        await new Promise<void>((resolve) => {
          notify = resolve;
        });
      observed = status;
      return status;
    },
    approve: async (plan) => approve({ plan, signature: "" }),
    cancel,
    async close() {
      await cancel();
      await finished;
    },
  };
}

const describeError = (error: unknown): Diagnostic =>
  error instanceof BackendError ? error.diagnostic : internalErrorDiagnostic(error);

function limitConcurrency(activities: RunActivities): RunActivities {
  const limit = pLimit(maxConcurrentShards);
  return {
    ...activities,
    planShard: (task) => limit(activities.planShard, task),
    applyStage: (task) => limit(activities.applyStage, task),
  };
}
