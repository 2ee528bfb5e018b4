/** @module Adapts the streams and exit status of a local process to the Channel interface. */
import type { ChildProcess, ChildProcessWithoutNullStreams } from "node:child_process";
import { constants } from "node:os";
import { systemErrorAdvice, systemReason } from "../../../diagnostics/system-error.ts";
import { HostError } from "../host-error.ts";
import type { Channel, ChannelEvents } from "./transport.ts";

export interface ProcessChannel extends Channel {
  /** Closes the channel with an error after its connection has ended. The `closed` event fires at most once. */
  reportConnectionLoss(why: HostError): void;
}

/**
 * Waits until a process has been spawned.
 * @param host the name of the host for the error
 * @param program the description of the program in the error, such as `The ssh program`
 * @throws HostError with code `login_settings` if the process cannot be started
 */
export function waitForSpawn(child: ChildProcess, host: string, program: string): Promise<void> {
  return new Promise((resolve, reject) => {
    child.once("spawn", resolve);
    // Use `on` rather than `once`, because the process also emits `error` later if a signal cannot be delivered.
    child.on("error", (error) =>
      reject(
        new HostError(
          "login_settings",
          host,
          `${program} cannot be started: ${systemReason(error)}`,
          systemErrorAdvice(error),
        ),
      ),
    );
  });
}

/**
 * Wraps a process as a channel.
 * @param child a spawned process whose output has not been read yet
 * @param whyLost called with the exit status. It returns an error if the process exited because the connection was
 *   lost.
 */
export function createProcessChannel(
  child: ChildProcessWithoutNullStreams,
  events: ChannelEvents,
  whyLost: (status: number) => Promise<HostError | undefined>,
): ProcessChannel {
  let open = true;
  let status: Promise<HostError | undefined> = Promise.resolve(undefined);
  const close = (lost: HostError | undefined): void => {
    if (!open) return;
    open = false;
    events.closed(lost);
  };
  for (const stream of ["stdout", "stderr"] as const) {
    child[stream].on("data", (chunk: Buffer) => {
      if (open) events[stream](chunk);
    });
    // Stream errors are ignored, because the process's exit reports the failure.
    child[stream].on("error", () => {});
  }
  child.stdin.on("error", () => {});
  child.on("exit", (code, signal) => {
    const number = code ?? 128 + (signal === null ? 0 : constants.signals[signal]);
    status = whyLost(number);
    status.then((lost) => {
      if (open && !lost) events.exit(number);
    });
  });
  child.on("close", () => void status.then(close));
  const usable = (): boolean => open && child.stdin.writable;
  const destroyStreams = (): void => {
    child.stdin.destroy();
    child.stdout.destroy();
    child.stderr.destroy();
    // The command may go on running, or its host may be frozen. Neither must keep Conn3x from exiting.
    child.unref();
  };
  return {
    write(data) {
      if (usable()) child.stdin.write(data);
    },
    drained() {
      if (!usable() || !child.stdin.writableNeedDrain) return Promise.resolve();
      return new Promise((resolve) => {
        const done = (): void => {
          child.stdin.off("drain", done).off("close", done);
          resolve();
        };
        child.stdin.on("drain", done).on("close", done);
      });
    },
    setPaused(isPaused) {
      for (const output of [child.stdout, child.stderr]) output[isPaused ? "pause" : "resume"]();
    },
    end() {
      if (usable()) child.stdin.end();
    },
    close() {
      open = false;
      destroyStreams();
    },
    reportConnectionLoss(why) {
      close(why);
      destroyStreams();
    },
  };
}
