/**
 * @module Periodically reports the instances that are still being applied. This shows progress in output that has no
 * live display, such as a CI log.
 */
import type { Event, EventSink } from "../../engine/index.ts";

export type ApplyStartEvent = Extract<Event, { kind: "apply_start" }>;

export interface StillRunningReporter {
  readonly events: EventSink;
  close(): void;
}

/** The time between reports, in milliseconds. It matches OpenTofu's interval. */
const reportIntervalMs = 10_000;

/**
 * Creates an event sink that calls `report` every ten seconds for each running operation, with the elapsed time in
 * milliseconds and the latest line of its output.
 */
export function reportStillRunning(
  report: (start: ApplyStartEvent, elapsed: number, output: string | undefined) => void,
): StillRunningReporter {
  const timers = new Map<string, NodeJS.Timeout>();
  const outputs = new Map<string, string>();
  const end = (address: string): void => {
    clearInterval(timers.get(address));
    timers.delete(address);
    outputs.delete(address);
  };
  return {
    events(event) {
      if (event.kind === "apply_start") {
        const { address } = event.subject;
        let elapsed = 0;
        end(address);
        const timer = setInterval(() => {
          elapsed += reportIntervalMs;
          report(event, elapsed, outputs.get(address));
        }, reportIntervalMs);
        timers.set(address, timer.unref());
      } else if (event.kind === "apply_output") {
        outputs.set(event.subject.address, event.line);
      } else if (event.kind === "apply_complete" || event.kind === "apply_errored") {
        end(event.subject.address);
      }
    },
    close() {
      for (const address of timers.keys()) end(address);
    },
  };
}
