/**
 * @module Runs one command of an external engine as a child process. It streams the output, forwards interrupts, and
 * ensures that the process terminates.
 */

import type { ChildProcess } from "node:child_process";
import { constants } from "node:os";
import type { Readable } from "node:stream";
import { StringDecoder } from "node:string_decoder";
import { systemErrorText } from "../../../diagnostics/system-error.ts";
import { startProgram } from "../../../platform/process/start.ts";
import { type JsonSelection, parseJsonParts } from "../../../values/json/json-text.ts";
import type { Json } from "../../../values/json/json-tree.ts";
import type { EngineExecutable } from "./engine-executable.ts";

export interface EngineCommand {
  readonly program: EngineExecutable;
  readonly args: readonly string[];
  readonly environment: NodeJS.ProcessEnv;
  /** The text to write to the command's standard input. Defaults to no input. */
  readonly input?: string | undefined;
  /**
   * Receives each non-empty line of standard output, without the newline. If it is omitted, the output is returned in
   * the result.
   */
  readonly onLine?: (line: string) => void;
  /**
   * Requests a graceful stop, which lets OpenTofu or Terraform finish its running operations. If the signal is already
   * aborted, the process is not started.
   */
  readonly signal?: AbortSignal | undefined;
  /**
   * Requests a forced stop that abandons running operations. The engine has a few seconds to save the state before it
   * is killed.
   */
  readonly forceSignal?: AbortSignal | undefined;
}

/**
 * The escalation delays for a forced stop, in milliseconds. The engine receives a second SIGINT after `first`, and
 * SIGKILL after `second`.
 */
const forcedStopDelays = { first: 3000, second: 4000 };

