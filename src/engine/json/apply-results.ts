/** @module Determines the result of each planned change from the events of an apply. */

import { unmarkIdle } from "../../revision/forecast.ts";
import { runsBeforeAction } from "../../revision/handlers/maintenance-change.ts";
import { isRecordedWithoutRunning } from "../../revision/onboarding-decision.ts";
import type { FileCopy } from "../../values/file-copy.ts";
import type { ApplyOutcome } from "../apply-outcome.ts";
import { type Event, isResultEvent } from "../event.ts";
import type { Plan, PlannedChange } from "../plan.ts";
import { type ChangeEffect, classifyEffect } from "./change-effect.ts";

/**
 * The status of a planned change after the apply.
 *
 * - `done`: the change was applied.
 * - `unneeded`: nothing had to change once all values were known, or a guard prevented the command from running.
 * - `ignored`: the change failed, but its step sets `ignore_errors`.
 * - `restored`: the change was applied, but its handler has restored the old files after a failure.
 */
export type ChangeApplyStatus = "done" | "unneeded" | "failed" | "ignored" | "not_done" | "restored";

/** A planned change together with its result in an apply. */
export interface AppliedChangeResult {
  readonly change: PlannedChange;
  readonly status: ChangeApplyStatus;
  /**
   * The effect that the change actually had on the host. It can differ from the plan, for example if the change failed.
   */
  readonly effect: ChangeEffect;
  readonly copies?: readonly FileCopy[];
}

/** The parts of a completion event that determine the result. */
interface Completion {
  readonly action: Extract<Event, { kind: "apply_complete" }>["action"];
  readonly kept: boolean | undefined;
  readonly unchanged: boolean | undefined;
  readonly runs: boolean | undefined;
  readonly skipped: true | undefined;
  readonly skipReason: string | undefined;
}

/**
 * Records apply events so that the actual result of each change can be compared with the plan. It works with the
 * embedded engine as well as with OpenTofu and Terraform.
 */
export class ApplyEventRecorder {
  /** The latest completion of each instance, keyed by address. */
  readonly #completions = new Map<string, Completion>();
  /** The few distinct completions, which the instances share so that a large apply does not retain its events. */
  readonly #distinct = new Map<string, Completion>();
  readonly #errored = new Set<string>();

  /** The titles in the report of each instance that has one, keyed by address. */
  readonly reports = new Map<string, readonly string[]>();
  readonly #copies = new Map<string, FileCopy[]>();
  /** The time that the operations of each instance took, in whole milliseconds. */
  readonly #durations = new Map<string, number>();

