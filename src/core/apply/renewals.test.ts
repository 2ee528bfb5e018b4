import { describe, expect, test } from "vitest";
import { createRenewals, type Renewals } from "./renewals.ts";

const restart = { what: "service web", isRestart: true };
const reload = { what: "service web", isRestart: false };
const done = async () => {};

test("treats a reload as redundant after a restart of the same service on the same host", async () => {
  const renewals = createRenewals();
  expect(renewals.isSuperfluous("a", reload)).toBe(false);
  await renewals.during("a", restart, done);
  expect(renewals.isSuperfluous("a", reload)).toBe(true);
  expect(renewals.isSuperfluous("b", reload)).toBe(false);
  expect(renewals.isSuperfluous("a", { ...reload, what: "service other" })).toBe(false);
  expect(renewals.isSuperfluous("a", restart)).toBe(false);
  expect(renewals.isSuperfluous("a", undefined)).toBe(false);
});

test("keeps a reload redundant when other services are restarted or reloaded", async () => {
  const renewals = createRenewals();
  await renewals.during("a", restart, done);
  await renewals.during("a", { what: "service other", isRestart: true }, done);
  await renewals.during("a", { what: "service third", isRestart: false }, done);
  expect(renewals.isSuperfluous("a", reload)).toBe(true);
});

test("does not treat a reload as redundant after a reload or a failed restart", async () => {
  const renewals = createRenewals();
  await renewals.during("a", reload, done);
  await expect(renewals.during("a", restart, () => Promise.reject(new Error("no")))).rejects.toThrow("no");
  expect(renewals.isSuperfluous("a", reload)).toBe(false);
});

/** The cases cover each order in which another change can overlap or follow the restart. */
test.each([
  ["follows the restart", "restart-begins restart-ends change-begins change-ends"],
  ["happens during the restart", "restart-begins change-begins change-ends restart-ends"],
  ["starts during the restart and ends after it", "restart-begins change-begins restart-ends change-ends"],
  ["starts before the restart and ends after it", "change-begins restart-begins restart-ends change-ends"],
  ["starts before the restart and ends during it", "change-begins restart-begins change-ends restart-ends"],
])("does not treat a reload as redundant if another change %s", async (_, order) => {
  const renewals = createRenewals();
  const ends = new Map<string, () => void>();
  const running: Promise<void>[] = [];
  for (const moment of order.split(" ")) {
    const [what, when] = moment.split("-") as [string, string];
    if (when === "begins") {
      const work = () => new Promise<void>((resolve) => ends.set(what, resolve));
      running.push(renewals.during("a", what === "restart" ? restart : undefined, work));
    } else {
      ends.get(what)!();
      await new Promise((resolve) => setImmediate(resolve));
    }
  }
  await Promise.all(running);
  expect(renewals.isSuperfluous("a", reload)).toBe(false);
});

test("treats a reload as redundant if all other changes ended before the restart", async () => {
  const renewals = createRenewals();
  await renewals.during("a", undefined, done);
  await expect(renewals.during("a", undefined, () => Promise.reject(new Error("no")))).rejects.toThrow("no");
  await renewals.during("a", restart, done);
  expect(renewals.isSuperfluous("a", reload)).toBe(true);
});

describe("a service that a step has started", () => {
  const web = { what: "service web", isComplete: true };
  /** Simulates a step that finds the service stopped and starts it. */
  async function start(renewals: Renewals, meanwhile: () => Promise<void> = done) {
    const before = renewals.changes("a");
    await renewals.during("a", undefined, meanwhile);
    renewals.started("a", web, before);
  }

  test("counts as recently started until another change is made to its host", async () => {
    const renewals = createRenewals();
    await renewals.during("a", undefined, done);
    expect(renewals.fresh("a", restart)).toBeUndefined();
    await start(renewals);
    expect(renewals.fresh("a", restart)).toBe(web);
    expect(renewals.fresh("a", reload)).toBe(web);
    expect(renewals.fresh("b", restart)).toBeUndefined();
    expect(renewals.fresh("a", { ...restart, what: "service other" })).toBeUndefined();
    expect(renewals.fresh("a", undefined)).toBeUndefined();
    await renewals.during("a", { what: "service other", isRestart: true }, done);
    expect(renewals.fresh("a", restart)).toBe(web);
    await renewals.during("b", undefined, done);
    expect(renewals.fresh("a", restart)).toBe(web);
    await renewals.during("a", undefined, done);
    expect(renewals.fresh("a", restart)).toBeUndefined();
  });

  test("does not count as recently started if another change happened after it was found stopped", async () => {
    const during = createRenewals();
    await start(during, () => during.during("a", undefined, done));
    expect(during.fresh("a", restart)).toBeUndefined();
    const between = createRenewals();
    const before = between.changes("a");
    await between.during("a", undefined, done);
    await between.during("a", undefined, done);
    between.started("a", web, before);
    expect(between.fresh("a", restart)).toBeUndefined();
  });

  test("does not count as recently started if the step ran no operation", async () => {
    const renewals = createRenewals();
    renewals.started("a", web, renewals.changes("a"));
    expect(renewals.fresh("a", restart)).toBeUndefined();
  });
});
