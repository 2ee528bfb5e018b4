/**
 * @module Defines and formats the lines of a plan. As in OpenTofu, each line has a change symbol followed by text, and
 * is indented by four columns per level.
 */
import type { Colors } from "picocolors/types";
import { labelInvisibleCharacters, sanitizeText } from "../../diagnostics/terminal-text.ts";

/** The symbol that shows the action for a line. A space marks an unchanged or context line. */
export type ChangeSymbol = " " | "+" | "-" | "~" | "-/+" | "+/-";

export interface PlanOutputLine {
  readonly mark: ChangeSymbol;
  readonly depth: number;
  readonly text: string;
  readonly note?: LineAnnotation;
}

/** An annotation that follows the text of a line in a different colour. */
export interface LineAnnotation {
  readonly text: string;
  /** `replacement` if the change forces a replacement, and `unchanged` if the note counts hidden unchanged values. */
  readonly topic?: "replacement" | "unchanged";
}

/** Creates a plan line. In a changed line, invisible characters are replaced with labels such as `‹U+00A0›`. */
export function line(
  depth: number,
  mark: ChangeSymbol,
  written: string,
  note?: LineAnnotation,
): PlanOutputLine {
  const text = mark === " " ? written : labelInvisibleCharacters(written);
  return note === undefined ? { depth, mark, text } : { depth, mark, text, note };
}

/** Creates a line such as `# (3 unchanged attributes hidden)`. */
export const hiddenLine = (depth: number, count: number, noun: string): PlanOutputLine =>
  line(depth, " ", "", {
    text: `# (${count} unchanged ${noun}${count === 1 ? "" : "s"} hidden)`,
    topic: "unchanged",
  });

export const isHiddenLine = ({ note }: PlanOutputLine): boolean => note?.topic === "unchanged";

export function formatLine({ mark, depth, text, note }: PlanOutputLine, colors: Colors): string {
  const padded = `${" ".repeat(depth * 4)}${mark.padStart(3)}`;
  const shown = sanitizeText(text);
  if (shown === "" && note === undefined) return mark === " " ? "" : markColor(mark, colors)(padded);
  const noted =
    note === undefined
      ? ""
      : `${shown === "" ? "" : "  "}${noteColor(note, colors)(sanitizeText(note.text))}`;
  return `${markColor(mark, colors)(padded)} ${shown}${noted}`;
}

export function markColor(mark: ChangeSymbol, colors: Colors): (text: string) => string {
  switch (mark) {
    case "+":
      return colors.green;
    case "-":
      return colors.red;
    case "~":
      return colors.yellow;
    case "-/+":
    case "+/-":
      return colors.magenta;
    default:
      return String;
  }
}

const noteColor = ({ topic }: LineAnnotation, colors: Colors): ((text: string) => string) =>
  topic === "replacement" ? colors.magenta : colors.dim;

/**
 * Formats a plan line as plain text with its change symbol (such as `+` or `-`) in the first column, as in a unified
 * diff.
 */
export const lineText = ({ mark, depth, text, note }: PlanOutputLine): string =>
  `${mark} ${"  ".repeat(depth)}${text}${note === undefined ? "" : ` ${note.text}`}`.trimEnd();

/** Joins a side effect to the action of its row, as in `also removes mailutils` or `but keeps /home/carol`. */
export const formatSideEffect = (text: string): string =>
  `${text.startsWith("keeps ") ? "but" : "also"} ${text}`;
