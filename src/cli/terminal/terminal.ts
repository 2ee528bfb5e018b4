/**
 * @module Where a command's text goes, and how it may look there.
 */
import { fstatSync } from "node:fs";
import { createInterface } from "node:readline/promises";
import { WriteStream } from "node:tty";
import pico from "picocolors";
import type { Colors } from "picocolors/types";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { getStackTrace } from "../../diagnostics/internal-error.ts";
import { renderDiagnostic } from "../../diagnostics/render.ts";
import { escapeCiCommands, escapeCiCommandsInJson, sanitizeText } from "../../diagnostics/terminal-text.ts";
import { createHints } from "../explain/hints.ts";
import { type Output, processOutput } from "./output.ts";

/**
 * `out` is for results, `err` for errors: texts for people, in which whatever could control a terminal is made visible, but
 * for our own colours. A name or value that came here as it is, from a host or from somebody else's files, does no harm.
 * Both also escape the logging commands of CI runners.
 */
export interface Terminal extends Output {
  /** Writes on standard output what is for programs, or moves the cursor: exactly as it is. */
  data(text: string): void;
  /** Writes JSON on standard output. Of its strings, what controls a terminal or the direction of text is written as escapes. */
  json(text: string): void;
  /** Colours of standard output; none unless it is a terminal. */
  readonly colors: Colors;
  /** Columns; a terminal may get others at any time. Infinity: no line needs to be broken. */
  readonly width: number;
  /** Rows, likewise. Infinity: not known. */
  readonly height: number;
  /** Whether standard output is a terminal. */
  readonly live: boolean;
  /** Whether there is somebody to ask: standard input is a terminal, or a pipe or file with answers in it. */
  readonly interactive: boolean;
  /** Shows warnings on standard output and errors on standard error, as OpenTofu does. */
  report(diagnostics: readonly Diagnostic[]): void;
  /** One line from a person; undefined when the input ended or `signal` was aborted. */
  ask(question: string, signal?: AbortSignal): Promise<string | undefined>;
}

/** Diagnostics that no terminal shows have lines as long as OpenTofu makes them. */
const plainWidth = 78;

/** @param color false: `-no-color` was given */
export function processTerminal(color: boolean): Terminal {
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
        escapeCiCommandsInJson(text).replace(/[\u007f-\u009f\u202a-\u202e\u2066-\u2069]/g, unicodeEscape),
      ),
    colors,
    get width() {
      // A terminal whose size nobody has set says 0.
      return stdout.isTTY === true ? stdout.columns || plainWidth : parseColumns(env.COLUMNS);
    },
    get height() {
      return stdout.rows || Infinity;
    },
    live: stdout.isTTY === true,
    interactive: canReadInput(),
    report(diagnostics) {
      for (const diagnostic of diagnostics) {
        const width = stdout.columns || plainWidth;
        if (diagnostic.severity === "warning") out(renderDiagnostic(diagnostic, { colors, width }));
        else err(renderDiagnostic(diagnostic, { colors: errorColors, width }, nextHint(diagnostic)));
        const trace = env.CONN3X_TRACE === "1" ? getStackTrace(diagnostic) : undefined;
        if (trace !== undefined) err(`${sanitizeText(trace)}\n`);
      }
    },
    ask: promptForLine,
  };
}

/** The yellow of most palettes cannot be read on white. Colour 136 of 256, a dark gold, can on white and on black. */
function createStreamColors(stream: NodeJS.WriteStream, wanted: boolean): Colors {
  const colors = pico.createColors(wanted && stream.isTTY === true);
  if (!colors.isColorSupported || !WriteStream.prototype.hasColors(256)) return colors;
  return { ...colors, yellow: (text) => colors.yellow(text).replaceAll("\x1b[33m", "\x1b[38;5;136m") };
}

/** What goes to a file or a program stays a line each, for `grep` and the like, unless `COLUMNS` asks for a width. */
const parseColumns = (columns = ""): number => (/^[1-9]\d{0,4}$/.test(columns) ? Number(columns) : Infinity);

const unicodeEscape = (character: string): string =>
  `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;

/** The sequences of our colours. Those that hide text are not among them. Source: ECMA-48, SGR. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: an escape sequence begins with one
const colorSequencePattern = /(\x1b\[(?:0|1|2|4|22|24|3[1-6]|38;5;136|39|90)m)/;

function sanitizeOutput(text: string, colored: boolean): string {
  if (!colored) return sanitizeText(text);
  return text
    .split(colorSequencePattern)
    .map((part, i) => (i % 2 === 0 ? sanitizeText(part) : part))
    .join("");
}

/** `/dev/null` answers nothing; neither does an input that is closed. */
function canReadInput(): boolean {
  if (process.stdin.isTTY === true) return true;
  try {
    return !fstatSync(0).isCharacterDevice();
  } catch {
    return false;
  }
}

async function promptForLine(question: string, signal?: AbortSignal): Promise<string | undefined> {
  const lines = createInterface({ input: process.stdin, output: process.stdout });
  // readline keeps ^C to itself; the run's own handler must see it.
  lines.on("SIGINT", () => process.kill(process.pid, "SIGINT"));
  const ended = new Promise<undefined>((resolve) => lines.once("close", () => resolve(undefined)));
  try {
    return await Promise.race([lines.question(question, signal === undefined ? {} : { signal }), ended]);
  } catch (error) {
    if (signal?.aborted) return undefined;
    throw error;
  } finally {
    lines.close();
  }
}
