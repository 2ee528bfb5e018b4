/**
 * @module Prints at intervals which instances are still running, for output without status lines, such as a CI log.
 */
import type { Event, EventSink } from "../../engine/index.ts";

export type StartEvent = Extract<Event, { kind: "apply_start" }>;

export interface StillRunningReporter {
  readonly events: EventSink;
  close(): void;
}

/** How often. Milliseconds; OpenTofu's. */
const reportIntervalMs = 10_000;

/** @param report called each time with how long it has run by then, in milliseconds */
export function reportStillRunning(
  report: (start: StartEvent, elapsed: number) => void,
): StillRunningReporter {
  const timers = new Map<string, NodeJS.Timeout>();
  const end = (address: string): void => {
    clearInterval(timers.get(address));
    timers.delete(address);
  };
  return {
    events(event) {
      if (event.kind === "apply_start") {
        const { address } = event.subject;
        let elapsed = 0;
        end(address);
        const timer = setInterval(() => {
          elapsed += reportIntervalMs;
          report(event, elapsed);
        }, reportIntervalMs);
        timers.set(address, timer.unref());
      } else if (event.kind === "apply_complete" || event.kind === "apply_errored") {
        end(event.subject.address);
      }
    },
    close() {
      for (const address of timers.keys()) end(address);
    },
  };
}
