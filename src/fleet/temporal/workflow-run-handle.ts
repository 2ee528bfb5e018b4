/** @module Follows and controls a run that workers execute. */

import { randomUUID } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { BackendError } from "../../engine/state/state-backend.ts";
import { keepHeapSmallWhileWaiting } from "../../platform/v8/flags.ts";
import type { Approval, RunReference } from "../run/protocol.ts";
import type { ObservedRunStatus, RunHandle } from "../run/run-handle.ts";
import type { FleetStorage } from "../storage/fleet-storage.ts";
import type { Client } from "./client-library.ts";
import { describeFailure } from "./describe-failure.ts";
import { describeWorkflow, type RunDescription } from "./describe-workflow.ts";
import type { WorkerFailure } from "./message-shapes.ts";
import type { TemporalClient } from "./temporal-client.ts";
import { createUnservedZoneDetector, createUnservedZoneWarning, type PendingWork } from "./unserved-zones.ts";
import { getActivityZone, messageNames, workflowIdPrefix } from "./workflow-contract.ts";

export interface WorkflowRunOptions {
  /** The handle closes this client. */
  readonly temporal: TemporalClient;
  readonly run: RunReference;
  readonly zones: readonly string[];
  readonly storage: Pick<FleetStorage, "objects" | "releaseReservations">;
  /** Signs the approval of the plan with this digest. */
  sign(plan: string): Promise<Approval>;
}

const pollIntervalMs = 200;

/** The client's heap consists mostly of the plan, which takes 300 MB for 10,000 hosts and never becomes garbage. */
const heapGrowthPercent = 15;

/** The time in milliseconds for which requests are repeated while Temporal is unavailable. */
const outageToleranceMs = 120_000;

/** The time in milliseconds after which `approve` returns, so that `poll` can report a zone without a worker. */
const approvalWaitMs = 10_000;

/** The time in milliseconds for which `poll` waits for a response. With `approvalWaitMs`, it must stay below 15 seconds. */
const responseWaitMs = 4_000;

/** `DEADLINE_EXCEEDED`, `RESOURCE_EXHAUSTED` and `UNAVAILABLE`. Source: https://grpc.io/docs/guides/status-codes/ */
const transientStatusCodes = [4, 8, 14];

export class WorkflowRunHandle implements RunHandle {
  readonly #options: WorkflowRunOptions;
  readonly #detectUnservedZones: ReturnType<typeof createUnservedZoneDetector>;
  readonly #closed = new AbortController();
  #previous = "";
  #lastStatus: RunDescription["status"] = { phase: "planning", completedStages: 0 };
  /** The request for the status, which spans several polls during an outage. */
  #describing: ReturnType<typeof describeWorkflow> | undefined;
  #isCancelled = false;
  /** The refusal of an approval that arrived after `approve` had returned. */
  #lateRefusal: unknown;

  constructor(options: WorkflowRunOptions) {
    keepHeapSmallWhileWaiting(heapGrowthPercent);
    this.#options = options;
    this.#detectUnservedZones = createUnservedZoneDetector(options.zones);
  }

