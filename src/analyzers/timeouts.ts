/** @module Applies timeouts and cancellation to analyzer calls. */
import { createContext, runInContext } from "node:vm";
import { AnalyzerError } from "./loaded-analyzer.ts";

const timeoutError = (seconds: number) =>
  new AnalyzerError(`The analyzer did not respond within ${seconds} s.`);
const interruptError = () => new AnalyzerError("The run was interrupted.");

/**
 * Waits for a promise for at most the given number of seconds.
 *
 * @throws AnalyzerError if the timeout expires
 */
export function waitWithTimeout<T>(work: Promise<T>, seconds: number): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(timeoutError(seconds)), seconds * 1000).unref();
    work.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

/**
 * Waits for a promise, but gives up if the signal is aborted.
 *
 * @throws AnalyzerError if the signal is aborted first
 */
export function waitUnlessAborted<T>(work: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  return new Promise((resolve, reject) => {
    const giveUp = () => reject(interruptError());
    if (signal?.aborted) giveUp();
    signal?.addEventListener("abort", giveUp);
    work.then(resolve, reject).finally(() => signal?.removeEventListener("abort", giveUp));
  });
}

let context: { work?: () => unknown } | undefined;

/**
 * Runs a synchronous function with a timeout. The function runs through `node:vm` because timers and Ctrl-C handlers
 * cannot fire while it blocks the event loop.
 *
 * @throws AnalyzerError on timeout or interruption. Errors from the function are rethrown.
 */
export function runWithTimeout<T>(work: () => T, seconds: number): T {
  context ??= createContext();
  context.work = work;
  try {
    return runInContext("work()", context, { timeout: Math.ceil(seconds * 1000), breakOnSigint: true });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ERR_SCRIPT_EXECUTION_TIMEOUT") throw timeoutError(seconds);
    if (code !== "ERR_SCRIPT_EXECUTION_INTERRUPTED") throw error;
    // Raise SIGINT again, because `node:vm` consumed a signal that should interrupt the whole run.
    process.kill(process.pid, "SIGINT");
    throw interruptError();
  } finally {
    delete context.work;
  }
}
