import { describe, expect, test } from "vitest";
import type { ServiceRestart } from "../../resources/framework/service-restart.ts";
import type { Route } from "../../values/host-identifiers.ts";
import { createWriteGate } from "../change/write-gate.ts";
import { createRestartTracker } from "./restart-tracker.ts";

const restart = { serviceKey: "service web", isRestart: true };
const reload = { serviceKey: "service web", isRestart: false };
const hostA = "a:22" as Route;
const hostB = "b:22" as Route;
const done = async () => {};

/** Returns a tracker whose `track` runs a restart, or else a step's change. */
function createTracker(now?: () => number) {
  const { count, changeCount } = createWriteGate();
  const tracker = createRestartTracker(changeCount, now);
  async function track(host: Route, renewal: ServiceRestart | undefined, work: () => Promise<void>) {
    const before = changeCount(host);
    await count(host, renewal ? 0 : 1, work);
    if (renewal) tracker.recordRestart(host, renewal, before);
  }
  return { ...tracker, changeCount, track };
}

test("treats a reload as redundant after a restart of the same service on the same host", async () => {
  const renewals = createTracker();
  expect(renewals.isRedundant(hostA, reload)).toBe(false);
  await renewals.track(hostA, restart, done);
  expect(renewals.isRedundant(hostA, reload)).toBe(true);
  expect(renewals.isRedundant(hostB, reload)).toBe(false);
  expect(renewals.isRedundant(hostA, { ...reload, serviceKey: "service other" })).toBe(false);
  expect(renewals.isRedundant(hostA, restart)).toBe(false);
  expect(renewals.isRedundant(hostA, undefined)).toBe(false);
});

test("keeps a reload redundant when other services are restarted or reloaded", async () => {
  const renewals = createTracker();
  await renewals.track(hostA, restart, done);
  await renewals.track(hostA, { serviceKey: "service other", isRestart: true }, done);
  await renewals.track(hostA, { serviceKey: "service third", isRestart: false }, done);
  expect(renewals.isRedundant(hostA, reload)).toBe(true);
});

test("does not treat a reload as redundant after a reload or a failed restart", async () => {
  const renewals = createTracker();
  await renewals.track(hostA, reload, done);
  await expect(renewals.track(hostA, restart, () => Promise.reject(new Error("no")))).rejects.toThrow("no");
  expect(renewals.isRedundant(hostA, reload)).toBe(false);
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
      running.push(renewals.track(hostA, task === "restart" ? restart : undefined, work));
    } else {
      ends.get(task)!();
      await new Promise((resolve) => setImmediate(resolve));
    }
  }
  await Promise.all(running);
  expect(renewals.isRedundant(hostA, reload)).toBe(false);
});

test("treats a reload as redundant if all other changes ended before the restart", async () => {
  const renewals = createTracker();
  await renewals.track(hostA, undefined, done);
  await expect(renewals.track(hostA, undefined, () => Promise.reject(new Error("no")))).rejects.toThrow("no");
  await renewals.track(hostA, restart, done);
  expect(renewals.isRedundant(hostA, reload)).toBe(true);
});

describe("a service that a step has started", () => {
  const web = { serviceKey: "service web", isComplete: true };
  /** Simulates a step that finds the service stopped and starts it. */
  async function start(renewals: ReturnType<typeof createTracker>, meanwhile: () => Promise<void> = done) {
    const before = renewals.changeCount(hostA);
    await renewals.track(hostA, undefined, meanwhile);
    renewals.recordStart(hostA, web, before);
  }

  test("counts as recently started until another change is made to its host", async () => {
    const renewals = createTracker();
    await renewals.track(hostA, undefined, done);
    expect(renewals.recentStart(hostA, restart)).toBeUndefined();
    await start(renewals);
    expect(renewals.recentStart(hostA, restart)).toBe(web);
    expect(renewals.recentStart(hostA, reload)).toBe(web);
    expect(renewals.recentStart(hostB, restart)).toBeUndefined();
    expect(renewals.recentStart(hostA, { ...restart, serviceKey: "service other" })).toBeUndefined();
    expect(renewals.recentStart(hostA, undefined)).toBeUndefined();
    await renewals.track(hostA, { serviceKey: "service other", isRestart: true }, done);
    expect(renewals.recentStart(hostA, restart)).toBe(web);
    await renewals.track(hostB, undefined, done);
    expect(renewals.recentStart(hostA, restart)).toBe(web);
    await renewals.track(hostA, undefined, done);
    expect(renewals.recentStart(hostA, restart)).toBeUndefined();
  });

  test("does not count as recently started if another change happened after it was found stopped", async () => {
    const during = createTracker();
    await start(during, () => during.track(hostA, undefined, done));
    expect(during.recentStart(hostA, restart)).toBeUndefined();
    const between = createTracker();
    const before = between.changeCount(hostA);
    await between.track(hostA, undefined, done);
    await between.track(hostA, undefined, done);
    between.recordStart(hostA, web, before);
    expect(between.recentStart(hostA, restart)).toBeUndefined();
  });

  test("needs no check by a handler within a second, unless it has a socket or the host has changed", async () => {
    let now = 0;
    const renewals = createTracker(() => now);
    await start(renewals);
    now = 999;
    expect(renewals.isRedundant(hostA, restart)).toBe(true);
    now = 1000;
    expect(renewals.isRedundant(hostA, restart)).toBe(false);
    await start(renewals);
    await renewals.track(hostA, undefined, done);
    expect(renewals.isRedundant(hostA, restart)).toBe(false);
    renewals.recordStart(hostA, { ...web, isComplete: false }, renewals.changeCount(hostA) - 2);
    expect(renewals.isRedundant(hostA, restart)).toBe(false);
  });

  test("does not count as recently started if the step ran no operation", async () => {
    const renewals = createTracker();
    renewals.recordStart(hostA, web, renewals.changeCount(hostA));
    expect(renewals.recentStart(hostA, restart)).toBeUndefined();
  });
});
