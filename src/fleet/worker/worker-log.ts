/** @module Formats the log of a worker as JSON lines. */
import type { PlainDiagnostic } from "./process-messages.ts";

export type WorkerLog = (level: "info" | "warning" | "error", message: string, fields?: object) => void;

/** Creates a log that passes one line per entry to `write`. Each entry has `time`, `level` and `message`. */
export const createWorkerLog =
  (write: (line: string) => void): WorkerLog =>
  (level, message, fields) =>
    write(`${JSON.stringify({ time: new Date().toISOString(), level, message, ...fields })}\n`);

export const logDiagnostic = (
  log: WorkerLog,
  { severity, summary, code, detail }: PlainDiagnostic,
  fields?: object,
): void => log(severity, summary, { ...fields, code, detail });

/** The message of the entry after which a worker accepts work. */
export const workerStartedMessage = "Worker started";
