/** @module Finds, writes and removes a single line in the content of a text file. */

import {
  compileRegexp,
  expandBackreferences,
  findUnmatchedAnchor,
  findViolatedAnchor,
  type InsertPositionSettings,
  insertionIndex,
  insertLine,
  joinLines,
  type MaybeUnknown,
  replaceLine,
  splitText,
  type TextLine,
  withText,
} from "../../framework/index.ts";
import type { Insertion } from "../sshd-match-blocks.ts";

/**
 * The settings of a `line` step that specify which line to add, replace or remove. Some values may be unknown during a
 * plan.
 */
export type LineEditSettings = InsertPositionSettings & {
  readonly line: MaybeUnknown<string | null>;
  readonly regexp: MaybeUnknown<string | null>;
  readonly state: MaybeUnknown<"present" | "absent">;
  readonly backrefs: MaybeUnknown<boolean | null>;
};

/** The result of searching a file for the desired line. */
export type LineSearchResult =
  | { readonly state: "up_to_date" }
  /** A line matches the pattern, but its text differs from the desired line. */
  | { readonly state: "other"; readonly index: number; readonly text: string; readonly wanted: string }
  | { readonly state: "missing" };

/**
 * Searches the content of a file for the desired line.
 *
 * @param settings the settings of a `conn3x_line` step whose `state` is `present`
 */
export function findLine(content: Buffer, settings: LineEditSettings): LineSearchResult {
  return searchLines(splitText(content), settings);
}

function searchLines(lines: readonly TextLine[], settings: LineEditSettings): LineSearchResult {
  const line = String(settings.line);
  if (typeof settings.regexp === "string") {
    const regexp = compileRegexp(settings.regexp);
    const index = lines.findLastIndex(({ text }) => regexp.test(text));
    if (index >= 0) {
      const { text } = lines[index]!;
      const wanted = settings.backrefs === true ? expandBackreferences(line, regexp, text) : line;
      return text === wanted ? { state: "up_to_date" } : { state: "other", index, text, wanted };
    }
    // Backreferences cannot be expanded without a match, so the file is left unchanged.
    if (settings.backrefs === true) return { state: "up_to_date" };
  }
  return lines.some(({ text }) => text === settings.line) ? { state: "up_to_date" } : { state: "missing" };
}

/**
 * Returns the new text of each line to replace, by index. If `regexp` does not match the new line, the preceding match
 * is replaced too, because each later apply would otherwise replace one more.
 */
function listReplacements(
  lines: readonly TextLine[],
  settings: LineEditSettings,
): ReadonlyMap<number, string> {
  const [line, regexp] = [String(settings.line), compileRegexp(String(settings.regexp))];
  const replacements = new Map<number, string>();
  for (const [index, { text }] of [...lines.entries()].reverse()) {
    if (!regexp.test(text)) continue;
    const wanted = settings.backrefs === true ? expandBackreferences(line, regexp, text) : line;
    if (wanted !== text) replacements.set(index, wanted);
    if (regexp.test(wanted)) break;
  }
  return replacements;
}

/** Returns the distinct lines that match a pattern, starting with the last one, which is the line that a step manages. */
export function listMatchingLines(content: Buffer, pattern: string): readonly string[] {
  const regexp = compileRegexp(pattern);
  return [
    ...new Set(
      splitText(content)
        .flatMap(({ text }) => (regexp.test(text) ? [text] : []))
        .reverse(),
    ),
  ];
}

/** Returns `insert_after` if all existing occurrences of the line precede that anchor, and `insert_before` if they follow it. */
export function findMisplacingAnchor(content: Buffer, settings: LineEditSettings): string | undefined {
  const [lines, isOwn] = [splitText(content), createUnwantedLineMatcher(settings)];
  const index =
    typeof settings.insert_after === "string" ? lines.findLastIndex(isOwn) : lines.findIndex(isOwn);
  return index < 0 ? undefined : findViolatedAnchor(lines, index, settings);
}

/** Checks whether the file contains a line that `state = "absent"` would remove. */
export const hasUnwantedLine = (content: Buffer, settings: LineEditSettings): boolean =>
  splitText(content).some(createUnwantedLineMatcher(settings));

const createUnwantedLineMatcher = (settings: LineEditSettings): ((line: TextLine) => boolean) => {
  if (typeof settings.regexp !== "string") return ({ text }) => text === settings.line;
  const regexp = compileRegexp(settings.regexp);
  return ({ text }) => regexp.test(text);
};

/** Returns the content of the file without the lines that `state = "absent"` removes. */
export const removeUnwantedLines = (content: Buffer, settings: LineEditSettings): Buffer => {
  const unwanted = createUnwantedLineMatcher(settings);
  return joinLines(splitText(content).filter((line) => !unwanted(line)));
};

/**
 * Returns the content of the file with the desired line inserted or updated.
 *
 * @param before the line that the previous apply wrote. If it is still in the file, it is replaced, or removed if the
 *   file already contains the desired line.
 */
export function withLine(content: Buffer, settings: LineEditSettings, before: string | undefined): Buffer {
  const lines = splitText(content);
  const found = searchLines(lines, settings);
  const line = String(settings.line);
  const old =
    before === undefined || before === line ? -1 : lines.findLastIndex(({ text }) => text === before);
  if (found.state === "up_to_date") return old < 0 ? content : joinLines(lines.toSpliced(old, 1));
  if (found.state === "other") {
    const texts = listReplacements(lines, settings);
    return joinLines(lines.map((one, i) => (texts.has(i) ? withText(one, texts.get(i)!) : one)));
  }
  return joinLines(
    old >= 0 ? replaceLine(lines, old, line) : insertLine(lines, insertionIndex(lines, settings), line),
  );
}

/**
 * Predicts which lines a `line` step will remove or replace, and whether its `insert_before` or `insert_after` pattern
 * fails to match.
 *
 * @param settings the step's settings, which must not contain unknown values
 */
export function predictEditEffects(
  content: Buffer,
  settings: LineEditSettings,
): { readonly removedLines: readonly string[]; readonly unmatchedAnchor?: "insert_before" | "insert_after" } {
  const lines = splitText(content);
  if (settings.state === "absent")
    return { removedLines: lines.filter(createUnwantedLineMatcher(settings)).map(({ text }) => text) };
  const found = searchLines(lines, settings);
  if (found.state === "other")
    return {
      removedLines: [...listReplacements(lines, settings).keys()]
        .reverse()
        .map((index) => lines[index]!.text),
    };
  if (found.state === "up_to_date") return { removedLines: [] };
  const unmatchedAnchor = findUnmatchedAnchor(lines, settings);
  return { removedLines: [], ...(unmatchedAnchor === undefined ? {} : { unmatchedAnchor }) };
}

/** Returns the first line that an edit adds or replaces, with its surroundings. It is undefined if the edit only removes a line. */
export function findInsertion(content: Buffer, edited: Buffer): Insertion | undefined {
  const before = splitText(content).map(({ text }) => text);
  const after = splitText(edited).map(({ text }) => text);
  const index = after.findIndex((text, i) => text !== before[i]);
  if (index < 0 || after.length < before.length) return undefined;
  return {
    above: after.slice(0, index),
    written: [after[index]!],
    below: after.slice(index + 1),
    replaced: after.length === before.length ? [before[index]!] : [],
  };
}
