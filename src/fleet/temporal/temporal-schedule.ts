/** @module Creates and controls the Temporal schedule that starts the drift checks of one schedule. */
import { BackendError } from "../../engine/state/state-backend.ts";
import { type CheckInput, checkWorkflowType, maxProcedureDelay } from "../check/check-protocol.ts";
import type { Schedule } from "../check/check-store.ts";
import type { Client } from "./client-library.ts";
import type { TemporalClient } from "./temporal-client.ts";
import { workflowQueue } from "./workflow-contract.ts";

type ScheduleHandle = ReturnType<Client["schedule"]["getHandle"]>;

/** `INVALID_ARGUMENT`. Source: https://grpc.io/docs/guides/status-codes/ */
const invalidArgument = 3;

/** Every method throws a `BackendError` if Temporal is unavailable. */
export class TemporalSchedule {
  readonly #temporal: TemporalClient;
  readonly #target: Pick<CheckInput, "workspace" | "schedule">;
  readonly #id: string;

  constructor(temporal: TemporalClient, workspace: string, schedule: string) {
    this.#temporal = temporal;
    this.#target = { workspace, schedule };
    this.#id = `conn3x-check/${workspace}/${schedule}`;
  }

  /** Creates or replaces the schedule, and resumes it if it was paused. */
  async set({ timing, procedure }: Schedule, workerTimeout: number): Promise<void> {
    const args: [CheckInput] = [{ ...this.#target, workerTimeout }];
    const options = {
      spec: "every" in timing ? { intervals: [timing] } : { cronExpressions: [timing.cron] },
      action: { type: "startWorkflow", workflowType: checkWorkflowType, taskQueue: workflowQueue, args },
      // After an outage of Temporal, one missed check starts, and the others are skipped because they would overlap it.
      policies: { overlap: "SKIP", catchupWindow: procedure === undefined ? "1 day" : maxProcedureDelay },
      state: {},
    } satisfies ReturnType<Parameters<ScheduleHandle["update"]>[0]>;
    try {
      if (await this.#request((handle) => handle.update(() => options).then(() => true))) return;
      await this.#temporal.request((client) => client.schedule.create({ ...options, scheduleId: this.#id }));
    } catch (error) {
      let cause = error as Error & { readonly code?: unknown; readonly details?: string };
      while (cause.code !== invalidArgument && cause.cause instanceof Error) cause = cause.cause;
      // The SDK converts this status to a TypeError when it creates a schedule.
      if (cause.code !== invalidArgument && !(cause instanceof TypeError)) throw error;
      throw new BackendError(
        "invalid-schedule",
        "Invalid schedule",
        `Temporal refused the schedule: ${cause.details ?? cause.message}. Use -every with a duration such as 1h, or -cron with five fields such as "0 6 * * MON-FRI".`,
      );
    }
  }

  /** Starts a check now, or after the running one. Returns false if Temporal has no such schedule. */
  async trigger(): Promise<boolean> {
    return (await this.#request((handle) => handle.trigger("BUFFER_ONE").then(() => true))) ?? false;
  }

  /** Returns false if Temporal has no such schedule. */
  async delete(): Promise<boolean> {
    return (await this.#request((handle) => handle.delete().then(() => true))) ?? false;
  }

  /** Returns undefined if Temporal has no such schedule. */
  async describe() {
    const found = await this.#request((handle) => handle.describe());
    return (
      found && {
        isPaused: found.state.paused,
        isRunning: found.info.runningActions.length > 0,
        next: found.info.nextActionTimes[0],
      }
    );
  }

  #request<T>(send: (handle: ScheduleHandle) => Promise<T>): Promise<T | undefined> {
    return this.#temporal
      .request((client) => send(client.schedule.getHandle(this.#id)))
      .catch((error: Error) => {
        if (error.cause instanceof this.#temporal.library.ScheduleNotFoundError) return undefined;
        throw error;
      });
  }
}
