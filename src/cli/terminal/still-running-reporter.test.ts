import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { EventSubject } from "../../engine/event.ts";
import { reportStillRunning } from "./still-running-reporter.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const subject = (host: string): EventSubject => ({
  address: `conn3x_file.web__config["${host}"]`,
  host,
  circuit: "web",
  member: "config",
});

test("reports a running operation every ten seconds until it ends", () => {
  const reports: string[] = [];
  const still = reportStillRunning((event, elapsed) => void reports.push(`${event.subject.host} ${elapsed}`));
  const start = (host: string) =>
    still.events({ kind: "apply_start", subject: subject(host), action: "create", at: 0 });
  start("a");
  vi.advanceTimersByTime(5000);
  start("b");
  vi.advanceTimersByTime(10_000);
  expect(reports).toEqual(["a 10000", "b 10000"]);
  still.events({ kind: "apply_errored", subject: subject("a"), action: "create", at: 0, elapsed: 0 });
  vi.advanceTimersByTime(10_000);
  expect(reports).toEqual(["a 10000", "b 10000", "b 20000"]);
  still.close();
  vi.advanceTimersByTime(30_000);
  expect(reports).toHaveLength(3);
});

test("restarts the timer for the second operation of a replacement", () => {
  const reports: number[] = [];
  const still = reportStillRunning((_, elapsed) => void reports.push(elapsed));
  for (const action of ["delete", "create"] as const) {
    still.events({ kind: "apply_start", subject: subject("a"), action, at: 0 });
    vi.advanceTimersByTime(9000);
  }
  vi.advanceTimersByTime(2000);
  expect(reports).toEqual([10_000]);
  still.close();
});
