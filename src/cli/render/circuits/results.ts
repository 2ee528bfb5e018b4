/**
 * @module What became of each planned change in an apply, in the words of the plan.
 */
import type { ApplyOutcome, Event, Plan, PlannedChange } from "../../../engine/index.ts";
import { classifyEffect, type Effect } from "../../../engine/json/index.ts";

/**
 * - `done`: it had its effect
 * - `unneeded`: there was nothing to do once everything was known, or a guard kept it from running
 * - `ignored`: it failed, and its step has `ignore_errors`
 */
export type Status = "done" | "unneeded" | "failed" | "ignored" | "not_done";

export interface Result {
  readonly change: PlannedChange;
  readonly status: Status;
  /** What happened on the host, which may be less than what was planned. */
  readonly effect: Effect;
}

type Completion = Extract<Event, { kind: "apply_complete" }>;

/** Follows the events of an apply, which say where it departs from its plan. Both engines send them. */
export class ApplyRecord {
  /** The last one of each instance, by address. */
  readonly #completions = new Map<string, Completion>();
  readonly #errored = new Set<string>();

  event(event: Event): void {
    if (event.kind === "apply_errored") this.#errored.add(event.subject.address);
    if (event.kind === "apply_complete" && event.deposed === undefined)
      this.#completions.set(event.subject.address, event);
  }

  /** @returns a result for each change of the plan, in its order */
  results({ changes }: Plan, outcome: ApplyOutcome): readonly Result[] {
    const unfinished = new Map<string, Status>([
      ...[...this.#errored].map((address) => [address, "ignored"] as const),
      ...outcome.notDone.map((address) => [address, "not_done"] as const),
      ...outcome.failed.map(({ address }) => [address, "failed"] as const),
    ]);
    return changes.map((change) => {
      const completion = this.#completions.get(change.address);
      const status = unfinished.get(change.address);
      if (status === undefined) return finished(change, completion);
      return { change, status, effect: isHalfReplaced(change, completion) ? "removed" : "none" };
    });
  }
}

const isHalfReplaced = (change: PlannedChange, last: Completion | undefined): boolean =>
  classifyEffect(change) === "replaced" && last?.action === "delete" && last.kept !== true;

function finished(change: PlannedChange, last: Completion | undefined): Result {
  const effect = classifyEffect(change);
  if (wasUnneeded(change, effect, last)) return { change, status: "unneeded", effect: "none" };
  return { change, status: "done", effect: effect === "removed" && last?.kept === true ? "kept" : effect };
}

function wasUnneeded({ decision }: PlannedChange, effect: Effect, last: Completion | undefined): boolean {
  if (effect === "left_out" || effect === "recorded") return false;
  // OpenTofu does not announce an update that turns out to change nothing.
  if (last === undefined) return decision.action === "update";
  if (last.unchanged === true) return true;
  const isSparedHandler = decision.action === "replace" && last.action === "update";
  return effect === "runs" && (last.runs === false || isSparedHandler);
}
