/**
 * @module ^C: the first one ends a run in order, the second at once. Nobody reading the output any more is like the first.
 */
import { wrapToString } from "../../diagnostics/terminal-text.ts";
import type { Terminal } from "./terminal.ts";

const signals = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/** What a command is doing. `reading`: nothing is changed on any host; `waiting`: for another engine, which does the work. */
export type Phase = "reading" | "asking" | "acting" | "waiting";

export interface Interrupts {
  /** Aborted by the first. */
  readonly signal: AbortSignal;
  /** Says what the run does now: `reading` until this is called. */
  enter(phase: Phase): void;
  phase(): Phase;
  /** Stops listening. */
  close(): void;
}

/** How long the run has after the second one to save the state and release its lock. Milliseconds. */
const gracePeriodMs = 5000;

const firstInterruptMessages: Record<Phase, string> = {
  reading: "\nStopping. Nothing was changed.\n",
  asking: "",
  acting: "\nStopping after the running operations finish. Press Ctrl-C again to abort them.\n",
  waiting: "\nStopping. Waiting for the engine to exit. Press Ctrl-C again to terminate it.\n",
};

const abortOperationsMessage =
  "\nClosing all connections. Operations that have already started on a host, such as a restart, may continue to run there. The next apply checks their results.\n";

const secondInterruptMessages: Record<Phase, string> = {
  reading: "\nClosing all connections.\n",
  asking: "\nClosing all connections.\n",
  acting: abortOperationsMessage,
  waiting: "\nTerminating the engine.\n",
};

/** @param abandon called at the second: closes what is open, so that whatever runs fails at once */
export function listenForInterrupts(terminal: Terminal, abandon: () => Promise<void>): Interrupts {
  const controller = new AbortController();
  let phase: Phase = "reading";
  let count = 0;
  const print = (text: string): void => terminal.err(wrapToString(text, terminal.width));
  const onSignal = (): void => {
    count++;
    if (count === 1) {
      print(firstInterruptMessages[phase]);
      controller.abort();
    } else if (count === 2) {
      print(secondInterruptMessages[phase]);
      // Whether that worked shows in how the run ends.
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
    close: () => {
      for (const signal of signals) process.off(signal, onSignal);
      terminal.lost.removeEventListener("abort", onLost);
    },
  };
}
