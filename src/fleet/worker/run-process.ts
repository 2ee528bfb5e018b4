/** @module Starts and controls the child process that executes the activities of one run. */
import { createInterface } from "node:readline";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { makeRunDirectory } from "../../platform/files/run-directory.ts";
import { startPermittedProgram } from "../../platform/process/start.ts";
import { watchGroup } from "../../platform/process/watchdog.ts";
import type { RunReference } from "../run/protocol.ts";
import { omitTemporalVariables } from "../temporal/temporal-settings.ts";
import type {
  ActivityCall,
  ActivityOutcome,
  MessageToProcess,
  MessageToWorker,
  ProcessSettings,
} from "./process-messages.ts";
import { logDiagnostic, type WorkerLog } from "./worker-log.ts";

export interface RunProcess {
  /** Executes an activity. If the process exits first, the outcome is a problem that is not permanent. */
  call(call: ActivityCall): Promise<ActivityOutcome>;
  /** Lets running operations finish, and prevents new ones for the rest of the run. */
  cancel(): void;
  /** Ends the process and its own children, and removes its directory. */
  close(): Promise<void>;
}

export interface RunProcessOptions {
  /** The arguments for Node.js that start the process. */
  readonly args: readonly string[];
  readonly settings: ProcessSettings;
  readonly log: WorkerLog;
}

/** The time in milliseconds that a process has to close its connections before it is killed. */
const closeTimeoutMs = 2000;

/**
 * Starts the process. A watchdog kills it and removes its directory if the worker dies. If the watchdog dies too, the
 * process exits by itself, and the next process removes the directory.
 * @throws a system error if the directory cannot be created
 */
export async function startRunProcess(
  run: RunReference,
  { args, settings, log }: RunProcessOptions,
): Promise<RunProcess> {
  const directory = await makeRunDirectory();
  const child = startPermittedProgram(process.execPath, args, {
    env: { ...omitTemporalVariables(process.env), TF_WORKSPACE: run.workspace },
    stdio: ["ignore", "pipe", "pipe", "ipc"],
    detached: true,
  });
  const killGroup =
    child.pid === undefined ? async () => directory.remove() : watchGroup(child.pid, directory.path);
  const fields = { run: run.id, pid: child.pid };
  log("info", "Process started", fields);
  const exited = new Promise<string>((resolve) => {
    child.on("error", ({ message }) => resolve(message));
    child.on("exit", (status, signal) => resolve(signal ?? `exit code ${status}`));
  }).then(async (reason) => {
    await killGroup();
    log("info", "Process ended", { ...fields, reason });
    return reason;
  });
  for (const input of [child.stdout, child.stderr])
    if (input)
      createInterface({ input }).on("line", (text) => log("info", "Process output", { ...fields, text }));
  const pending = new Map<number, (outcome: ActivityOutcome) => void>();
  child.on("message", (message: MessageToWorker) => {
    if (message.kind === "diagnostic") logDiagnostic(log, message.diagnostic, fields);
    else pending.get(message.id)?.(message.outcome);
  });
  // A message can be lost only if the process has exited, which `exited` reports.
  const send = (message: MessageToProcess): void => void (child.connected && child.send(message, () => {}));
  send({ kind: "start", settings, run, directory: directory.path });
  let callCount = 0;
  return {
    call(call) {
      const id = ++callCount;
      send({ kind: "call", id, call });
      const outcome = new Promise<ActivityOutcome>((resolve) => pending.set(id, resolve));
      return Promise.race([outcome, exited.then(describeExit)]).finally(() => pending.delete(id));
    },
    cancel: () => send({ kind: "cancel" }),
    async close() {
      if (child.connected) child.disconnect();
      const timer = setTimeout(killGroup, closeTimeoutMs);
      await exited;
      clearTimeout(timer);
    },
  };
}

const describeExit = (reason: string): ActivityOutcome => ({
  isPermanent: false,
  problem: errorDiagnostic(
    "worker-process-ended",
    "Worker process ended unexpectedly",
    `The process that executed the activity ended with ${reason}. If the machine ran out of memory, reduce -concurrency or shard_size.`,
  ),
});
