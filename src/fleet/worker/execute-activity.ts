/** @module Executes a Temporal activity in a child process, and keeps the details of its failure out of Temporal. */

import { version } from "../../core/index.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import type { WorkerFailure } from "../temporal/message-shapes.ts";
import { isActivityTask } from "../temporal/message-shapes.ts";
import type { WorkerLibrary } from "./load-worker-package.ts";
import { type ActivityCall, type ActivityOutcome, sharedActivities } from "./process-messages.ts";
import type { ProcessPool } from "./process-pool.ts";
import { logDiagnostic, type WorkerLog } from "./worker-log.ts";
import type { WorkerMetrics } from "./worker-metrics.ts";

export interface ActivityServices {
  readonly library: WorkerLibrary;
  readonly pool: Pick<ProcessPool, "execute">;
  readonly metrics: WorkerMetrics;
  readonly log: WorkerLog;
  /** The name of the worker in Temporal. */
  readonly identity: string;
}

export const heartbeatIntervalMs = 1000;

/**
 * Executes an activity and sends heartbeats meanwhile. Call it in the context of the activity.
 * @param zone the zone of the task queue, or an empty string for the queue that all workers share
 * @throws an `ApplicationFailure` that contains only a {@link WorkerFailure}, or a `CancelledFailure`
 */
export async function executeActivity(
  call: ActivityCall,
  zone: string,
  services: ActivityServices,
): Promise<unknown> {
  const { library, log, metrics, identity } = services;
  const context = library.Context.current();
  const isValid = isActivityTask(call.name, call.task);
  const { run, shard, stage }: Partial<ActivityCall["task"]> = isValid ? call.task : {};
  const fields = {
    run: run?.id,
    schedule: run?.schedule,
    zone,
    activity: call.name,
    shard,
    stage,
    attempt: context.info.attempt,
  };
  const cancellation = new AbortController();
  context.cancelled.catch((reason) => {
    // An attempt that has timed out continues, and its retry waits for the lease. Stopping it would end the whole run.
    // A check is different, because it takes no lease and nobody waits for the result of an abandoned attempt.
    const stops = context.cancellationDetails?.cancelRequested || call.name === "checkShard";
    if (!stops || call.name === "verifyApproval") return;
    cancellation.abort(reason);
    log("info", "Activity is stopping", fields);
  });
  const heartbeat = setInterval(() => context.heartbeat(), heartbeatIntervalMs);
  const end = metrics.startActivity(zone, call.name);
  log("info", "Activity started", fields);
  const outcome = await getOutcome(call, isValid, cancellation.signal, services).finally(() =>
    clearInterval(heartbeat),
  );
  if (outcome === undefined) {
    log("info", "Activity cancelled", { ...fields, seconds: end("cancelled") });
    throw cancellation.signal.reason;
  }
  if ("result" in outcome) {
    log("info", "Activity completed", { ...fields, seconds: end("completed") });
    return outcome.result;
  }
  const { problem, isPermanent, key } = outcome;
  logDiagnostic(log, problem, { ...fields, seconds: end(isPermanent ? "refused" : "failed") });
  const failure: WorkerFailure = {
    code: problem.code,
    worker: identity,
    version,
    ...(key !== undefined && { key }),
  };
  const error = new library.ApplicationFailure(failure.code, failure.code, isPermanent, [failure]);
  throw Object.assign(error, { stack: "" });
}

/** Returns undefined if the activity was cancelled before it started. */
async function getOutcome(
  call: ActivityCall,
  isValid: boolean,
  cancelled: AbortSignal,
  { pool }: ActivityServices,
): Promise<ActivityOutcome | undefined> {
  const requested: unknown = call.task?.run?.version;
  // A worker of any version may release a shard, or a refused run would keep the shards of the other zones.
  // A check takes the version of the worker that starts it.
  if (typeof requested === "string" && requested !== version && !sharedActivities.includes(call.name)) {
    const detail = `The run was started with Conn3x ${requested}, but this worker runs ${version}.`;
    return {
      isPermanent: true,
      problem: errorDiagnostic("incompatible-worker-version", "Incompatible worker version", detail),
    };
  }
  if (!isValid) {
    const detail = `The argument of the activity ${call.name} is malformed. Check who can start workflows in the Temporal namespace.`;
    return {
      isPermanent: true,
      problem: errorDiagnostic("invalid-activity-input", "Invalid activity input", detail),
    };
  }
  try {
    return await pool.execute(call, cancelled);
  } catch (error) {
    if (cancelled.aborted) return undefined;
    const problem = errorDiagnostic(
      "worker-process-not-started",
      "Failed to start a worker process",
      systemErrorSentence(error),
    );
    return { isPermanent: false, problem };
  }
}
