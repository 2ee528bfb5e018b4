/** @module Passes the whole output of a step's commands to a listener, in masked lines. */
import { takeCauseLines } from "../../diagnostics/failure-cause.ts";
import { hiddenLines } from "../../diagnostics/program-output.ts";
import type { StreamMasker } from "../../diagnostics/stream-masker.ts";
import type { OutputChunkListener } from "../../host/ssh/index.ts";
import type { StepIdentity } from "../../values/step-name.ts";

/**
 * Receives whole lines, which are masked but not escaped. If it returns a promise, the command's output is not read until
 * that resolves.
 */
export type StepOutputListener = (instance: StepIdentity, lines: string) => Promise<void> | undefined;

/** The destination for the unmasked output of one command. */
export interface CommandOutputSink {
  readonly write: OutputChunkListener;
  end(): void;
}

export type LineListener = (lines: string) => ReturnType<StepOutputListener>;

/** @param createMasker returns undefined if the output must not be shown, in which case one line states that */
export function createOutputSink(
  listener: LineListener,
  createMasker: () => StreamMasker | undefined,
): CommandOutputSink {
  const stdout = createMasker();
  const stderr = createMasker();
  if (stdout === undefined || stderr === undefined) return createHidingSink(listener);
  const maskers = { stdout, stderr };
  const pass: LineListener = (lines) => {
    const text = takeCauseLines(lines).text.replace(/[^\n]$/, "$&\n");
    return text === "" ? undefined : listener(text);
  };
  return {
    write: (stream, chunk) => pass(maskers[stream].write(chunk)),
    end() {
      void pass(stdout.end());
      void pass(stderr.end());
    },
  };
}

function createHidingSink(listener: LineListener): CommandOutputSink {
  let hasOutput = false;
  return {
    write() {
      if (!hasOutput) void listener(`${hiddenLines}\n`);
      hasOutput = true;
      return undefined;
    },
    end() {},
  };
}
