/** @module Writes the records of runs that have ended on the workers of a fleet, and have no client to record them. */
import { version } from "../../core/index.ts";
import { type Diagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { type ApplyOutcome, isComplete } from "../apply-outcome.ts";
import { embeddedEngine } from "../embedded/embedded-engine.ts";
import type { Project } from "../engine.ts";
import type { EventSink } from "../event.ts";
import { ApplyEventRecorder } from "../json/apply-results.ts";
import { type Plan, planHasChanges } from "../plan.ts";
import { getApplyOperation, listAppliedChanges } from "./apply-recorder.ts";
import { groupChanges, mergeChangeGroups } from "./change-groups.ts";
import type { RecordedCheck } from "./check-summary.ts";
import type { HistoryStore } from "./history-store.ts";
import type { ChangeGroup, RunStatus, RunSummary } from "./run-record.ts";
import {
  findRecordSummary,
  listErrorTitles,
  maskText,
  removeExpiredRecords,
  saveRecord,
} from "./run-recording.ts";

/** Identifies a run. `user` has the form `USER@MACHINE`. */
type RunOrigin = Pick<RunSummary, "id" | "started" | "workspace" | "user">;

/** The part of an apply in one shard. */
interface AppliedShard {
  readonly plan: Plan;
  readonly outcome: ApplyOutcome;
  readEvents(events: EventSink): Promise<void>;
}

/** Every method can be repeated without creating a second record, and throws a `BackendError` on failure. */
export class WorkerHistory {
  readonly #store: HistoryStore;

  constructor(store: HistoryStore) {
    this.#store = store;
  }

  /**
   * Completes the client's record of an apply, or creates one. Like a client, it records no run without changes.
   * @param status the status of the run as a whole. A failed change turns `succeeded` into `failed`.
   */
  async recordApply(
    run: RunOrigin & {
      readonly status: RunStatus;
      readonly reason?: string | undefined;
      readonly project: Pick<Project, "configuration" | "variables">;
    },
    shards: AsyncIterable<AppliedShard>,
  ): Promise<void> {
    const groups: ChangeGroup[] = [];
    const errors = new Map<string, Diagnostic>();
    let operation: string | undefined;
    let hasFailed = false;
    for await (const { plan, outcome, readEvents } of shards) {
      hasFailed ||= !isComplete(outcome) || hasErrors(outcome.diagnostics);
      for (const one of outcome.diagnostics) if (one.severity === "error") errors.set(one.summary, one);
      if (!planHasChanges(plan)) continue;
      operation = getApplyOperation(plan);
      const events = new ApplyEventRecorder();
      await readEvents((event) => events.event(event));
      groups.push(...groupChanges(listAppliedChanges(plan, events, outcome)));
    }
    if (operation === undefined) return;
    const header = {
      ...createHeader(run, operation, "signature"),
      reason: maskText(run.reason, run.project),
      ...(await findRecordSummary(this.#store, run.id)),
      status: hasFailed && run.status === "succeeded" ? "failed" : run.status,
      finished: new Date().toISOString(),
      errors: listErrorTitles([...errors.values()], run.project),
    };
    await saveRecord(this.#store, header, mergeChangeGroups(groups));
  }

  /** Records a scheduled drift check, and deletes the records that have expired. */
  async recordCheck(
    check: RunOrigin & Required<Pick<RunSummary, "operation" | "finished" | "errors">>,
    { changes, coverage }: RecordedCheck,
    retentionDays: number | undefined,
  ): Promise<void> {
    const { operation, finished, errors } = check;
    const status = errors.length === 0 ? "succeeded" : "failed";
    await saveRecord(
      this.#store,
      { ...createHeader(check, operation, "none"), status, finished, errors },
      changes,
      coverage,
    );
    await removeExpiredRecords(this.#store, retentionDays, new Date());
  }
}

function createHeader(
  { id, started, workspace, user }: RunOrigin,
  operation: string,
  approval: RunSummary["approval"],
) {
  const separator = user.lastIndexOf("@");
  return {
    ...{ id, operation, started, user: user.slice(0, separator), machine: user.slice(separator + 1) },
    ...{ command: [], engine: embeddedEngine.name, workspace, version, approval },
  };
}
