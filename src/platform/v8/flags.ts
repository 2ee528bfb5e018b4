/** @module Sets the V8 flags that control compiled code and heap growth. */
import { setFlagsFromString } from "node:v8";

/**
 * V8's own values of the flags that Conn3x changes, as `node --print-flag-values` lists them. The defaults in
 * `node --v8-options` lack the values that other flags imply.
 */
export const defaultFlags = {
  "flush-bytecode": true,
  "heap-growing-percent": 0,
  "invocation-count-for-maglev": 400,
  "invocation-count-for-turbofan": 16_000,
  "parallel-scavenge": true,
  "semi-space-growth-factor": 2,
};

type Flags = Readonly<typeof defaultFlags>;

let current: Flags = defaultFlags;

function switchTo(flags: Flags): void {
  for (const name of Object.keys(flags) as (keyof Flags)[]) {
    const value = flags[name];
    if (value === current[name]) continue;
    setFlagsFromString(typeof value === "number" ? `--${name}=${value}` : `--${value ? "" : "no-"}${name}`);
  }
  current = flags;
}

/** Changes some flags, and returns the new values of all flags. */
export function setFlags(changes: Partial<Flags>): Flags {
  switchTo({ ...current, ...changes });
  return current;
}

/** Calls a synchronous function with other flags. V8 accepts cached bytecode only with the flags that it was saved with. */
export function withFlags<Result>(flags: Flags, run: () => Result): Result {
  if (flags === current) return run();
  const previous = current;
  switchTo(flags);
  try {
    return run();
  } finally {
    switchTo(previous);
  }
}

/**
 * Delays V8's optimizing compiler. It would otherwise use a quarter of the CPU time of an eight-host plan, and such a
 * short run does not benefit from it.
 */
export function delayOptimization(): void {
  setFlags({ "invocation-count-for-maglev": 6000, "invocation-count-for-turbofan": 45_000 });
}

/** The number of resource instances from which optimised code saves more CPU time than compiling it costs. */
const minInstancesToOptimize = 2000;

/**
 * Ends the delay of {@link delayOptimization} if a run has many resource instances. With 40,000 instances, a plan then
 * needs a sixth less CPU time.
 */
export function adaptOptimization(instanceCount: number): void {
  const isDelayed = current["invocation-count-for-maglev"] !== defaultFlags["invocation-count-for-maglev"];
  if (instanceCount < minInstancesToOptimize || !isDelayed) return;
  setFlags({ "invocation-count-for-maglev": 800, "invocation-count-for-turbofan": 6000 });
}

/**
 * The percentage by which the heap may grow before V8 collects garbage.
 * By default, the heap grows to several times the size of the live data (540 MB for 130 MB, measured with 20,000
 * resource instances). A collection takes about 30 ms, mostly on another thread.
 * `npm run bench -- scale` measures the effect of this value.
 */
const heapGrowthPercent = 50;

/**
 * The factor by which the young generation grows. Most objects of the start survive, so V8's factor of 2 only copies them
 * more often, and causes a full collection before the first login.
 */
const youngGrowthFactor = 16;

/**
 * Limits heap growth by making V8 collect garbage more often, and collects the young generation on one thread. Further
 * threads mostly wait for each other: they added 7% to the CPU time of a plan with 40,000 instances, and did not shorten
 * it on two cores. Call this function once, when the process starts.
 */
export function tuneGarbageCollector(): void {
  setFlags({
    "heap-growing-percent": heapGrowthPercent,
    "parallel-scavenge": false,
    "semi-space-growth-factor": youngGrowthFactor,
  });
}

/** The equivalent of {@link heapGrowthPercent} for a process that mostly waits for another program. */
const idleHeapGrowthPercent = 30;

/**
 * Limits heap growth further, for a process that mostly waits for another program.
 *
 * V8 collects garbage about twice as often, and the young generation keeps its current size instead of growing to 48
 * MB. In separate measurements with a plan of 2,000 instances, the first setting reduced memory use from 147 to 139 MB
 * and the second from 154 to 126 MB, without slowing the plan.
 *
 * @param growthPercent see {@link heapGrowthPercent}
 */
export function keepHeapSmallWhileWaiting(growthPercent = idleHeapGrowthPercent): void {
  setFlags({ "heap-growing-percent": growthPercent, "semi-space-growth-factor": 1 });
}