  async poll(): Promise<ObservedRunStatus> {
    for (const deadline = performance.now() + 1000; ;) {
      const refusal = this.#lateRefusal;
      this.#lateRefusal = undefined;
      if (refusal !== undefined && !this.#isCancelled) throw refusal;
      const status = await this.#observe();
      const text = JSON.stringify(status);
      if (text !== this.#previous || status.phase === "finished" || performance.now() >= deadline) {
        this.#previous = text;
        return status;
      }
      await delay(pollIntervalMs);
    }
  }

  /** @throws BackendError if a worker refuses the approval. The run then continues to wait. */
  async approve(plan: string): Promise<void> {
    const args: [Approval] = [await this.#options.sign(plan)];
    const updateId = randomUUID();
    const update = this.#request(
      (workflow) => workflow.executeUpdate(messageNames.approve, { args, updateId }),
      90_000,
    ).catch(async (error: Error) => {
      throw await this.#describeRefusal(error);
    });
    await Promise.race([update, delay(approvalWaitMs, undefined, { ref: false })]);
    update.catch((error: unknown) => {
      this.#lateRefusal = error;
    });
  }

  async cancel(): Promise<void> {
    this.#isCancelled = true;
    await this.#signal(messageNames.cancel);
  }

  confirmRecorded(): Promise<void> {
    return this.#signal(messageNames.recorded);
  }

  /** Stops the run before its next stage, or lets it continue. */
  setPaused(isPaused: boolean): Promise<void> {
    return this.#signal(messageNames.pause, isPaused);
  }

  async close(): Promise<void> {
    if (this.#closed.signal.aborted) return;
    this.#closed.abort();
    await this.#options.temporal.close();
  }

  /** Returns undefined if Temporal has not responded yet. */
  async #describe() {
    const { temporal, run } = this.#options;
    const request = this.#describing ?? this.#tolerateOutage(() => describeWorkflow(temporal, run.id));
    this.#describing = undefined;
    let timer: NodeJS.Timeout | undefined;
    const timeout = new Promise<undefined>((resolve) => {
      timer = setTimeout(() => resolve(undefined), responseWaitMs);
    });
    const response = await Promise.race([request, timeout]).finally(() => clearTimeout(timer));
    if (response === undefined) this.#describing = request;
    return response;
  }

  async #observe(): Promise<ObservedRunStatus> {
    const { run } = this.#options;
    const response = await this.#describe();
    if (response === undefined) return { ...this.#lastStatus, diagnostics: [createOutageWarning(run)] };
    const { work, ...description } = response;
    const { status } = description;
    this.#lastStatus = status;
    if (status.phase === "finished") return { ...status, diagnostics: await this.#explainEnd(description) };
    const diagnostics = this.#detectUnservedZones(work, performance.now()).map(createUnservedZoneWarning);
    if (!this.#isCancelled || !work.isWorkflowWaiting || diagnostics.length === 0)
      return {
        ...status,
        diagnostics: [...diagnostics, ...describeRetries(work), ...describeCanaryWait(description)],
      };
    // There is no worker to release the shards. Temporal has stored the cancellation for the first one that starts.
    await this.#options.storage.releaseReservations(run.id);
    return { ...status, phase: "finished", result: "cancelled", diagnostics: [] };
  }

  async #explainEnd({ status, isTerminated }: RunDescription): Promise<readonly Diagnostic[]> {
    const { run, storage } = this.#options;
    if (status.failure !== undefined) return [await describeFailure(status.failure, run, storage.objects)];
    if (status.isExpired) {
      const detail = `The run ${run.id} was not approved within 24 hours, and has released its shards. Start a new run.`;
      return [errorDiagnostic("approval-expired", "Timed out waiting for approval", detail)];
    }
    const detail = `The workflow of the run ${run.id} was terminated in Temporal, so its shards may still be reserved. When its activities have ended, run "conn3x force-unlock ${run.id}".`;
    return isTerminated ? [errorDiagnostic("run-terminated", "Run was terminated", detail)] : [];
  }

  async #describeRefusal(error: Error): Promise<Error> {
    const { temporal, run, storage } = this.#options;
    const { ApplicationFailure, WorkflowNotFoundError } = temporal.library;
    const causes = listCauses(error);
    const failure = causes.some((cause) => cause instanceof WorkflowNotFoundError)
      ? { code: "run-not-awaiting-approval" }
      : (causes.find((cause) => cause instanceof ApplicationFailure)?.details?.[0] as
          | WorkerFailure
          | undefined);
    if (failure === undefined) return error;
    const { code, summary, detail } = await describeFailure(failure, run, storage.objects);
    const advice =
      failure.worker === undefined
        ? ""
        : ` The run is still waiting. Use "conn3x runs approve ${run.id}" or "conn3x runs cancel ${run.id}".`;
    return new BackendError(code, summary, detail + advice);
  }

  /** Sends a signal. A run that has ended ignores it. */
  async #signal(name: string, ...args: unknown[]): Promise<void> {
    await this.#request((workflow) => workflow.signal(name, ...args)).catch((error: Error) => {
      if (!(error.cause instanceof this.#options.temporal.library.WorkflowNotFoundError)) throw error;
    });
  }

  #request<T>(
    send: (workflow: ReturnType<Client["workflow"]["getHandle"]>) => Promise<T>,
    timeout?: number,
  ): Promise<T> {
    const { temporal, run } = this.#options;
    return this.#tolerateOutage(() =>
      temporal.request(
        (client) =>
          client.withAbortSignal(this.#closed.signal, () =>
            send(client.workflow.getHandle(workflowIdPrefix + run.id)),
          ),
        timeout,
      ),
    );
  }

  async #tolerateOutage<T>(request: () => Promise<T>): Promise<T> {
    let deadline: number | undefined;
    for (;;) {
      try {
        return await request();
      } catch (error) {
        const isTransient = listCauses(error).some(
          (cause) => "code" in cause && transientStatusCodes.includes(Number(cause.code)),
        );
        if (!isTransient || this.#closed.signal.aborted) throw error;
        deadline ??= performance.now() + outageToleranceMs;
        if (performance.now() > deadline) {
          const { code, summary, detail } = (error as BackendError).diagnostic;
          const advice = `The result of the run is unknown. It continues when Temporal is available again. Follow it with "conn3x runs attach ${this.#options.run.id}".`;
          throw new BackendError(code, summary, `${detail} ${advice}`);
        }
        await delay(500);
      }
    }
  }
}

const createOutageWarning = ({ id }: RunReference): Diagnostic =>
  warningDiagnostic(
    "temporal-unavailable",
    "Temporal is unreachable",
    `Temporal is not responding, so the status of the run ${id} is unknown. Its workers may still be running. Conn3x keeps trying for two minutes. After that, follow the run with "conn3x runs attach ${id}".`,
  );

const describeRetries = ({ activities }: PendingWork): readonly Diagnostic[] =>
  activities.flatMap(({ id, attempt, failureCode }) => {
    const zone = getActivityZone(id);
    if (attempt === 1 || zone === undefined) return [];
    const event =
      failureCode === undefined
        ? "has stopped responding"
        : `has failed with the error code ${failureCode}, which its log explains`;
    const detail = `A worker of the zone "${zone}" ${event}. The next available worker continues its work.`;
    return warningDiagnostic("activity-retried", "Retrying on a worker", detail);
  });

function describeCanaryWait({
  run,
  status: { phase, completedStages, stages },
}: RunDescription): readonly Diagnostic[] {
  if (phase !== "awaiting_approval" || completedStages === 0) return [];
  const detail = `The canary batch has ended with stage ${completedStages} of ${stages}. Check its hosts, and then use "conn3x runs approve ${run.id}" or "conn3x runs cancel ${run.id}".`;
  return [warningDiagnostic("run-awaiting-approval", "Run is waiting for approval", detail)];
}

const listCauses = (error: unknown): readonly Error[] =>
  error instanceof Error ? [error, ...listCauses(error.cause)] : [];