  event(event: Event): void {
    if (isResultEvent(event)) {
      const { address } = event.subject;
      this.#durations.set(address, (this.#durations.get(address) ?? 0) + Math.round(event.elapsed));
    }
    if (isResultEvent(event))
      for (const copy of event.copies ?? []) this.#copies.getOrInsert(event.subject.address, []).push(copy);
    if (isResultEvent(event) && event.report?.length)
      this.reports.set(
        event.subject.address,
        event.report.map(({ title }) => title),
      );
    if (event.kind === "apply_errored") this.#errored.add(event.subject.address);
    if (event.kind !== "apply_complete" || event.deposed !== undefined) return;
    const { action, kept, unchanged, runs, skipped, skipReason } = event;
    const key = `${action} ${kept} ${unchanged} ${runs} ${skipped} ${skipReason}`;
    const completion = this.#distinct.getOrInsert(key, {
      action,
      kept,
      unchanged,
      runs,
      skipped,
      skipReason,
    });
    this.#completions.set(event.subject.address, completion);
  }

  /** Returns the copies that the host has kept for a change so far, if there are any. */
  getCopies({ address, deposed }: PlannedChange): readonly FileCopy[] | undefined {
    // A deposed object shares the address of its instance, whose change lists the copies of both.
    return deposed === undefined ? this.#copies.get(address) : undefined;
  }

  /** Returns the milliseconds that a change has taken, with both halves of a replacement, or undefined if it has not ended. */
  getDuration({ address, deposed }: PlannedChange): number | undefined {
    return deposed === undefined ? this.#durations.get(address) : undefined;
  }

  /** Returns the status of a change while the apply is still running, or undefined if the change has not finished. */
  statusSoFar(change: PlannedChange): ChangeApplyStatus | undefined {
    if (this.#errored.has(change.address)) return "failed";
    const last = this.#completions.get(change.address);
    const endsWithDelete = change.decision.action === "delete" || runsBeforeAction(change);
    if (last === undefined || (last.action === "delete" && !endsWithDelete)) return undefined;
    return toFinishedResult(change, last).status;
  }

  /** Returns the result of each planned change, in plan order. */
  results({ changes }: Plan, outcome: ApplyOutcome): readonly AppliedChangeResult[] {
    const unfinished = new Map<string, ChangeApplyStatus>([
      ...[...this.#errored].map((address) => [address, "ignored"] as const),
      ...outcome.notDone.map((address) => [address, "not_done"] as const),
      ...outcome.failed.map(({ address }) => [address, "failed"] as const),
    ]);
    const partlyDone = new Set(
      outcome.diagnostics.flatMap(({ code, address }) => (code === "failed-after-change" ? address : [])),
    );
    const restored = new Set(outcome.diagnostics.flatMap(({ restoredSteps = [] }) => restoredSteps));
    const getResult = (change: PlannedChange): AppliedChangeResult => {
      const completion = this.#completions.get(change.address);
      const status = unfinished.get(change.address);
      if (status === undefined && restored.has(change.address))
        return { change, status: "restored", effect: classifyEffect(change) };
      if (status === undefined) return toFinishedResult(change, completion);
      if (partlyDone.has(change.address)) return { change, status, effect: classifyEffect(change) };
      return { change, status, effect: isHalfReplaced(change, completion) ? "removed" : "none" };
    };
    return changes.map((change) => {
      const copies = this.getCopies(change);
      return copies === undefined ? getResult(change) : { ...getResult(change), copies };
    });
  }
}

const isHalfReplaced = (change: PlannedChange, last: Completion | undefined): boolean =>
  classifyEffect(change) === "replaced" && last?.action === "delete" && last.kept !== true;

function toFinishedResult(change: PlannedChange, last: Completion | undefined): AppliedChangeResult {
  const effect = classifyEffect(change);
  if (change.condition !== undefined) {
    // A procedure checks every step again, and emits no event for an action or handler that it does not need.
    if (last !== undefined && last.unchanged !== true)
      return {
        change,
        status: "done",
        effect: classifyEffect({ ...change, decision: unmarkIdle(change.decision) }),
      };
    if (effect !== "none" && effect !== "left_out") return { change, status: "unneeded", effect: "none" };
  }
  // A false condition removes an object that was applied before, so only the other steps are merely skipped.
  if (change.condition === undefined && last?.skipped && effect !== "updated" && effect !== "replaced")
    return { change, status: "done", effect: "left_out" };
  if (last?.skipReason !== undefined && change.decision.runEvidence?.obstacle !== undefined)
    return { change, status: "done", effect: "recorded" };
  const isUnplannedRun = isRecordedWithoutRunning(change.decision) || change.role === "step";
  if (isUnplannedRun && last?.runs === true) return { change, status: "done", effect: "runs" };
  if (change.condition === undefined && wasUnneeded(change, effect, last))
    return { change, status: "unneeded", effect: "none" };
  // The completion decides, because a directory may have been filled or emptied since the plan.
  if (effect === "kept" && last?.action === "delete" && last.kept !== true)
    return { change, status: "done", effect: "removed" };
  return { change, status: "done", effect: effect === "removed" && last?.kept === true ? "kept" : effect };
}

function wasUnneeded(change: PlannedChange, effect: ChangeEffect, last: Completion | undefined): boolean {
  const { decision } = change;
  if (effect === "left_out" || effect === "recorded" || runsBeforeAction(change)) return false;
  // OpenTofu emits no event for an update that turns out to be a no-op.
  if (last === undefined) return decision.action === "update";
  if (last.unchanged === true) return true;
  if (effect === "removed") return last.runs === false && decision.action !== "replace";
  const isHandlerNotRun = decision.action === "replace" && last.action === "update";
  return effect === "runs" && (last.runs === false || isHandlerNotRun);
}
