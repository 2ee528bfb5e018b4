/** @module The Temporal workflow of a run. It runs in a sandbox, and must be deterministic. */

import {
  ActivityFailure,
  type ActivityOptions,
  ApplicationFailure,
  allHandlersFinished,
  CancellationScope,
  condition,
  defineSignal,
  defineUpdate,
  makeContinueAsNewFunc,
  patched,
  scheduleActivity,
  setHandler,
  TemporalFailure,
  upsertMemo,
  workflowInfo,
} from "@temporalio/workflow";
import { orchestrateRun } from "../run/orchestrate-run.ts";
import type {
  Approval,
  RunActivities,
  RunEnvironment,
  RunEvent,
  RunProgress,
  ShardTask,
} from "../run/protocol.ts";
import { listZones } from "../shard.ts";
import type { RunMemo, WorkerFailure, WorkflowStatus } from "./message-shapes.ts";
import {
  formatActivityId,
  getZoneQueue,
  maxWaitMs,
  messageNames,
  type WorkflowInput,
  workflowQueue,
  type ZoneActivities,
} from "./workflow-contract.ts";

export { conn3xCheck } from "./check-workflow.ts";

const activityOptions: ActivityOptions = {
  scheduleToStartTimeout: maxWaitMs,
  // A stage has no time limit of its own. The heartbeat detects a lost worker.
  startToCloseTimeout: "30 days",
  heartbeatTimeout: "15 seconds",
  // The retries last for about five minutes, which covers a restart or a failover of the backend.
  retry: { initialInterval: "1 second", maximumInterval: "10 seconds", maximumAttempts: 33 },
  cancellationType: "WAIT_CANCELLATION_COMPLETED",
};

/** The time after which any worker releases a shard, if no worker of its zone has started to. */
const releaseTimeout = "10 seconds";

/** The time for which the client of an apply may record its end, before a worker does so. */
const recordTimeout = "15 seconds";

/** The time after which a missing approval is reported. By then, `-auto-approve` or a user at the prompt has usually sent it. */
const approvalReportDelay = "30 seconds";

/** Runs a plan or an apply. It fails if an activity has failed permanently, and reports the cause in its memo. */
export async function conn3xRun(input: WorkflowInput): Promise<WorkflowStatus> {
  return new RunWorkflow(input).execute();
}

class RunWorkflow implements RunEnvironment {
  readonly #input: WorkflowInput;
  /** The scopes of the activities that a cancellation stops. */
  readonly #running = new Set<CancellationScope>();
  #status: WorkflowStatus;
  #approval: Approval | undefined;
  #suspendedAt: RunProgress | undefined;
  #activityCount = 0;
  /** The latest approval, until the client has recorded the end of the run. */
  #unrecorded: Approval | undefined;
  /** Whether a second cancellation has abandoned the `finally` steps of a procedure. */
  #skipsCleanup = false;

