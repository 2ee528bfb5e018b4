/** @module The Temporal workflow of a scheduled drift check or procedure. It runs in a sandbox, and must be deterministic. */

import {
  ActivityFailure,
  type ActivityOptions,
  ApplicationFailure,
  executeChild,
  isCancellation,
  proxyActivities,
  TimeoutFailure,
  workflowInfo,
} from "@temporalio/workflow";
import type {
  CheckInput,
  SharedCheckActivities,
  StartedCheck,
  ZoneCheckActivities,
} from "../check/check-protocol.ts";
import { mapLimited } from "../run/map-limited.ts";
import { listZones, type ShardReference } from "../shard.ts";
import type { RunMemo, WorkflowStatus } from "./message-shapes.ts";
import {
  getZoneQueue,
  maxHistoryEvents,
  maxWaitMs,
  type WorkflowInput,
  workflowIdPrefix,
  workflowType,
} from "./workflow-contract.ts";

/** A check gives up sooner than an apply, because it blocks the next check, which repeats its work anyway. */
const activityOptions: ActivityOptions = {
  startToCloseTimeout: "1 hour",
  heartbeatTimeout: "15 seconds",
  retry: { initialInterval: "5 seconds", maximumAttempts: 3 },
};

const noWorker = "zone-without-worker";

type ShardResult = Awaited<ReturnType<ZoneCheckActivities["checkShard"]>>;

/** Checks every shard of a schedule, and stores the result. A shard that fails does not affect the others. */
export async function conn3xCheck({ workspace, schedule, workerTimeout }: CheckInput): Promise<void> {
  const shared = proxyActivities<SharedCheckActivities>(activityOptions);
  const { runId: id, startTime } = workflowInfo();
  const started = await shared.startCheck({
    run: { id, workspace, schedule, version: "", bundle: "" },
    due: startTime.getTime(),
  });
  if (started === null) return;
  const { run, shards, standingApproval } = started;
  if (standingApproval !== undefined) {
    const result = await runProcedure({ run, shards, standingApproval });
    return shared.finishCheck({
      run: { ...run, schedule },
      failures: result === "applied" ? [] : [["", result]],
    });
  }
  const inZone = (zone: string) =>
    proxyActivities<ZoneCheckActivities>({
      ...activityOptions,
      taskQueue: getZoneQueue(zone),
      scheduleToStartTimeout: workerTimeout,
    });
  const failures = new Map<string, string>();
  for (let round = 0; ; round++) {
    const results = new Map<ShardReference, ShardResult>();
    const check = async (shard: ShardReference): Promise<void> =>
      void results.set(shard, await inZone(shard.zone).checkShard({ run, shard: shard.id, round }));
    const remaining = shards.filter((shard) => !failures.has(shard.id));
    await Promise.all(
      listZones(remaining).map((zone) =>
        checkZone(
          remaining.filter((shard) => shard.zone === zone),
          check,
          failures,
        ),
      ),
    );
    const [first] = results.keys();
    if (first === undefined || (round === 0 && !needsCombining([...results.values()]))) break;
    const { status } = await inZone(first.zone)
      .combineChecks({ run, round })
      .catch((error: unknown) => {
        for (const shard of results.keys()) failures.set(shard.id, getFailureCode(error));
        return { status: "failed" };
      });
    if (status !== "incomplete") break;
  }
  await shared.finishCheck({ run, failures: [...failures] });
}

/** Executes an ordinary run, which `conn3x runs` can follow and control, and returns its result. */
function runProcedure(started: Required<StartedCheck>): Promise<string> {
  const { run, shards } = started;
  const operation = "apply";
  const input: WorkflowInput = {
    ...started,
    operation,
    coordinatingZone: shards[0]!.zone,
    approvalTimeout: maxWaitMs,
    maxHistoryEvents,
  };
  return executeChild(workflowType, {
    workflowId: workflowIdPrefix + run.id,
    args: [input],
    memo: { run, operation, zones: listZones(shards), startTime: new Date().toISOString() } satisfies RunMemo,
    // A terminated run would leave its shards reserved and its hosts drained.
    parentClosePolicy: "ABANDON",
  }).then(
    ({ result = "failed" }: WorkflowStatus) => result,
    () => "failed",
  );
}

/** Most checks need no values from other shards, so no process has to read their plans again. */
const needsCombining = (results: readonly ShardResult[]): boolean =>
  results.some(({ status }) => status === "incomplete") || results.every(({ hasUnmatched }) => hasUnmatched);

/** Checks the shards of one zone. Shards that have waited too long are queued again for as long as the zone makes progress. */
async function checkZone(
  shards: readonly ShardReference[],
  check: (shard: ShardReference) => Promise<void>,
  failures: Map<string, string>,
): Promise<void> {
  await mapLimited(shards, (shard) =>
    check(shard).then(
      () => failures.delete(shard.id),
      (error: unknown) => failures.set(shard.id, getFailureCode(error)),
    ),
  );
  const waiting = shards.filter(({ id }) => failures.get(id) === noWorker);
  if (waiting.length > 0 && waiting.length < shards.length) await checkZone(waiting, check, failures);
}

function getFailureCode(error: unknown): string {
  if (!(error instanceof ActivityFailure) || isCancellation(error)) throw error;
  const { cause } = error;
  if (cause instanceof TimeoutFailure && cause.timeoutType === "SCHEDULE_TO_START") return noWorker;
  return (cause instanceof ApplicationFailure && cause.type) || "activity-timed-out";
}
