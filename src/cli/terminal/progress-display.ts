/** @module Draws the progress of a run at the bottom of the terminal while other output scrolls above it. */
import type { EventSink, Plan } from "../../engine/index.ts";
import { RunStatusRenderer } from "../render/live-status.ts";
import type { Terminal } from "./terminal.ts";

/** The time between redraws, in milliseconds. */
const redrawIntervalMs = 100;

export interface LiveProgressDisplay {
  /** A terminal that erases the progress lines before each write. Use it for all output while the display is open. */
  readonly terminal: Terminal;
  readonly events: EventSink;
  /** Sets the plan whose progress is displayed. */
  setPlan(plan: Plan): void;
  /** Stops redrawing and erases the progress lines. */
  close(): void;
}

/**
 * Returns the escape sequence that erases the given number of lines above the cursor. It starts with a carriage return,
 * because an echoed `^C` may have moved the cursor.
 * Source: ECMA-48, CUU and ED.
 */
const eraseLines = (lines: number): string => (lines === 0 ? "" : `\r\x1b[${lines}A\x1b[J`);

/** Opens the live progress display. It draws nothing if standard output is not a terminal. */
export function openLiveDisplay(terminal: Terminal): LiveProgressDisplay {
  const plain: LiveProgressDisplay = { terminal, events: () => {}, setPlan: () => {}, close: () => {} };
  return terminal.live ? startDrawing(terminal) : plain;
}

function startDrawing(terminal: Terminal): LiveProgressDisplay {
  const model = new RunStatusRenderer();
  let drawn = 0;
  const clear = (): void => {
    if (drawn > 0) terminal.data(eraseLines(drawn));
    drawn = 0;
  };
  const draw = (): void => {
    const lines = model.lines(performance.now(), terminal.width, terminal.colors, terminal.height);
    if (lines.length === 0 && drawn === 0) return;
    // Erase and redraw in a single write to avoid flicker. `RunStatusRenderer` has already sanitized the lines.
    terminal.data(eraseLines(drawn) + lines.map((line) => `${line}\n`).join(""));
    drawn = lines.length;
  };
  const timer = setInterval(draw, redrawIntervalMs);
  timer.unref();
  return {
    terminal: {
      ...terminal,
      out: (text) => {
        clear();
        terminal.out(text);
      },
      data: (text) => {
        clear();
        terminal.data(text);
      },
      err: (text) => {
        clear();
        terminal.err(text);
      },
      report: (diagnostics) => {
        clear();
        terminal.report(diagnostics);
      },
    },
    events: (event) => model.event(event),
    setPlan: (plan) => model.startApply(plan),
    close: () => {
      clearInterval(timer);
      clear();
    },
  };
}