  constructor(input: WorkflowInput) {
    this.#input = input;
    this.#unrecorded = input.progress?.approval;
    this.#status = (workflowInfo().memo as unknown as RunMemo).status ?? {
      phase: "planning",
      completedStages: 0,
    };
  }

  async execute(): Promise<WorkflowStatus> {
    CancellationScope.current().cancelRequested.catch(() => this.#cancel());
    setHandler(defineSignal<[boolean?]>(messageNames.cancel), (isExplicit) => {
      this.#skipsCleanup ||= isExplicit === true && this.#status.isCancelled === true;
      this.#cancel();
    });
    setHandler(defineSignal<[boolean]>(messageNames.pause), (isPaused) =>
      this.report({ isPaused: isPaused === true }),
    );
    setHandler(defineSignal(messageNames.recorded), () => {
      this.#unrecorded = undefined;
    });
    setHandler(defineUpdate<void, [Approval]>(messageNames.approve), (approval) => this.#approve(approval), {
      validator: (approval) => this.#checkApproval(approval),
    });
    // A cancellation through Temporal's own tools must not stop the release of the shards.
    return CancellationScope.nonCancellable(async () => {
      try {
        await Promise.race([
          orchestrateRun(this.#input, this, this.#input.progress),
          condition(() => this.#suspendedAt !== undefined),
        ]);
      } catch (error) {
        if (!(error instanceof TemporalFailure)) throw error;
        this.report({ phase: "finished", result: "failed", failure: describeFailure(error) });
        throw error;
      } finally {
        this.#stopActivities();
        await condition(allHandlersFinished);
        if (this.#status.phase === "finished")
          await Promise.all([this.#ensureRecord(), this.#reportFailure()]);
      }
      if (this.#suspendedAt === undefined) return this.#status;
      // By default, the next execution gets the memo from this one's start, which lacks a later pause or cancellation.
      const memo = { ...workflowInfo().memo, status: this.#status };
      return makeContinueAsNewFunc<typeof conn3xRun>({ memo })({
        ...this.#input,
        progress: this.#suspendedAt,
      });
    });
  }

  activities(zone: string): RunActivities {
    return {
      planShard: (task) => this.#runActivity(zone, "planShard", task, { status: "failed" }),
      combinePlans: (task) => this.#runActivity(zone, "combinePlans", task, { status: "failed" }),
      applyStage: (task) => this.#runActivity(zone, "applyStage", task, { isFatal: false, failedHosts: [] }),
      releaseShard: (task) => this.#release(zone, task),
    };
  }

  async waitForApproval(plan: string): Promise<Approval | undefined> {
    this.#approval = undefined;
    const signature = this.#input.standingApproval;
    // A zone that requires a second approver refuses this approval, and the run then waits like any other.
    if (signature !== undefined) await this.#approve({ plan, signature }).catch(() => {});
    const isDecided = () => this.#approval !== undefined || this.#status.isCancelled === true;
    if (patched("report-runs"))
      void condition(isDecided, approvalReportDelay).then((isInTime) =>
        isInTime ? undefined : this.#notify("awaiting_approval"),
      );
    if (!(await condition(isDecided, this.#input.approvalTimeout))) {
      this.report({ isExpired: true });
      this.#cancel();
    }
    return this.#status.isCancelled ? undefined : this.#approval;
  }

  async mayContinue(): Promise<boolean> {
    await condition(() => !this.#status.isPaused || this.#status.isCancelled === true);
    return !this.#status.isCancelled;
  }

  async sleep(milliseconds: number): Promise<void> {
    await condition(() => this.#status.isCancelled === true, milliseconds);
  }

  report(change: Partial<WorkflowStatus>): void {
    this.#status = { ...this.#status, ...change };
    upsertMemo({ status: this.#status });
  }

  async checkpoint(progress: RunProgress): Promise<void> {
    const { historyLength, continueAsNewSuggested } = workflowInfo();
    if (!continueAsNewSuggested && historyLength < this.#input.maxHistoryEvents) return;
    this.#suspendedAt = progress;
    // The next execution continues the run, so this one must neither apply a stage nor release the shards.
    await new Promise(() => {});
  }

  #cancel(): void {
    if (this.#status.isCancelled && !this.#skipsCleanup) return;
    this.report({ isCancelled: true });
    this.#stopActivities();
  }

  #stopActivities(): void {
    for (const scope of this.#running) scope.cancel();
  }

  #checkApproval(approval: Approval): void {
    const { phase, plan, completedStages, isCancelled } = this.#status;
    if (phase !== "awaiting_approval" || isCancelled || this.#approval !== undefined)
      throw createFailure({ code: "run-not-awaiting-approval" });
    if (approval?.plan !== plan || (approval.stage ?? 0) !== completedStages)
      throw createFailure({ code: "approved-plan-differs" });
  }

  /** Accepts an approval once every zone has accepted it. Each zone has its own list of signers. */
  async #approve(approval: Approval): Promise<void> {
    const task = { run: this.#input.run, approval };
    for (const zone of listZones(this.#input.shards)) {
      await this.#runActivity(zone, "verifyApproval", task, undefined);
      // Another approval or a cancellation may have arrived in the meantime.
      this.#checkApproval(approval);
    }
    this.#approval = approval;
    this.#unrecorded = approval;
  }

  /** Lets a worker record the end of an apply if its client has gone. Clients already see the run as finished. */
  async #ensureRecord(): Promise<void> {
    const approval = this.#unrecorded;
    if (approval === undefined || !patched("record-without-client")) return;
    if (await condition(() => this.#unrecorded === undefined, recordTimeout)) return;
    const { run, coordinatingZone } = this.#input;
    const task = { run, approval, result: this.#status.result };
    // A problem with the history never fails a run. The worker logs it.
    await scheduleActivity("finishRun", [task], this.#getOptions(coordinatingZone)).catch(() => {});
  }

  async #reportFailure(): Promise<void> {
    const { result, isExpired } = this.#status;
    const hasFailed = isExpired || result === "failed" || result === "incomplete";
    if (hasFailed && this.#input.operation === "apply" && patched("report-runs"))
      await this.#notify(isExpired ? "expired" : "failed");
  }

  /** Calls the webhook. A failure does not affect the run, and the worker logs it. */
  async #notify(event: RunEvent): Promise<void> {
    const retry = { initialInterval: "30 seconds", maximumAttempts: 4 } as const;
    const options = { ...activityOptions, taskQueue: workflowQueue, retry };
    await scheduleActivity("reportRun", [{ run: this.#input.run, event }], options).catch(() => {});
  }

  /** Runs an activity on a worker of the zone, and returns `ifCancelled` if a cancellation prevents its result. */
  async #runActivity<Name extends keyof ZoneActivities>(
    zone: string,
    name: Name,
    task: Parameters<ZoneActivities[Name]>[0],
    ifCancelled: Awaited<ReturnType<ZoneActivities[Name]>>,
  ): Promise<typeof ifCancelled> {
    if ("isCancelled" in task ? this.#skipsCleanup : this.#status.isCancelled) return ifCancelled;
    const scope = new CancellationScope();
    this.#running.add(scope);
    try {
      return await scope.run(() =>
        scheduleActivity<typeof ifCancelled>(name, [task], this.#getOptions(zone)),
      );
    } catch (error) {
      if (scope.consideredCancelled) return ifCancelled;
      throw error;
    } finally {
      this.#running.delete(scope);
    }
  }

  async #release(zone: string, task: ShardTask): Promise<void> {
    const options = { ...this.#getOptions(zone), scheduleToStartTimeout: releaseTimeout } as const;
    try {
      await scheduleActivity("releaseShard", [task], options);
    } catch {
      // The zone has no free worker, or refuses the run. Ending a reservation needs only the backend.
      await scheduleActivity("releaseReservation", [task], { ...activityOptions, taskQueue: workflowQueue });
    }
  }

  #getOptions(zone: string): ActivityOptions {
    const activityId = formatActivityId(zone, ++this.#activityCount);
    return { ...activityOptions, taskQueue: getZoneQueue(zone), activityId };
  }
}

const createFailure = (failure: WorkerFailure): ApplicationFailure =>
  ApplicationFailure.create({ message: failure.code, type: failure.code, details: [failure] });

function describeFailure(error: TemporalFailure): WorkerFailure {
  const cause = error instanceof ActivityFailure ? error.cause : error;
  const failure = cause instanceof ApplicationFailure ? cause.details?.[0] : undefined;
  return (failure as WorkerFailure | undefined) ?? { code: "activity-timed-out" };
}
