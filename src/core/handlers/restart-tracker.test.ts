import { describe, expect, test } from "vitest";
import type { ServiceRestart } from "../../resources/framework/service-restart.ts";
import { createWriteGate } from "../change/write-gate.ts";
import { createRestartTracker } from "./restart-tracker.ts";

const restart = { serviceKey: "service web", isRestart: true };
const reload = { serviceKey: "service web", isRestart: false };
const done = async () => {};

/** Returns a tracker whose `track` runs a restart, or else a step's change. */
function createTracker(now?: () => number) {
  const { count, changeCount } = createWriteGate();
  const tracker = createRestartTracker(changeCount, now);
  async function track(host: string, renewal: ServiceRestart | undefined, work: () => Promise<void>) {
    const before = changeCount(host);
    await count(host, renewal ? 0 : 1, work);
    if (renewal) tracker.recordRestart(host, renewal, before);
  }
  return { ...tracker, changeCount, track };
}

test("treats a reload as redundant after a restart of the same service on the same host", async () => {
  const renewals = createTracker();
  expect(renewals.isRedundant("a", reload)).toBe(false);
  await renewals.track("a", restart, done);
  expect(renewals.isRedundant("a", reload)).toBe(true);
  expect(renewals.isRedundant("b", reload)).toBe(false);
  expect(renewals.isRedundant("a", { ...reload, serviceKey: "service other" })).toBe(false);
  expect(renewals.isRedundant("a", restart)).toBe(false);
  expect(renewals.isRedundant("a", undefined)).toBe(false);
});

test("keeps a reload redundant when other services are restarted or reloaded", async () => {
  const renewals = createTracker();
  await renewals.track("a", restart, done);
  await renewals.track("a", { serviceKey: "service other", isRestart: true }, done);
  await renewals.track("a", { serviceKey: "service third", isRestart: false }, done);
  expect(renewals.isRedundant("a", reload)).toBe(true);
});

test("does not treat a reload as redundant after a reload or a failed restart", async () => {
  const renewals = createTracker();
  await renewals.track("a", reload, done);
  await expect(renewals.track("a", restart, () => Promise.reject(new Error("no")))).rejects.toThrow("no");
  expect(renewals.isRedundant("a", reload)).toBe(false);
});

/** The cases cover each order in which another change can overlap or follow the restart. */
test.each([
  ["follows the restart", "restart-begins restart-ends change-begins change-ends"],
  ["happens during the restart", "restart-begins change-begins change-ends restart-ends"],
  ["starts during the restart and ends after it", "restart-begins change-begins restart-ends change-ends"],
  ["starts before the restart and ends after it", "change-begins restart-begins restart-ends change-ends"],
  ["starts before the restart and ends during it", "change-begins restart-begins change-ends restart-ends"],
])("does not treat a reload as redundant if another change %s", async (_, order) => {
  const renewals = createTracker();
  const ends = new Map<string, () => void>();
  const running: Promise<void>[] = [];
  for (const moment of order.split(" ")) {
    const [task, when] = moment.split("-") as [string, string];
    if (when === "begins") {
      const work = () => new Promise<void>((resolve) => ends.set(task, resolve));
      running.push(renewals.track("a", task === "restart" ? restart : undefined, work));
    } else {
      ends.get(task)!();
      await new Promise((resolve) => setImmediate(resolve));
    }
  }
  await Promise.all(running);
  expect(renewals.isRedundant("a", reload)).toBe(false);
});

test("treats a reload as redundant if all other changes ended before the restart", async () => {
  const renewals = createTracker();
  await renewals.track("a", undefined, done);
  await expect(renewals.track("a", undefined, () => Promise.reject(new Error("no")))).rejects.toThrow("no");
  await renewals.track("a", restart, done);
  expect(renewals.isRedundant("a", reload)).toBe(true);
});

describe("a service that a step has started", () => {
  const web = { serviceKey: "service web", isComplete: true };
  /** Simulates a step that finds the service stopped and starts it. */
  async function start(renewals: ReturnType<typeof createTracker>, meanwhile: () => Promise<void> = done) {
    const before = renewals.changeCount("a");
    await renewals.track("a", undefined, meanwhile);
    renewals.recordStart("a", web, before);
  }

  test("counts as recently started until another change is made to its host", async () => {
    const renewals = createTracker();
    await renewals.track("a", undefined, done);
    expect(renewals.recentStart("a", restart)).toBeUndefined();
    await start(renewals);
    expect(renewals.recentStart("a", restart)).toBe(web);
    expect(renewals.recentStart("a", reload)).toBe(web);
    expect(renewals.recentStart("b", restart)).toBeUndefined();
    expect(renewals.recentStart("a", { ...restart, serviceKey: "service other" })).toBeUndefined();
    expect(renewals.recentStart("a", undefined)).toBeUndefined();
    await renewals.track("a", { serviceKey: "service other", isRestart: true }, done);
    expect(renewals.recentStart("a", restart)).toBe(web);
    await renewals.track("b", undefined, done);
    expect(renewals.recentStart("a", restart)).toBe(web);
    await renewals.track("a", undefined, done);
    expect(renewals.recentStart("a", restart)).toBeUndefined();
  });

  test("does not count as recently started if another change happened after it was found stopped", async () => {
    const during = createTracker();
    await start(during, () => during.track("a", undefined, done));
    expect(during.recentStart("a", restart)).toBeUndefined();
    const between = createTracker();
    const before = between.changeCount("a");
    await between.track("a", undefined, done);
    await between.track("a", undefined, done);
    between.recordStart("a", web, before);
    expect(between.recentStart("a", restart)).toBeUndefined();
  });

  test("needs no check by a handler within a second, unless it has a socket or the host has changed", async () => {
    let now = 0;
    const renewals = createTracker(() => now);
    await start(renewals);
    now = 999;
    expect(renewals.isRedundant("a", restart)).toBe(true);
    now = 1000;
    expect(renewals.isRedundant("a", restart)).toBe(false);
    await start(renewals);
    await renewals.track("a", undefined, done);
    expect(renewals.isRedundant("a", restart)).toBe(false);
    renewals.recordStart("a", { ...web, isComplete: false }, renewals.changeCount("a") - 2);
    expect(renewals.isRedundant("a", restart)).toBe(false);
  });

  test("does not count as recently started if the step ran no operation", async () => {
    const renewals = createTracker();
    renewals.recordStart("a", web, renewals.changeCount("a"));
    expect(renewals.recentStart("a", restart)).toBeUndefined();
  });
});
