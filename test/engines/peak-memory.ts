/**
 * @module Reads the peak memory of this process. It avoids `getrusage`, which includes the parent's memory before the
 * fork.
 */
import { readFileSync } from "node:fs";

/** Returns the peak resident set size in MiB. See VmHWM in proc(5). */
export function peakMemory(): number {
  const kilobytes = /^VmHWM:\s+(\d+) kB$/m.exec(readFileSync("/proc/self/status", "utf8"))?.[1];
  return Math.round(Number(kilobytes) / 1024);
}
