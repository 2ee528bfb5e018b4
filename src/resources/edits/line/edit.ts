/**
 * @module Editing one line of a text file: whether it is as wanted, and the edited file.
 */

import {
  type Anchors,
  compileRegexp,
  expandBackreferences,
  findUnmatchedAnchor,
  insertionIndex,
  insertLine,
  joinLines,
  type MaybeUnknown,
  replaceLine,
  splitLines,
  type TextLine,
} from "../../framework/index.ts";

/** The settings that determine the edit. A plan also looks for a line whose settings are partly unknown. */
export type Line = Anchors & {
  readonly line: MaybeUnknown<string | null>;
  readonly regexp: MaybeUnknown<string | null>;
  readonly state: MaybeUnknown<"present" | "absent">;
  readonly backrefs: MaybeUnknown<boolean | null>;
};

/** What is there of a wanted line. */
export type LineFound =
  | { readonly state: "as_wanted" }
  /** Another text stands where the wanted one belongs. */
  | { readonly state: "other"; readonly index: number; readonly text: string; readonly wanted: string }
  | { readonly state: "missing" };

/** @param settings a `conn3x_line` whose `state` is `present` */
export function findLine(content: Buffer, settings: Line): LineFound {
  return find(splitLines(content), settings);
}

function find(lines: readonly TextLine[], settings: Line): LineFound {
  const line = String(settings.line);
  if (typeof settings.regexp === "string") {
    const regexp = compileRegexp(settings.regexp);
    const index = lines.findLastIndex(({ text }) => regexp.test(text));
    if (index >= 0) {
      const { text } = lines[index]!;
      const wanted = settings.backrefs === true ? expandBackreferences(line, regexp, text) : line;
      return text === wanted ? { state: "as_wanted" } : { state: "other", index, text, wanted };
    }
    // Without a match there is nothing that the references could stand for.
    if (settings.backrefs === true) return { state: "as_wanted" };
  }
  return lines.some(({ text }) => text === line) ? { state: "as_wanted" } : { state: "missing" };
}

/** Whether the file would be another with the line as wanted. */
export const changes = (content: Buffer, settings: Line): boolean =>
  settings.state === "absent"
    ? hasUnwanted(content, settings)
    : findLine(content, settings).state !== "as_wanted";

/** Whether there is a line that `state = "absent"` is to remove. */
export const hasUnwanted = (content: Buffer, settings: Line): boolean =>
  splitLines(content).some(isUnwanted(settings));

const isUnwanted = (settings: Line): ((line: TextLine) => boolean) => {
  if (typeof settings.regexp !== "string") return ({ text }) => text === settings.line;
  const regexp = compileRegexp(settings.regexp);
  return ({ text }) => regexp.test(text);
};

export const withoutUnwanted = (content: Buffer, settings: Line): Buffer => {
  const unwanted = isUnwanted(settings);
  return joinLines(splitLines(content).filter((line) => !unwanted(line)));
};

/**
 * The file with the line as wanted.
 *
 * @param before the line that an earlier apply put there, which the wanted one replaces
 */
export function withLine(content: Buffer, settings: Line, before: string | undefined): Buffer {
  const lines = splitLines(content);
  const found = find(lines, settings);
  if (found.state === "as_wanted") return content;
  if (found.state === "other") return joinLines(replaceLine(lines, found.index, found.wanted));
  const line = String(settings.line);
  const old = before === undefined ? -1 : lines.findLastIndex(({ text }) => text === before);
  return joinLines(
    old >= 0 ? replaceLine(lines, old, line) : insertLine(lines, insertionIndex(lines, settings), line),
  );
}

/**
 * What an edit is about to do that its settings alone do not show.
 *
 * @param settings a `conn3x_line` of which everything is known
 */
export function consequences(
  content: Buffer,
  settings: Line,
): { readonly goes: readonly string[]; readonly misses?: "insert_before" | "insert_after" } {
  const lines = splitLines(content);
  if (settings.state === "absent")
    return { goes: lines.filter(isUnwanted(settings)).map(({ text }) => text) };
  const found = find(lines, settings);
  if (found.state === "other") return { goes: [found.text] };
  if (found.state === "as_wanted") return { goes: [] };
  const misses = findUnmatchedAnchor(lines, settings);
  return { goes: [], ...(misses === undefined ? {} : { misses }) };
}
