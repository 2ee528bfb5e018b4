/**
 * @module Time limits for analyzers.
 */
import { createContext, runInContext } from "node:vm";
import { AnalyzerError } from "./open-analyzer.ts";

const late = (seconds: number) => new AnalyzerError(`The analyzer did not respond within ${seconds} s.`);
const interrupted = () => new AnalyzerError("The run was interrupted.");

/** @throws AnalyzerError */
export function inTime<T>(work: Promise<T>, seconds: number): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(late(seconds)), seconds * 1000).unref();
    work.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

/** @throws AnalyzerError */
export function unlessInterrupted<T>(work: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  return new Promise((resolve, reject) => {
    const giveUp = () => reject(interrupted());
    if (signal?.aborted) giveUp();
    signal?.addEventListener("abort", giveUp);
    work.then(resolve, reject).finally(() => signal?.removeEventListener("abort", giveUp));
  });
}

let context: { work?: () => unknown } | undefined;

/**
 * For work that never returns to the event loop, where neither a timer nor a handler of ^C would run.
 *
 * @throws AnalyzerError, or what the work throws
 */
export function computeInTime<T>(work: () => T, seconds: number): T {
  context ??= createContext();
  context.work = work;
  try {
    return runInContext("work()", context, { timeout: Math.ceil(seconds * 1000), breakOnSigint: true });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ERR_SCRIPT_EXECUTION_TIMEOUT") throw late(seconds);
    if (code !== "ERR_SCRIPT_EXECUTION_INTERRUPTED") throw error;
    // The signal was meant for the whole run.
    process.kill(process.pid, "SIGINT");
    throw interrupted();
  } finally {
    delete context.work;
  }
}
