/** @module Runs a local program to its end, with limits for its duration and output. */
import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { systemErrorText } from "../../diagnostics/system-error.ts";

interface CaptureOptions {
  readonly input?: string;
  readonly timeoutSeconds: number;
  /** The limit for each of the two output streams. */
  readonly maxMebibytes: number;
  readonly signal?: AbortSignal;
}

interface CapturedOutput {
  readonly stdout: string;
  readonly stderr: string;
  /** Completes a sentence about the program, as in `exited with status 1`. It is missing if the program succeeded. */
  readonly failure?: string;
}

/** Collects the output of a program that was just started. The program is killed if it exceeds a limit. */
export function captureOutput(
  child: ChildProcessWithoutNullStreams,
  { input = "", timeoutSeconds, maxMebibytes, signal }: CaptureOptions,
): Promise<CapturedOutput> {
  return new Promise((resolve) => {
    const output = { stdout: "", stderr: "" };
    const finish = (failure?: string): void => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", interrupt);
      resolve({ ...output, ...(failure && { failure }) });
    };
    const abort = (failure: string): void => {
      child.kill("SIGKILL");
      // A process that the program started may keep the pipes open.
      for (const stream of [child.stdout, child.stderr]) stream.destroy();
      finish(failure);
    };
    const interrupt = () => abort("was interrupted");
    const timer = setTimeout(
      () => abort(`did not finish within ${timeoutSeconds} seconds`),
      timeoutSeconds * 1000,
    );
    signal?.addEventListener("abort", interrupt);
    for (const name of ["stdout", "stderr"] as const)
      child[name].setEncoding("utf8").on("data", (text: string) => {
        output[name] += text;
        if (output[name].length > maxMebibytes * 2 ** 20) abort(`printed more than ${maxMebibytes} MiB`);
      });
    // The program may exit without reading its input.
    child.stdin.on("error", () => undefined).end(input);
    child.on("error", (error) => abort(`could not be started: ${systemErrorText(error)}`));
    child.on("close", (status, name) =>
      finish(status === 0 ? undefined : `exited with ${name ?? `status ${status}`}`),
    );
  });
}
