/**
 * @module Wraps standard output and standard error to handle write failures, such as a closed pipe
 * (`conn3x plan | head`) or a full disk.
 */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";

export interface StandardOutputWriter {
  /** Writes text to standard output. After a write failure, further text is discarded. */
  out(text: string): void;
  /** Returns a promise if the reader of standard output is behind. It resolves when there is room again, or on a failure. */
  drained(): Promise<void> | undefined;
  /** Writes text to standard error. Write failures are ignored. */
  err(text: string): void;
  /**
   * A signal that is aborted when writing to standard output fails. The run then stops as if Ctrl-C had been pressed.
   */
  readonly lost: AbortSignal;
  /**
   * Returns a diagnostic if writing to standard output failed. A closed pipe, as in `conn3x plan | head`, is not
   * reported.
   */
  problem(): Diagnostic | undefined;
}

let shared: StandardOutputWriter | undefined;

/**
 * Returns the writer for standard output and standard error. The whole process shares one writer, so that every caller
 * notices a write failure.
 */
export function processOutput(): StandardOutputWriter {
  shared ??= openOutput(process.stdout, process.stderr);
  return shared;
}

/** The subset of a writable stream that `openOutput` needs. */
export interface OutputStream {
  readonly writableNeedDrain?: boolean;
  write(text: string): unknown;
  on(event: "drain", listener: () => void): unknown;
  on(event: "error", listener: (error: NodeJS.ErrnoException) => void): unknown;
}

export function openOutput(stdout: OutputStream, stderr: OutputStream): StandardOutputWriter {
  const controller = new AbortController();
  let problem: Diagnostic | undefined;
  let silent = false;
  let room: PromiseWithResolvers<void> | undefined;
  const wake = (): void => {
    room?.resolve();
    room = undefined;
  };
  stdout.on("drain", wake);
  stdout.on("error", (error) => {
    wake();
    if (controller.signal.aborted) return;
    if (error.code !== "EPIPE") problem = writeFailedError(error);
    controller.abort();
  });
  stderr.on("error", () => {
    silent = true;
  });
  return {
    out: (text) => void (controller.signal.aborted || stdout.write(text)),
    drained() {
      if (controller.signal.aborted || !stdout.writableNeedDrain) return undefined;
      room ??= Promise.withResolvers();
      return room.promise;
    },
    err: (text) => void (silent || stderr.write(text)),
    lost: controller.signal,
    problem: () => problem,
  };
}

const writeFailedError = (error: NodeJS.ErrnoException): Diagnostic =>
  errorDiagnostic(
    "output-write-failed",
    "Failed to write output",
    `Conn3x cannot write to standard output: ${systemErrorSentence(error)} Any changes made so far are saved in the state.`,
  );
