/** @module Handles the operations that an earlier attempt of a stage has started without recording a result. */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { type ApplyContext, type ApplyOptions, failInstance } from "../../engine/apply/apply-context.ts";
import { isDeletedLate } from "../../engine/apply/apply-task.ts";
import type { ChangePhase } from "../../engine/apply/shard-apply.ts";
import { now } from "../../engine/event.ts";
import type { PlannedInstance } from "../../engine/plan/planned-instance.ts";
import { displayName } from "../../values/step-name.ts";
import type { StageJournal } from "./stage-journal.ts";

const phases: readonly ChangePhase[] = ["destroy", "apply", "destroy_deposed"];

/** Returns the interrupted creates and updates that can safely be applied again, such as those of files. */
export function findRepeatableChanges(
  { decided, provider, applyInstance }: Omit<ApplyOptions, "shard">,
  journal: StageJournal,
): ReadonlySet<PlannedInstance> {
  // A procedure decides by itself which of its steps run.
  if (applyInstance !== undefined || journal.list("operations").length === 0) return new Set();
  return new Set(
    decided.others.filter(
      (instance) =>
        journal.getProgress(instance, "apply") === "started" &&
        !instance.decision.createFirst &&
        provider.isRepeatable?.(instance.type.name),
    ),
  );
}

/** Fails the interrupted operations that must not be repeated. */
export function failInterruptedChanges(context: ApplyContext, journal: StageJournal): void {
  if (journal.list("operations").length === 0) return;
  const { deletes, others } = context.decided;
  for (const instance of [...deletes, ...others]) {
    const phase = phases.find((one) => journal.getProgress(instance, one) === "started");
    // Deleting the old instance of a handler changes only the state.
    if (phase === undefined || (phase === "destroy" && isDeletedLate(instance))) continue;
    if (!context.shard!.repeated.has(instance)) failInterruptedChange(context, instance, phase);
  }
}

/** Reports that the outcome of an operation is unknown, and records it as ended. */
export function failInterruptedChange(
  context: ApplyContext,
  instance: PlannedInstance,
  phase: ChangePhase,
): void {
  const { subject, decision } = instance;
  const action = phase !== "apply" ? "delete" : decision.action === "update" ? "update" : "create";
  context.shard!.track(instance, phase, "ended");
  context.events({ kind: "apply_errored", subject, action, at: now(), elapsed: 0 });
  failInstance(context, instance, [interruptedError(context, instance)]);
  if (subject.isShared) context.failureTracker.stop(subject.circuit!, `${subject.address} did not complete`);
}

const interruptedError = ({ loaded }: ApplyContext, { subject }: PlannedInstance): Diagnostic => ({
  ...errorDiagnostic(
    "outcome-unknown",
    "Outcome of an interrupted change is unknown",
    `The worker that was applying ${displayName(subject)} stopped or lost its connection to the backend. The change may have taken effect, so Conn3x did not repeat it in this run. ${loaded.configuration.procedure === undefined ? "It stays pending. If repeating it could do harm, check the host before you apply again." : "If repeating it could do harm, check the host before you run the procedure again."}`,
  ),
  shortReason: "interrupted, so its outcome is unknown",
});
