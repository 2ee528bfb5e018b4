/** @module Passes the standard output of a command to a consumer as it arrives, instead of collecting it in memory. */
import type { ShellEvents } from "./output-marker-reader.ts";

export interface StdoutStream {
  /** The event handlers for the shell that runs the command. */
  readonly events: Pick<ShellEvents, "mark" | "stdoutAvailable">;
  /** Passes on the last part of the output, and returns an empty buffer to use in its place. */
  finish(rest: Buffer): Buffer;
  /** Discards all further output. */
  stop(): void;
}

/**
 * Creates a stream for the output between the start marker and the end marker of a shell's only command.
 * @param mark receives all markers, without the output that was consumed
 * @param fail called with the error if `consume` throws. `consume` is not called again after that.
 */
export function createStdoutStream(
  consume: (chunk: Buffer) => void,
  mark: ShellEvents["mark"],
  fail: (error: unknown) => void,
): StdoutStream {
  let stage: "waiting" | "open" | "over" = "waiting";
  const pass = (chunk: Buffer): void => {
    if (stage !== "open" || chunk.length === 0) return;
    try {
      consume(chunk);
    } catch (error) {
      stage = "over";
      fail(error);
    }
  };
  const finish = (rest: Buffer): Buffer => {
    pass(rest);
    stage = "over";
    return Buffer.alloc(0);
  };
  return {
    events: {
      mark(stream, content, label) {
        if (stream === "stdout" && stage !== "waiting") return mark(stream, finish(content), label);
        if (stream === "stdout" && label.startsWith("-b")) stage = "open";
        mark(stream, content, label);
      },
      stdoutAvailable(take) {
        if (stage !== "waiting") pass(take());
      },
    },
    finish,
    stop() {
      stage = "over";
    },
  };
}