/** The exit status and output of an engine process. */
export interface ProcessResult {
  /**
   * The exit status. It is 128 + N if signal N terminated the process or prevented it from starting, and 127 if it
   * failed to start.
   */
  readonly status: number;
  /** The standard output. It is empty if the command has an `onLine` callback. */
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * Runs an engine command and waits for it to exit. The promise never rejects, because failures are reported through the
 * exit status.
 */
export function runEngine({
  program,
  args,
  environment,
  input,
  onLine,
  signal,
  forceSignal,
}: EngineCommand): Promise<ProcessResult> {
  // Do not start a new process after the user has interrupted the run.
  if (signal?.aborted || forceSignal?.aborted)
    return Promise.resolve({ status: interruptedStatus, stdout: "", stderr: "" });
  return new Promise((resolve) => {
    const child = spawnEngine(program, args, environment);
    if (child instanceof Error) {
      resolve({ status: 127, stdout: "", stderr: systemErrorText(child) });
      return;
    }
    // Ignore errors from writing to standard input. If the process exits without reading it, the cause is reported on
    // standard error.
    child.stdin?.on("error", () => undefined).end(input);
    const stdout = onLine === undefined ? createTextCollector() : createLineCollector(onLine);
    const stderr = createTextCollector();
    const stop = (): void => void child.kill("SIGINT");
    // Killing the process group also terminates the engine's plug-ins and their child processes.
    const kill = (): void => signalGroup(child.pid, "SIGKILL");
    const timers: NodeJS.Timeout[] = [];
    const forceStop = (): void =>
      void timers.push(setTimeout(stop, forcedStopDelays.first), setTimeout(kill, forcedStopDelays.second));
    signal?.addEventListener("abort", stop, { once: true });
    forceSignal?.addEventListener("abort", forceStop, { once: true });
    process.on("exit", kill);
    child.stdout.on("data", stdout.add);
    child.stderr.on("data", stderr.add);
    let failure: string | undefined;
    child.on("error", (error) => {
      failure = systemErrorText(error);
    });
    child.on("close", (status, killedBy) => {
      signal?.removeEventListener("abort", stop);
      forceSignal?.removeEventListener("abort", forceStop);
      for (const timer of timers) clearTimeout(timer);
      // An interrupted engine can leave child processes behind. Signal the whole group, as Ctrl-C on a terminal would
      // have done.
      if (signal?.aborted) signalGroup(child.pid, forceSignal?.aborted ? "SIGKILL" : "SIGTERM");
      process.off("exit", kill);
      if (failure !== undefined) resolve({ status: 127, stdout: "", stderr: failure });
      else resolve({ status: status ?? signalStatus(killedBy), stdout: stdout.end(), stderr: stderr.end() });
    });
  });
}

/**
 * Runs an interactive engine command that inherits the standard streams. The command stays in this process group, so it
 * can read from the terminal and receives Ctrl-C directly.
 *
 * @returns the exit status, as described in {@link ProcessResult}
 */
export function runOnTerminal(
  { path }: EngineExecutable,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
): Promise<number> {
  return new Promise((resolve) => {
    const child = startProgram(path, args, { env, stdio: "inherit" });
    child.on("error", () => resolve(127));
    child.on("close", (status, killedBy) => resolve(status ?? signalStatus(killedBy)));
  });
}

/**
 * Starts the engine in a separate process group. A terminal sends Ctrl-C to the whole foreground group, so the engine
 * would otherwise receive two interrupts and exit immediately without saving the state.
 *
 * @returns the child process, or the error if spawning fails synchronously, for example because the argument list is
 *   too long
 */
function spawnEngine(
  { path }: EngineExecutable,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
): (ChildProcess & { readonly stdout: Readable; readonly stderr: Readable }) | Error {
  try {
    return startProgram(path, args, { env, stdio: ["pipe", "pipe", "pipe"], detached: true });
  } catch (error) {
    return error as Error;
  }
}

function signalGroup(leader: number | undefined, signal: NodeJS.Signals): void {
  if (leader === undefined) return;
  try {
    process.kill(-leader, signal);
  } catch {
    // The process group has already exited.
  }
}

const interruptedStatus = 128 + constants.signals.SIGINT;

const signalStatus = (signal: NodeJS.Signals | null): number =>
  128 + (signal === null ? 0 : constants.signals[signal]);

interface ProcessOutputCollector {
  readonly add: (chunk: Buffer) => void;
  readonly end: () => string;
}

/**
 * Collects a process's output as a string. Each chunk is decoded immediately to save memory, because JSON plans can be
 * large.
 */
function createTextCollector(): ProcessOutputCollector {
  const decoder = new StringDecoder("utf8");
  let text = "";
  return {
    add: (chunk) => {
      text += decoder.write(chunk);
    },
    end: () => text + decoder.end(),
  };
}

/**
 * Creates a collector that calls `onLine` for each non-empty line. A line can span many chunks, because plan output
 * includes file contents.
 */
function createLineCollector(onLine: (line: string) => void): ProcessOutputCollector {
  let pendingChunks: Buffer[] = [];
  const finish = (): void => {
    const line = Buffer.concat(pendingChunks).toString("utf8");
    pendingChunks = [];
    if (line !== "") onLine(line);
  };
  return {
    add(chunk) {
      let start = 0;
      for (let end = chunk.indexOf(10); end !== -1; end = chunk.indexOf(10, start)) {
        pendingChunks.push(chunk.subarray(start, end));
        start = end + 1;
        finish();
      }
      pendingChunks.push(chunk.subarray(start));
    },
    end() {
      finish();
      return "";
    },
  };
}

/**
 * Returns the JSON part of a command's output, skipping any warnings that the engine prints first about its CLI
 * configuration.
 */
export function extractJson(output: string): string {
  const start = /^\{/m.exec(output)?.index ?? 0;
  return output.slice(start);
}

/**
 * Parses the JSON part of a command's output. Returns undefined if the output contains no valid JSON.
 *
 * @param fields the fields to parse; defaults to all fields
 */
export function parseJsonOutput(output: string, fields: JsonSelection = true): Json | undefined {
  try {
    return parseJsonParts(extractJson(output), fields);
  } catch {
    return undefined;
  }
}
