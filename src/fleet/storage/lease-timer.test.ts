import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { LeaseTimer } from "./lease-timer.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
});

function start(result: () => Promise<boolean>) {
  const timer = new LeaseTimer("dmz-1", 15_000);
  const [renew, onLost] = [vi.fn(result), vi.fn()];
  timer.lost.addEventListener("abort", onLost);
  // The fake clock starts at 0.
  timer.start(0, renew);
  return { timer, renew, onLost };
}

/** Sets the clock without running timers, as a pause of the process does. */
const pauseUntil = (milliseconds: number) => vi.spyOn(performance, "now").mockReturnValue(milliseconds);

test("renews a lease five times per duration until it is stopped", async () => {
  const { timer, renew } = start(async () => true);
  await vi.advanceTimersByTimeAsync(60_000);
  await timer.stop();
  await vi.advanceTimersByTimeAsync(60_000);
  expect([renew.mock.calls.length, timer.lost.aborted]).toEqual([20, false]);
});

test("reports a takeover at the next renewal", async () => {
  const { timer, renew } = start(async () => false);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(renew).toHaveBeenCalledOnce();
  expect(timer.lost.reason.message).toContain('"dmz-1" was taken over');
});

test("retries failed renewals, and reports their error when the lease expires", async () => {
  const { timer, renew, onLost } = start(() => Promise.reject(new Error("The connection was refused.")));
  await vi.advanceTimersByTimeAsync(13_500);
  renew.mockResolvedValueOnce(true);
  await vi.advanceTimersByTimeAsync(15_499);
  expect(onLost).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(1);
  expect(onLost).toHaveBeenCalledOnce();
  expect(timer.lost.reason.message).toContain("within 15 s. The connection was refused.");
});

test("counts the duration from the request of a renewal, not from its response", async () => {
  const { renew, onLost } = start(() => new Promise(() => undefined));
  renew.mockImplementationOnce(() => new Promise((resolve) => setTimeout(resolve, 10_000, true)));
  await vi.advanceTimersByTimeAsync(17_999);
  expect(onLost).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(1);
  expect(onLost).toHaveBeenCalledOnce();
});

test("keeps a lease that outlives its expiry until a renewal finds a takeover", async () => {
  const timer = new LeaseTimer("root", 15_000, true);
  timer.start(0, async () => true);
  pauseUntil(60_000);
  await timer.renewNow(async () => true);
  expect(timer.lost.aborted).toBe(false);
  await timer.renewNow(async () => false);
  expect(timer.lost.aborted).toBe(true);
});

test("notices the expiry after a pause, before any timer has run", () => {
  const { timer, onLost } = start(async () => true);
  pauseUntil(14_999);
  expect(timer.lost.aborted).toBe(false);
  pauseUntil(15_000);
  expect(() => timer.lost.throwIfAborted()).toThrow("paused");
  expect(timer.lost.aborted).toBe(true);
  expect(onLost).toHaveBeenCalledOnce();
});
