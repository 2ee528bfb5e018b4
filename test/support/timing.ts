/**
 * @module Observations about time that do not depend on the machine's load. Tests use these instead of a wall-clock limit, which
 * fails on a busy machine. Wall-clock budgets belong in `test/bench`.
 */
import { setImmediate } from "node:timers/promises";

/**
 * Runs synchronous work and measures its processor time, to detect an algorithm that is quadratic or worse.
 *
 * @returns the user and system time of this process during the call, in seconds
 */
export function measureCpuSeconds(work: () => void): number {
  const before = process.cpuUsage();
  work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1e6;
}

/** Waits for the first promise that is fulfilled or rejected, and returns its key. */
export function findFirstSettled(promises: Readonly<Record<string, Promise<unknown>>>): Promise<string> {
  return Promise.race(
    Object.entries(promises).map(async ([key, promise]) => {
      await Promise.allSettled([promise]);
      return key;
    }),
  );
}

/** Checks whether a promise settles in the current turn of the event loop, and therefore without a timer or a round trip. */
export async function settlesImmediately(promise: Promise<unknown>): Promise<boolean> {
  return (await findFirstSettled({ promise, nextTurn: setImmediate() })) === "promise";
}
