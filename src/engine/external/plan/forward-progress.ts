/** @module Converts the progress that the provider reports into events. */

import { createProgressReporter, type EventSink, type EventSubject, isResultEvent } from "../../event.ts";
import type { PlannedChange } from "../../plan.ts";
import type { ApprovedChanges } from "../provider/approved-changes.ts";

/**
 * Sends the provider's progress reports to `events`. A report is dropped if several running instances match its request.
 *
 * @returns a listener that must receive all events of the apply, from which it tracks the running instances
 */
export function forwardProgress(approved: ApprovedChanges, events: EventSink): EventSink {
  const running = new Map<string, EventSubject>();
  const subjects = new WeakMap<readonly PlannedChange[], EventSubject>();
  approved.onProgress = (matches, progress) => {
    const found = matches.flatMap(({ address }) => running.get(address) ?? []);
    const subject = subjects.get(matches) ?? (found.length === 1 ? found[0] : undefined);
    if (subject === undefined) return;
    subjects.set(matches, subject);
    createProgressReporter(events, subject)(progress);
  };
  return (event) => {
    if (event.kind === "apply_start") running.set(event.subject.address, event.subject);
    else if (isResultEvent(event)) running.delete(event.subject.address);
  };
}
