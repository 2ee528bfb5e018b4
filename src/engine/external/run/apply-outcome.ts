/**
 * @module Builds the apply summary (created, updated, deleted, failed) from the events that OpenTofu or Terraform
 * emitted.
 */
import { failureReason } from "../../../core/index.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { fromJson, typeFromJson } from "../../../values/json/json.ts";
import type { JsonObject } from "../../../values/json/json-tree.ts";
import { fieldOf } from "../../../values/json/json-tree.ts";
import { withMark } from "../../../values/marks.ts";
import { dynamicType } from "../../../values/type.ts";
import { nullValue, type Value } from "../../../values/value.ts";
import type { ApplyOutcome, FailedInstance } from "../../apply-outcome.ts";
import type { Event } from "../../event.ts";
import type { Plan, PlannedChange } from "../../plan.ts";
import type { StreamedCommandResult } from "../program/engine-command-runner.ts";

/**
 * Counts the completed changes of an apply, and lists the changes that failed or were not done.
 *
 * @param events the events of the apply, in chronological order
 */
export function computeApplyOutcome(
  plan: Plan,
  events: readonly Event[],
  streamed: Pick<StreamedCommandResult, "status" | "diagnostics" | "outputs">,
): ApplyOutcome {
  const activeChanges = plan.changes.filter(({ decision }) => decision.action !== "none");
  const failures = events.filter((event) => event.kind === "apply_errored");
  const reasons = collectFailureReasons(streamed.diagnostics);
  const failed = new Map(failures.map(({ subject }) => [subject.address, subject]));
  const done = new Set(
    events.flatMap((event) =>
      event.kind === "apply_complete" ? [`${event.action} ${event.subject.address}`] : [],
    ),
  );
  // OpenTofu does not emit events for an instance that is only removed from the state.
  const isForgotten = ({ decision }: PlannedChange): boolean =>
    decision.keeps === "forgotten" && streamed.status === 0;
  const isCompleted = (change: PlannedChange): boolean =>
    isForgotten(change) ||
    (done.has(`${getFinalAction(change)} ${change.address}`) && !failed.has(change.address));
  const count = (action: PlannedChange["decision"]["action"]): number =>
    activeChanges.filter((change) => change.decision.action === action && isCompleted(change)).length;
  const kept = new Set(
    events.flatMap((event) =>
      event.kind === "apply_complete" && event.kept === true ? [event.subject.address] : [],
    ),
  );
  const isKept = (change: PlannedChange): boolean => kept.has(change.address) || isForgotten(change);
  // A replacement counts as a deletion if the old object was deleted but the new one was not created.
  const partialReplacements = activeChanges.filter(
    (change) =>
      change.decision.action === "replace" &&
      change.role !== "handler" &&
      done.has(`delete ${change.address}`) &&
      !kept.has(change.address) &&
      !isCompleted(change),
  );
  const deletions = activeChanges.filter(
    (change) => change.decision.action === "delete" && isCompleted(change),
  );
  // OpenTofu does not emit events for an update that turns out to be a no-op. A change without events therefore counts
  // as unapplied only if the apply failed.
  const missing =
    streamed.status === 0
      ? []
      : activeChanges.filter((change) => !isCompleted(change) && !failed.has(change.address));
  const unrecordedHandlers = activeChanges
    .filter(
      ({ role, decision: { action }, address }) =>
        role === "handler" &&
        (action === "create" || (action === "replace" && done.has(`delete ${address}`))),
    )
    .filter((change) => !isCompleted(change))
    .map(({ address }) => address);
  return {
    ...(unrecordedHandlers.length > 0 && { unrecordedHandlers }),
    created: count("create"),
    updated: count("update"),
    replaced: count("replace"),
    deleted: deletions.filter((change) => !isKept(change)).length + partialReplacements.length,
    kept: deletions.filter(isKept).length,
    // After a failure, the engine does not report which imports completed.
    ...(streamed.status === 0 ? { imported: countImports(plan) } : {}),
    failed: [...failed.values()].map(({ address, host, member }) => ({
      address,
      host,
      member,
      reason: reasons.get(address) ?? "failed",
    })),
    notDone: missing.map(({ address }) => address),
    outputs: decodeOutputs(streamed.outputs),
    diagnostics: streamed.diagnostics,
  };
}

const countImports = ({ changes }: Plan): number =>
  changes.filter(({ importing }) => importing !== undefined).length;

/** Returns the last action that a change performs. For a replacement, this is `create`. */
const getFinalAction = ({ decision: { action } }: PlannedChange) =>
  action === "replace" ? "create" : action;

/** Maps each address to the failure reason from its first error. */
function collectFailureReasons(
  diagnostics: readonly Diagnostic[],
): ReadonlyMap<string, FailedInstance["reason"]> {
  const reasons = new Map<string, string>();
  for (const diagnostic of diagnostics) {
    const { severity, address } = diagnostic;
    if (severity === "error" && address !== undefined && !reasons.has(address))
      reasons.set(address, failureReason(diagnostic));
  }
  return reasons;
}

function decodeOutputs(outputs: JsonObject): ReadonlyMap<string, Value> {
  const values = new Map<string, Value>();
  for (const [name, output] of Object.entries(outputs)) {
    // The engine omits the values of sensitive outputs.
    if (fieldOf(output, "sensitive") === true) {
      values.set(name, withMark(nullValue(dynamicType), "sensitive"));
      continue;
    }
    const type = typeFromJson(fieldOf(output, "type") ?? null);
    const read = type && fromJson(fieldOf(output, "value") ?? null, type);
    if (read !== undefined && "value" in read) values.set(name, read.value);
  }
  return values;
}
