/**
 * @module Handles Ctrl-C. The first interrupt stops a run gracefully, and the second aborts it. Closing standard output
 * counts as a first interrupt.
 */
import { wrapToString } from "../../diagnostics/terminal-text.ts";
import type { Terminal } from "./terminal.ts";

const signals = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/**
 * The current activity of a command: reading hosts without changing them, prompting for approval, applying changes,
 * running an ad hoc command, or waiting for an external engine.
 */
export type CommandPhase = "reading" | "prompting" | "acting" | "running" | "waiting";

export interface InterruptController extends Disposable {
  /** A signal that is aborted by the first interrupt. */
  readonly signal: AbortSignal;
  /**
   * Sets the current phase, such as `prompting`, which determines the message that Ctrl-C prints. The initial phase is
   * `reading`.
   */
  enter(phase: CommandPhase): void;
  phase(): CommandPhase;
  /** Removes the signal handlers. */
  close(): void;
}

/** The time in milliseconds that a run has after the second interrupt to save the state and release its lock. */
const gracePeriodMs = 5000;

const firstInterruptMessages: Record<CommandPhase, string> = {
  reading: "\nStopping. Nothing was changed.\n",
  prompting: "",
  acting: "\nStopping after the running operations finish. Press Ctrl-C again to abort them.\n",
  running: "\nEnding the commands on the hosts. Press Ctrl-C again to stop waiting for them.\n",
  waiting: "\nStopping. Waiting for the engine to exit. Press Ctrl-C again to terminate it.\n",
};

const abortOperationsMessage =
  "\nClosing all connections. Operations that have already started on a host, such as a restart, may continue to run there. The next apply checks their results.\n";

const secondInterruptMessages: Record<CommandPhase, string> = {
  reading: "\nClosing all connections.\n",
  prompting: "\nClosing all connections.\n",
  acting: abortOperationsMessage,
  running: "\nClosing all connections. The commands may continue to run on the hosts.\n",
  waiting: "\nTerminating the engine.\n",
};

/**
 * Installs handlers for SIGINT, SIGTERM and SIGHUP. A third signal exits the process immediately.
 * @param abandon called on the second signal. It must close all connections, so that running operations fail
 *   immediately.
 */
export function listenForInterrupts(terminal: Terminal, abandon: () => Promise<void>): InterruptController {
  const controller = new AbortController();
  let phase: CommandPhase = "reading";
  let count = 0;
  const print = (text: string): void => terminal.err(wrapToString(text, terminal.width));
  const onSignal = (): void => {
    count++;
    if (count === 1) {
      print(firstInterruptMessages[phase]);
      controller.abort();
    } else if (count === 2) {
      print(secondInterruptMessages[phase]);
      // The error can be ignored, because the outcome of the run reflects any failure.
      abandon().catch(() => {});
      setTimeout(() => process.exit(1), gracePeriodMs).unref();
    } else {
      process.exit(1);
    }
  };
  const onLost = (): void => {
    if (count > 0) return;
    count++;
    const reason = terminal.problem() === undefined ? "\nStandard output was closed." : "";
    print(`${reason}${firstInterruptMessages[phase]}`);
    controller.abort();
  };
  for (const signal of signals) process.on(signal, onSignal);
  if (terminal.lost.aborted) onLost();
  terminal.lost.addEventListener("abort", onLost);
  return {
    signal: controller.signal,
    phase: () => phase,
    enter: (next) => {
      phase = next;
    },
    close() {
      for (const signal of signals) process.off(signal, onSignal);
      terminal.lost.removeEventListener("abort", onLost);
    },
    [Symbol.dispose]() {
      this.close();
    },
  };
}
