/**
 * @module What V8 does with compiled code, and the defaults of all flags that this folder changes.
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
 * A code cache is accepted only by a process with the flags that it was made with. All are named here, since it is another
 * bundle that has changed them.
 */
export function restoreFlags(): void {
  setFlagsFromString("--heap-growing-percent=0");
  setFlagsFromString("--semi-space-growth-factor=2");
  setFlagsFromString("--flush-bytecode");
  if (hasInterruptBudget) setFlagsFromString("--interrupt-budget=67584");
}
