/** @module Records the apply of a plan, with any engine. */

import { describeForHistory } from "../../core/index.ts";
import { hasErrors } from "../../diagnostics/diagnostic.ts";
import { runsBeforeAction } from "../../revision/handlers/maintenance-change.ts";
import { isRecordedWithoutRunning } from "../../revision/onboarding-decision.ts";
import type { Reason } from "../../revision/plan-decision.ts";
import { memoize } from "../../values/memoize.ts";
import { formatPath } from "../../values/path.ts";
import { stepPath } from "../../values/step-name.ts";
import { type ApplyOutcome, isComplete } from "../apply-outcome.ts";
import type { RunAwaitingApply } from "../embedded/run.ts";
import type { EventSink } from "../event.ts";
import { isResultEvent } from "../event.ts";
import { ApplyEventRecorder, type ChangeApplyStatus } from "../json/apply-results.ts";
import { type ChangeEffect, classifyEffect } from "../json/change-effect.ts";
import { type Plan, type PlannedChange, planHasChanges } from "../plan.ts";
import { subjectFromAddress } from "../step-address.ts";
import { listUserReasons } from "../user-reasons.ts";
import type { ChangeResult, RecordedChange, RecordedReason } from "./run-record.ts";
import { type RunDescription, type RunRecording, startRecording } from "./run-recording.ts";

/** The description of an apply. The operation defaults to `apply`, `destroy`, `refresh` or `procedure NAME`, according to the plan. */
export type ApplyDescription = Omit<RunDescription, "operation"> & { readonly operation?: string };

const operations = { normal: "apply", destroy: "destroy", "refresh-only": "refresh" } as const;

export const getApplyOperation = ({ mode, procedure }: Pick<Plan, "mode" | "procedure">): string =>
  procedure === undefined ? operations[mode] : `procedure ${procedure}`;

/** Applies one plan and records it in the history. */
export interface ApplyRecorder {
  /** Receives the events of the run. */
  readonly event: EventSink;
  /**
   * Calls `run.apply`, and records the run unless its plan has no changes. Problems with the history are added to the
   * outcome as warnings.
   * @param signal the signal that is aborted if the user interrupts the run
   */
  apply(
    run: Pick<RunAwaitingApply, "plan" | "apply">,
    description: ApplyDescription,
    signal: AbortSignal | undefined,
  ): Promise<ApplyOutcome>;
}

export function createApplyRecorder(): ApplyRecorder {
  const events = new ApplyEventRecorder();
  let recording: RunRecording | undefined;
  return {
    event(event) {
      events.event(event);
      if (isResultEvent(event)) recording?.update();
    },
    async apply(run, description, signal) {
      const { plan } = run;
      if (plan === undefined || !planHasChanges(plan)) return run.apply();
      let outcome: ApplyOutcome | undefined;
      const started = await startRecording({ operation: getApplyOperation(plan), ...description }, () =>
        listAppliedChanges(plan, events, outcome),
      );
      recording = started;
      try {
        outcome = await run.apply();
      } catch (error) {
        await started.finish("failed");
        throw error;
      } finally {
        recording = undefined;
      }
      if (outcome.isUnknown) {
        await started.abandon();
        return outcome;
      }
      const hasSucceeded = isComplete(outcome) && !hasErrors(outcome.diagnostics);
      const status = hasSucceeded ? "succeeded" : signal?.aborted ? "interrupted" : "failed";
      const warnings = await started.finish(status, outcome.diagnostics);
      return warnings.length === 0
        ? outcome
        : { ...outcome, diagnostics: [...outcome.diagnostics, ...warnings] };
    },
  };
}

/** The recorded action for each effect. Changes without an entry are not recorded. */
const actions: Readonly<Partial<Record<ChangeEffect, string>>> = {
  new: "create",
  taken_over: "update",
  adopted: "adopt",
  updated: "update",
  replaced: "replace",
  removed: "delete",
  runs: "run",
  checked: "check",
  kept: "forget",
  forgotten: "forget",
  recorded: "update state",
};

const results: Readonly<Record<ChangeApplyStatus, ChangeResult>> = {
  done: "succeeded",
  unneeded: "unchanged",
  failed: "failed",
  ignored: "ignored",
  not_done: "skipped",
  restored: "restored",
};

/** Lists the changes of a plan with their results. `outcome` is undefined while the apply is running. */
export function* listAppliedChanges(
  plan: Plan,
  events: ApplyEventRecorder,
  outcome: ApplyOutcome | undefined,
): Iterable<RecordedChange> {
  const errors = new Map(outcome?.failed.map(({ address, reason }) => [address, reason]));
  const statuses = outcome && events.results(plan, outcome);
  for (const [position, change] of plan.changes.entries()) {
    // A procedure also applies a step that was up to date in its plan.
    const effect = statuses?.[position]?.effect ?? "none";
    const planned = isRecordedWithoutRunning(change.decision) ? "adopted" : classifyEffect(change);
    const action = actions[effect === "runs" ? effect : planned] ?? (change.condition && actions[effect]);
    if (action === undefined || (change.decision.runEvidence?.obstacle && effect === "recorded")) continue;
    const status = statuses === undefined ? events.statusSoFar(change) : statuses[position]!.status;
    // A `before` action runs when its instance is deleted, even if a failure then prevents the new instance.
    const hasRun = runsBeforeAction(change) && events.statusSoFar(change) === "done";
    const result = hasRun ? "succeeded" : status === undefined ? "unknown" : results[status];
    const isHalfReplaced = status === "not_done" && statuses?.[position]?.effect === "removed";
    const error = isHalfReplaced
      ? "The old object was deleted, but not replaced"
      : errors.get(change.address);
    yield {
      ...describeChange(change),
      ...(events.reports.has(change.address) && { details: events.reports.get(change.address) }),
      copies: events.getCopies(change)?.map((copy) => ({ ...copy, host: change.host })),
      duration: events.getDuration(change),
      action,
      result: isHalfReplaced && !hasRun ? "failed" : result,
      error,
    };
  }
}

/** Is cached, because the record is saved many times during a run. */
const describeChange = memoize((change: PlannedChange) => ({
  step: stepPath(change),
  host: change.host,
  type: change.type,
  // Every step of a procedure is new to its empty state, which is no reason for a change.
  reasons: change.condition === undefined ? listUserReasons(change).map(toRecordedReason) : [],
  movedFrom: change.movedFrom && describeOrigin(subjectFromAddress(change.movedFrom), change.host),
  ...describeForHistory(change),
}));

/** Names the previous host too, because the earlier runs are recorded under that name. */
const describeOrigin = (origin: ReturnType<typeof subjectFromAddress>, host: string | undefined): string =>
  origin.host === undefined || origin.host === host
    ? stepPath(origin)
    : `${stepPath(origin)} on ${origin.host}`;

/** Keeps only the first name of each path, because the keys of a map can be sensitive. */
const toRecordedReason = ({ paths = [], dependencies = [], ...reason }: Reason): RecordedReason => ({
  ...reason,
  ...(paths.length > 0 && { settings: [...new Set(paths.map((path) => formatPath(path.slice(0, 1))))] }),
  ...(dependencies.length > 0 && {
    dependencies: [...new Set(dependencies.map((address) => stepPath(subjectFromAddress(address))))],
  }),
});
