/** @module Provides the terminal through which commands print output and read input. */
import { fstatSync } from "node:fs";
import { createInterface } from "node:readline/promises";
import { WriteStream } from "node:tty";
import pico from "picocolors";
import type { Colors } from "picocolors/types";
import { type Diagnostic, revealDetail } from "../../diagnostics/diagnostic.ts";
import { getStackTrace } from "../../diagnostics/internal-error.ts";
import { renderDiagnostic } from "../../diagnostics/render.ts";
import { escapeCiCommands, escapeCiCommandsInJson, sanitizeText } from "../../diagnostics/terminal-text.ts";
import { toUnicodeEscape } from "../../values/lexical-rules.ts";
import { createHints } from "../explain/hints.ts";
import { processOutput, type StandardOutputWriter } from "./standard-streams.ts";

/**
 * The input and output of a command.
 * `out` prints results and `err` prints errors. Both escape control characters other than Conn3x's own colour codes, so
 * text from hosts or untrusted files is safe to print. They also escape text that a CI runner would interpret as a
 * command.
 */
export interface Terminal extends StandardOutputWriter {
  /** Writes text to standard output without escaping. Use it for machine-readable data and cursor movement. */
  data(text: string): void;
  /**
   * Writes JSON to standard output. Terminal control characters and bidirectional formatting characters are escaped.
   */
  json(text: string): void;
  /** The functions that colour text for standard output. They leave text unchanged if the output is not a terminal. */
  readonly colors: Colors;
  /**
   * The current width in columns, which changes if the terminal is resized. Infinity means that lines are not wrapped.
   */
  readonly width: number;
  /** The current height in rows, or Infinity if it is unknown. */
  readonly height: number;
  /** Whether standard output is a terminal. */
  readonly live: boolean;
  /** Whether prompts can be used, which requires standard input to be a terminal, a pipe or a file. */
  readonly interactive: boolean;
  /** Whether `-show-sensitive` is set. Only text that is printed directly may depend on it. */
  readonly showsSensitive?: boolean;
  /** Shows warnings on standard output and errors on standard error, as OpenTofu does. */
  report(diagnostics: readonly Diagnostic[]): void;
  /** Prints a prompt and reads one line. Returns undefined if the input ends or `signal` is aborted. */
  prompt(question: string, signal?: AbortSignal): Promise<string | undefined>;
}

/** The width of diagnostics when the terminal width is unknown. It matches OpenTofu's default. */
const plainWidth = 78;

/** Creates the terminal for the standard streams of this process. `color` is false if `-no-color` is set. */
export function processTerminal(color: boolean, showsSensitive = false): Terminal {
  const { stdout, stderr, env } = process;
  const output = processOutput();
  const wanted = color && (env.NO_COLOR ?? "") === "" && env.TERM !== "dumb";
  const colors = createStreamColors(stdout, wanted);
  const errorColors = createStreamColors(stderr, wanted);
  const nextHint = createHints();
  const out = (text: string): void => output.out(escapeCiCommands(text));
  const err = (text: string): void => output.err(escapeCiCommands(text));
  return {
    ...output,
    out: (text) => out(sanitizeOutput(text, colors.isColorSupported)),
    err: (text) => err(sanitizeOutput(text, errorColors.isColorSupported)),
    data: output.out,
    json: (text) =>
      output.out(
        escapeCiCommandsInJson(text).replace(/[\u007f-\u009f\u202a-\u202e\u2066-\u2069]/g, toUnicodeEscape),
      ),
    colors,
    get width() {
      // A terminal whose size has not been set reports 0 columns.
      return stdout.isTTY === true ? stdout.columns || plainWidth : parseColumns(env.COLUMNS);
    },
    get height() {
      return stdout.rows || Infinity;
    },
    live: stdout.isTTY === true,
    interactive: canReadInput(),
    showsSensitive,
    report(diagnostics) {
      for (const diagnostic of diagnostics.map(revealDetail)) {
        const width = stdout.columns || plainWidth;
        if (diagnostic.severity === "warning") out(renderDiagnostic(diagnostic, { colors, width }));
        else err(renderDiagnostic(diagnostic, { colors: errorColors, width }, nextHint(diagnostic)));
        const trace = env.CONN3X_TRACE === "1" ? getStackTrace(diagnostic) : undefined;
        if (trace !== undefined) err(`${sanitizeText(trace)}\n`);
      }
    },
    prompt: promptForLine,
  };
}

/**
 * Creates the colour functions for a stream. The standard yellow is hard to read on white, so 256-colour terminals use
 * colour 136, a dark gold that is legible on both white and black.
 */
function createStreamColors(stream: NodeJS.WriteStream, wanted: boolean): Colors {
  const colors = pico.createColors(wanted && stream.isTTY === true);
  if (!colors.isColorSupported || !WriteStream.prototype.hasColors(256)) return colors;
  return { ...colors, yellow: (text) => colors.yellow(text).replaceAll("\x1b[33m", "\x1b[38;5;136m") };
}

/**
 * Parses `COLUMNS` as the width of redirected output. Without a valid value, lines are not wrapped, which suits tools
 * such as `grep`.
 */
const parseColumns = (columns = ""): number => (/^[1-9]\d{0,4}$/.test(columns) ? Number(columns) : Infinity);

/** Matches the colour sequences that Conn3x emits. Sequences that hide text are excluded. Source: ECMA-48, SGR. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: Escape sequences start with a control character.
const colorSequencePattern = /(\x1b\[(?:0|1|2|4|22|24|3[1-6]|38;5;136|39|90)m)/;

function sanitizeOutput(text: string, colored: boolean): string {
  if (!colored) return sanitizeText(text);
  return text
    .split(colorSequencePattern)
    .map((part, i) => (i % 2 === 0 ? sanitizeText(part) : part))
    .join("");
}

/**
 * Checks whether a response to a prompt can be read from standard input. Returns false if it is closed or redirected
 * from `/dev/null`.
 */
function canReadInput(): boolean {
  if (process.stdin.isTTY === true) return true;
  try {
    return !fstatSync(0).isCharacterDevice();
  } catch {
    return false;
  }
}

async function promptForLine(question: string, signal?: AbortSignal): Promise<string | undefined> {
  using lines = createInterface({ input: process.stdin, output: process.stdout });
  // readline intercepts Ctrl-C, so raise the signal again for the run's interrupt handler.
  lines.on("SIGINT", () => process.kill(process.pid, "SIGINT"));
  const ended = new Promise<undefined>((resolve) => lines.once("close", () => resolve(undefined)));
  try {
    return await Promise.race([lines.question(question, signal === undefined ? {} : { signal }), ended]);
  } catch (error) {
    if (signal?.aborted) return undefined;
    throw error;
  }
}
