import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { ActivityName, ActivityOutcome } from "./process-messages.ts";
import { ProcessPool } from "./process-pool.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function createPool(concurrency: number) {
  const events: string[] = [];
  const unfinished: ((outcome: ActivityOutcome) => void)[] = [];
  const pool = new ProcessPool(concurrency, async ({ id }) => {
    events.push(`start ${id}`);
    return {
      call: ({ name }) => new Promise((resolve) => events.push(`${name} ${id}`) && unfinished.push(resolve)),
      cancel: () => void events.push(`cancel ${id}`),
      close: async () => void events.push(`close ${id}`),
    };
  });
  return {
    execute: (id: string, name: ActivityName = "planShard", { signal } = new AbortController()) =>
      pool.execute({ name, task: { run: { id, workspace: "default", version: "1", bundle: "" } } }, signal),
    /** Ends the oldest call. */
    finish: (outcome: ActivityOutcome = { result: null }) => unfinished.shift()!(outcome),
    /** Returns the events since the previous call. */
    async advance(milliseconds = 0) {
      await vi.advanceTimersByTimeAsync(milliseconds);
      return events.splice(0);
    },
  };
}

test("reuses the process of a run, and ends it soon after a release", async () => {
  const { execute, finish, advance } = createPool(1);
  void execute("a");
  expect(await advance()).toEqual(["start a", "planShard a"]);
  finish();
  expect(await advance(59_000)).toEqual([]);
  void execute("a", "releaseShard");
  expect(await advance(5000)).toEqual(["releaseShard a"]);
  finish();
  expect(await advance(1000)).toEqual(["close a"]);
});

test("queues activities beyond the limit, and ends an idle process before it starts another", async () => {
  const { execute, finish, advance } = createPool(1);
  void execute("a");
  void execute("b");
  expect(await advance()).toEqual(["start a", "planShard a"]);
  finish();
  expect(await advance()).toEqual(["close a", "start b", "planShard b"]);
});

test("gives a retry a new process", async () => {
  const { execute, finish, advance } = createPool(1);
  void execute("a").then(() => execute("a"));
  await advance();
  finish({ isPermanent: false, problem: errorDiagnostic("test-problem", "Problem", "") });
  expect(await advance()).toEqual(["close a", "start a", "planShard a"]);
});

test("passes a cancellation to a running activity, and drops a queued one without losing its slot", async () => {
  const { execute, finish, advance } = createPool(1);
  const cancellation = new AbortController();
  void execute("a", "planShard", cancellation);
  const queued = execute("a", "applyStage", cancellation);
  void execute("b");
  await advance();
  cancellation.abort("cancelled");
  await expect(queued).rejects.toBe("cancelled");
  finish();
  expect(await advance()).toEqual(["cancel a", "close a", "start b", "planShard b"]);
});

test("releases a reservation while all slots are taken", async () => {
  const { execute, advance } = createPool(1);
  void execute("a");
  void execute("b", "releaseReservation");
  expect(await advance()).toContain("releaseReservation b");
});
