import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { getStringAt } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { objectValue, stringValue, type Value } from "../../values/value.ts";
import { OtherPlans } from "./other-plans.ts";
import { RemovalEvidence } from "./removal-evidence.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const on = (address: string): Value => objectValue({ ssh: objectValue({ address: stringValue(address) }) });
const keyOn = (address: string) => ({ type: "conn3x_authorized_key", prior: on(address) });
const isLate = (object: Value) => getStringAt(object, at("ssh", "address")) !== "bastion";

function setUp(isOnLateHost?: typeof isLate) {
  const evidence = new RemovalEvidence();
  const stopping = new AbortController();
  const plans = new OtherPlans(evidence, { stopping: stopping.signal, isOnLateHost });
  const plan = (address: string) => {
    evidence.recordPlanned(on(address), on(address));
    plans.notify(on(address));
  };
  return { plans, plan, stopping };
}

/** Returns the result of a promise after some seconds. */
async function after<T>(seconds: number, promise: Promise<T>): Promise<T | "waiting"> {
  await vi.advanceTimersByTimeAsync(seconds * 1000);
  return Promise.race([promise, Promise.resolve("waiting" as const)]);
}

test("holds one destroy until the hosts of all destroys have a configured instance", async () => {
  const { plans, plan } = setUp();
  const first = plans.confirmHost(keyOn("a"));
  expect(await plans.confirmHost(keyOn("b"))).toBeUndefined();
  plan("a");
  expect(await after(50, first)).toBe("waiting");
  plan("b");
  expect(await after(0, first)).toBeUndefined();
  expect(await after(0, plans.confirmHost(keyOn("c")))).toBe("waiting");
});

test("returns the object of another destroy whose host has no configured instance after a long silence", async () => {
  const { plans, plan } = setUp();
  const first = plans.confirmHost(keyOn("a"));
  const removed = keyOn("b");
  await plans.confirmHost(removed);
  await after(50, first);
  await plans.track(Promise.resolve());
  plan("a");
  expect(await after(50, first)).toBe("waiting");
  expect(await after(10, first)).toBe(removed);
});

test("confirms no host after an interrupt", async () => {
  const { plans, stopping } = setUp();
  const key = keyOn("a");
  const confirming = plans.confirmHost(key);
  stopping.abort();
  expect(await after(0, confirming)).toBe(key);
});

test("waits only for a short pause if no late host is announced", async () => {
  expect(await after(2, setUp().plans.wait(on("a")))).toBeUndefined();
});

test("lets a destroy on a late host wait for any late host, and then for a pause", async () => {
  const { plans, plan } = setUp(isLate);
  const onBastion = plans.wait(on("bastion"));
  const onRemovedHost = plans.wait(on("removed"));
  expect(await after(2, onBastion)).toBeUndefined();
  plan("bastion");
  expect(await after(20, onRemovedHost)).toBe("waiting");
  plan("a");
  expect(await after(1, onRemovedHost)).toBe("waiting");
  expect(await after(1, onRemovedHost)).toBeUndefined();
});

test("leaves the engine half of its operations for the machines, and stops waiting if they never come", async () => {
  const { plans } = setUp(isLate);
  const waits = Array.from({ length: 6 }, () => plans.wait(on("a")));
  expect(await after(2, waits[5]!)).toBeUndefined();
  expect(await after(0, waits[4]!)).toBe("waiting");
  expect(await after(30, waits[4]!)).toBeUndefined();
});
