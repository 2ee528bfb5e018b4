/**
 * @module Periodically reports the instances that are still being applied. This shows progress in output that has no
 * live display, such as a CI log.
 */
import type { StepProgress } from "../../core/index.ts";
import type { Event, EventSink } from "../../engine/index.ts";

export type ApplyStartEvent = Extract<Event, { kind: "apply_start" }>;

export interface StillRunningReporter {
  readonly events: EventSink;
  close(): void;
}

/** The time between reports, in milliseconds. It matches OpenTofu's interval. */
export const reportIntervalMs = 10_000;

/**
 * Creates an event sink that calls `report` every ten seconds for each running operation, with the elapsed time in
 * milliseconds and its latest progress.
 */
export function reportStillRunning(
  report: (start: ApplyStartEvent, elapsed: number, progress: StepProgress | undefined) => void,
): StillRunningReporter {
  const timers = new Map<string, NodeJS.Timeout>();
  const latest = new Map<string, StepProgress>();
  const end = (address: string): void => {
    clearInterval(timers.get(address));
    timers.delete(address);
    latest.delete(address);
  };
  return {
    events(event) {
      if (event.kind === "apply_start") {
        const { address } = event.subject;
        let elapsed = 0;
        end(address);
        const timer = setInterval(() => {
          elapsed += reportIntervalMs;
          report(event, elapsed, latest.get(address));
        }, reportIntervalMs);
        timers.set(address, timer.unref());
      } else if (event.kind === "apply_progress") {
        latest.set(event.subject.address, event.progress);
      } else if (event.kind === "apply_complete" || event.kind === "apply_errored") {
        end(event.subject.address);
      }
    },
    close() {
      for (const address of timers.keys()) end(address);
    },
  };
}
