/**
 * @module Sets the V8 flags that control compiled code and heap growth, and restores their defaults.
 */
import { setFlagsFromString } from "node:v8";

/** The V8 of Node.js 20. Another version may not know the flag, and would print that. */
const hasInterruptBudget = process.versions.v8.startsWith("11.3.");

/** By default, optimizing takes a quarter of the processor time of a plan for eight hosts, which ends before it gains by that. */
export function optimizeLater(): void {
  if (hasInterruptBudget) setFlagsFromString("--interrupt-budget=1000000");
}

/** V8 discards the bytecode of what has not run for some collections: the cache of a long run would lack all of the start. */
export const keepBytecode = (): void => setFlagsFromString("--no-flush-bytecode");

/**
 * V8 lets garbage grow to several times the memory in use before it collects: measured with 20,000 instances, 130 MB
 * in use and 540 MB taken. With this it collects after a growth by so many percent; each time takes some 30 ms, mostly
 * on another thread. It is as large as the budget of 10 KB for each instance allows (`npm run bench`).
 */
const growth = 50;

/** Call once, when the process starts. */
export const keepHeapSmall = (): void => setFlagsFromString(`--heap-growing-percent=${growth}`);

/** {@link growth} of a process that mostly waits for another program. */
const growthWhileWaiting = 30;

/**
 * For a process that mostly waits for another program: it collects twice as often, and the heap for new objects stays as
 * small as it is, while it could grow to 48 MB. Measured with a plan of 2,000 instances, in the same time: 139 MB instead
 * of 147 by the former, and before that 126 MB instead of 154 by the latter.
 */
export function keepHeapSmallWhileWaiting(): void {
  setFlagsFromString(`--heap-growing-percent=${growthWhileWaiting}`);
  setFlagsFromString("--semi-space-growth-factor=1");
}

/**
 * A code cache is accepted only by a process with the flags that it was made with. All are named here, since it is another
 * bundle that has changed them.
 */
export function restoreFlags(): void {
  setFlagsFromString("--heap-growing-percent=0");
  setFlagsFromString("--semi-space-growth-factor=2");
  setFlagsFromString("--flush-bytecode");
  if (hasInterruptBudget) setFlagsFromString("--interrupt-budget=67584");
}
