import { expect, test } from "vitest";
import { createUnservedZoneDetector, type PendingWork } from "./unserved-zones.ts";

/** An ID that ends in `!` belongs to a started activity. */
const pending = (...ids: string[]): PendingWork => ({
  activities: ids.map((id) => ({ id: id.replace("!", ""), isStarted: id.endsWith("!"), attempt: 1 })),
  isWorkflowWaiting: false,
  historyLength: 1,
});

test("reports only the zone in which no activity has started for ten seconds", () => {
  const detect = createUnservedZoneDetector(["dmz", "office"]);
  const work = pending("dmz/1", "office/2!", "office/3");
  expect([0, 9999, 10_000].map((now) => detect(work, now))).toEqual([[], [], ["dmz"]]);
});

test("does not report a zone that has completed an activity between two observations", () => {
  const detect = createUnservedZoneDetector(["dmz"]);
  detect(pending("dmz/1", "dmz/2"), 0);
  expect(detect(pending("dmz/2"), 10_000)).toEqual([]);
});

test("reports every zone if no worker executes the workflow", () => {
  const detect = createUnservedZoneDetector(["office", "dmz"]);
  const work = { ...pending(), isWorkflowWaiting: true };
  detect(work, 0);
  expect(detect(work, 10_000)).toEqual(["dmz", "office"]);
});
