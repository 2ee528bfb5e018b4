/**
 * @module Limits the memory that a process takes in addition to what it needs.
 */
import { setFlagsFromString } from "node:v8";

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
