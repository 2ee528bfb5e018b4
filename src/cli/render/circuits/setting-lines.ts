/** @module Renders the value of one setting, or a change to that value, in the `circuits` plan format. */

import { isBinary } from "../../../diagnostics/terminal-text.ts";
import { isOtherContent, sizeOfOtherContent } from "../../../revision/other-content.ts";
import { containsHidden } from "../../../values/marks.ts";
import { isNull, isUnknown, type Value } from "../../../values/value.ts";
import { isElements } from "../../../values/walk.ts";
import { isHiddenLine, type Line, line } from "../line.ts";
import { textDiff } from "../text-diff.ts";
import { diffLines } from "../value-diff.ts";
import { entriesOf, isMultiLine, knownAfterApply, plainSpelling } from "../value-lines.ts";
import { hiddenChange, sizeText } from "./sizes.ts";

/** The number of lines of new content that are shown without `-expand`. */
const shownLines = 6;

/**
 * Returns the lines that show a change to one setting.
 *
 * @param isOnlyChange whether no other setting changes, in which case a diff of `content` needs no heading
 */
export function settingLines(
  name: string,
  old: Value | undefined,
  now: Value | undefined,
  alone: boolean,
): Line[] {
  const [before, after] = [unlessNull(old), unlessNull(now)];
  if (isHidden(before) || isHidden(after)) return [line(0, "~", `${name} ${hiddenChange(before, after)}`)];
  const [oldText, newText] = [textIn(before), textIn(after)];
  if (isLong(oldText) || isLong(newText) || isOtherContent(before)) {
    const diff = textChange(oldText, newText, after);
    const label = alone && name === "content" ? [] : [line(0, "~", name)];
    return [...label, ...diff.map((each) => ({ ...each, depth: each.depth + label.length }))];
  }
  // Only its quotes distinguish a string from a number or a boolean.
  if (
    before &&
    after &&
    before.type.kind !== after.type.kind &&
    !isCollection(before) &&
    wordsOf(before) === wordsOf(after)
  )
    return [line(0, "~", `${name} ${plainSpelling.leaf(before, [])} -> ${plainSpelling.leaf(after, [])}`)];
  if (isCollection(before ?? after)) {
    const [old, now] = [before, after].map((value) => (value === undefined ? "none" : wordsOf(value)));
    const change = `${name} ${old} -> ${now}`;
    if (change.length <= longestCollection) return [line(0, "~", change)];
  }
  return diffLines(
    before,
    after,
    { path: [{ attribute: name }], depth: 0, label: `${name} `, end: "" },
    words,
  ).filter((each) => !isHiddenLine(each));
}

/** The maximum length, in characters, of a line that shows both the old and the new value of a list or map in full. */
const longestCollection = 100;

const isCollection = (value: Value | undefined): boolean =>
  value !== undefined && !isUnknown(value) && (isElements(value.data) || entriesOf(value).size > 0);

export const unlessNull = (value: Value | undefined): Value | undefined =>
  value === undefined || isNull(value) ? undefined : value;

export const isHidden = (value: Value | undefined): boolean => value !== undefined && containsHidden(value);

export const textIn = (value: Value | undefined): string | undefined =>
  typeof value?.data === "string" ? value.data : undefined;

export const isLong = (text: string | undefined): boolean =>
  text !== undefined && isMultiLine(text) && !isBinary(text);

/**
 * Returns a diff of two strings, or only their sizes if the new value is unknown, the content is binary or the diff is
 * too large.
 */
export function textChange(
  before: string | undefined,
  after: string | undefined,
  now: Value | undefined,
): Line[] {
  if (now !== undefined && isUnknown(now))
    return [line(0, "~", `${sizeText(before ?? "")} -> ${knownAfterApply}`)];
  if ((before !== undefined && isBinary(before)) || (after !== undefined && isBinary(after)))
    return [line(0, "~", `${sizeText(before ?? "")} -> ${sizeText(after ?? "")}`)];
  if (sizeOfOtherContent(before ?? "") !== undefined)
    return [notShownLine(before!), ...textLines(after ?? "", "+", true)];
  const lines = textDiff(before ?? "", after ?? "", 0);
  if (lines === undefined)
    return [line(0, "~", `${sizeText(before ?? "")} -> ${sizeText(after ?? "")} (too many changes to show)`)];
  // A missing final newline is only worth reporting if it differs between the two versions.
  const endsAlike = before !== undefined && after !== undefined && endsLine(before) === endsLine(after);
  // The marker comes from the `diff` library, which uses the wording of diff(1).
  return endsAlike ? lines.filter(({ text }) => !text.startsWith("\\ No newline")) : lines;
}

/** Returns a line that reports the size of the content on the host, given the placeholder for that content. */
export const notShownLine = (standIn: string): Line =>
  line(0, "-", `(${sizeText(standIn)} on the host, not shown)`);

const endsLine = (text: string): boolean => text.endsWith("\n");

/** Returns the lines of a string with the given mark. Long content is truncated unless `whole` is true. */
export function textLines(text: string, mark: "+" | " ", whole: boolean): Line[] {
  const lines = (text.endsWith("\n") ? text.slice(0, -1) : text).split("\n");
  const more = whole ? 0 : lines.length - shownLines;
  // Omitting a single line would save no space, because the notice also takes up a line.
  const shown = more > 1 ? lines.slice(0, shownLines) : lines;
  return [
    ...shown.map((each) => line(0, mark, each)),
    ...(more > 1 ? [line(0, mark, "", { text: `${more} more lines (use -expand to show them)` })] : []),
  ];
}

/** Formats a value on one line without unnecessary quotes, such as `0644` or `[a, b]`. */
export function wordsOf(value: Value): string {
  if (containsHidden(value)) return "(sensitive)";
  if (isUnknown(value)) return knownAfterApply;
  const { data } = value;
  if (typeof data === "string")
    return /^[^\s"',]+$/u.test(data) && !isBinary(data) ? data : quotedWords(value);
  if (isElements(data)) return `[${data.map(wordsOf).join(", ")}]`;
  const entries = [...entriesOf(value)].filter(([, inner]) => !isNull(inner));
  if (entries.length > 0)
    return `{ ${entries.map(([name, inner]) => `${name} = ${wordsOf(inner)}`).join(", ")} }`;
  return plainSpelling.leaf(value, []) ?? "{}";
}

const quotedWords = (value: Value): string => {
  const text = String(value.data);
  return isBinary(text) ? sizeText(text) : JSON.stringify(text);
};

const words = {
  leaf: (value: Value) => (isLong(textIn(value)) ? undefined : leafOf(value)),
  key: String,
  requiresReplace: [],
  drifted: [],
};

/**
 * Formats a scalar or an empty collection. Returns undefined for other collections, which are compared element by
 * element.
 */
const leafOf = (value: Value): string | undefined =>
  isElements(value.data) && value.data.length > 0
    ? undefined
    : entriesOf(value).size > 0
      ? undefined
      : wordsOf(value);
