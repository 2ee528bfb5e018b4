/**
 * @module Draws the progress of a run at the bottom of a terminal, while everything else scrolls above it.
 */
import type { EventSink, Plan } from "../../engine/index.ts";
import { LiveStatus } from "../render/live-status.ts";
import type { Terminal } from "./terminal.ts";

/** Milliseconds between drawings. */
const redrawIntervalMs = 100;

export interface LiveDisplay {
  /** The terminal to write to while lines are drawn. */
  readonly terminal: Terminal;
  readonly events: EventSink;
  /** The plan that is now acted on. */
  act(plan: Plan): void;
  /** Takes the lines away. */
  close(): void;
}

/**
 * Moves the cursor up by some lines and clears from there. To the first column before: the terminal's echo of `^C` has moved it.
 * Source: ECMA-48, CUU and ED.
 */
const eraseLines = (lines: number): string => (lines === 0 ? "" : `\r\x1b[${lines}A\x1b[J`);

/** On anything but a terminal nothing is drawn. */
export function openLiveDisplay(terminal: Terminal): LiveDisplay {
  const plain: LiveDisplay = { terminal, events: () => {}, act: () => {}, close: () => {} };
  return terminal.live ? startDrawing(terminal) : plain;
}

function startDrawing(terminal: Terminal): LiveDisplay {
  const model = new LiveStatus();
  let drawn = 0;
  const clear = (): void => {
    if (drawn > 0) terminal.data(eraseLines(drawn));
    drawn = 0;
  };
  const draw = (): void => {
    const lines = model.lines(performance.now(), terminal.width, terminal.colors, terminal.height);
    if (lines.length === 0 && drawn === 0) return;
    // In one write, or it flickers. The model has made its texts safe to show.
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
    act: (plan) => model.startApply(plan),
    close: () => {
      clearInterval(timer);
      clear();
    },
  };
}
