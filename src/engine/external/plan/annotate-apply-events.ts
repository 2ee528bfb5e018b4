/**
 * @module Adds details that OpenTofu and Terraform do not report to the progress events of an apply: whether a handler
 * runs, and whether a delete only removes the resource from the state.
 */

import { decideHandlerRun } from "../../../revision/handlers/decide-handler-run.ts";
import { isRecordedWithoutRunning } from "../../../revision/onboarding-decision.ts";
import { isCertainlyKept } from "../../../revision/plan-decision.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import { nullValue } from "../../../values/value.ts";
import { type Event, type EventSink, isResultEvent, reportsNoChange } from "../../event.ts";
import { getHandlerRunsField } from "../../event-runs-field.ts";
import type { Plan, PlannedChange } from "../../plan.ts";
import type { ProviderSideChannel } from "../provider/provider-side-channel.ts";
import { forwardProgress } from "./forward-progress.ts";
import { isConn3xType } from "./instance-identities.ts";

/**
 * Wraps an event listener to add three fields to apply events. `kept` indicates that a delete leaves the object on the
 * host, `runs` whether a handler or command is executed, and `skipped` that a condition has turned out to be false.
 * The listener also receives the output lines that the provider reports.
 *
 * @param plan the plan that is being applied
 */
export function annotateApplyEvents(plan: Plan, log: ProviderSideChannel, events: EventSink): EventSink {
  const removals = new Map(
    plan.changes.flatMap((change) =>
      change.decision.action === "delete" || change.decision.action === "replace"
        ? [[change.address, change]]
        : [],
    ),
  );
  const findRemoval = (event: Event) =>
    (event.kind === "apply_start" || event.kind === "apply_complete") && event.action === "delete"
      ? removals.get(event.subject.address)
      : undefined;
  // The plan of a host batch is not reviewed again.
  const changes = new Map(plan.changes.map((change) => [change.address, log.approved.withEvidence(change)]));
  const trackRunning = forwardProgress(log.approved, events);
  return (reported) => {
    const event = toUpdateEvent(withCopies(withReport(reported, log), log), changes);
    if (event === undefined) return;
    trackRunning(event);
    const step = event.kind === "apply_complete" ? changes.get(event.subject.address) : undefined;
    // The deletion of a handler can be its final run (rule C22).
    const isFinalRun = step !== undefined && decideHandlerRun(step).cause === "final_run";
    if (event.kind === "apply_complete" && (event.action !== "delete" || isFinalRun)) {
      const skipReason = step && log.approved.getSkipReason(step);
      if (skipReason !== undefined) {
        events({ ...event, runs: false, skipReason });
        return;
      }
      if (step !== undefined && step.role !== "handler" && log.approved.hasTurnedFalse(step)) {
        events({ ...event, skipped: true });
        return;
      }
    }
    const runs = resolveRunsField(event, changes, log);
    if (runs !== undefined) {
      events({ ...event, runs } as Event);
      return;
    }
    const change = findRemoval(event);
    if (change === undefined) events(event);
    else if (event.kind === "apply_start") events({ ...event, ...resolveKeptField(change, log) });
    else if (event.kind === "apply_complete" && wasKept(change, log)) events({ ...event, kept: true });
    else events(event);
  };
}

function withReport(event: Event, { approved }: ProviderSideChannel): Event {
  if (!isResultEvent(event) || event.action === "delete") return event;
  const response = approved.reports.get(event.subject.address);
  return response
    ? { ...event, report: response.report, ...(reportsNoChange(response) && { unchanged: true }) }
    : event;
}

function withCopies(event: Event, { approved }: ProviderSideChannel): Event {
  if (!isResultEvent(event)) return event;
  const copies = approved.takeCopies(event.subject.address);
  return copies === undefined ? event : { ...event, copies };
}

/** Reports the destroy of a step that is being disabled as its update, and drops the create that only records it. */
function toUpdateEvent(event: Event, changes: ReadonlyMap<string, PlannedChange>): Event | undefined {
  if (event.kind !== "apply_start" && event.kind !== "apply_complete" && event.kind !== "apply_errored")
    return event;
  if (!changes.get(event.subject.address)?.decision.removesFirst) return event;
  return event.action === "create" && event.kind !== "apply_errored"
    ? undefined
    : { ...event, action: "update" };
}

/**
 * Determines whether a handler or command actually runs, for the `runs` field of an apply event. Returns undefined if
 * the field is not needed.
 */
function resolveRunsField(
  event: Event,
  changes: ReadonlyMap<string, PlannedChange>,
  log: ProviderSideChannel,
): boolean | undefined {
  if (event.kind !== "apply_start" && event.kind !== "apply_complete") return undefined;
  const change = changes.get(event.subject.address);
  if (change === undefined) return undefined;
  const hasRun = event.kind === "apply_complete" && log.approved.hasRun(change);
  if (change.role === "handler") return getHandlerRunsField(change, event.action, !hasRun);
  if (event.action === "create" && isRecordedWithoutRunning(change.decision)) return hasRun;
  const isApplied = event.kind === "apply_complete" && event.action !== "delete";
  return isApplied && log.approved.wasIdle(change) ? false : undefined;
}

/**
 * Returns the `kept` field of a delete event, which indicates whether the object stays on the host. The value is
 * "perhaps" if the provider recorded no decision, for example because the plan file came directly from `tofu plan`.
 */
function resolveKeptField({ type, decision, before }: PlannedChange, log: ProviderSideChannel) {
  if (decision.keeps !== undefined) return { kept: true } as const;
  const prior = unmarkDeep(before).value;
  const isKnown = !isConn3xType(type) || log.decision(type, prior, nullValue(prior.type)) !== undefined;
  return isKnown ? {} : ({ kept: "perhaps" } as const);
}

const wasKept = ({ type, decision, before }: PlannedChange, log: ProviderSideChannel): boolean =>
  isCertainlyKept(decision) || log.wasKept(type, unmarkDeep(before).value);
