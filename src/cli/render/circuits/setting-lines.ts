/**
 * @module How one setting's value, or its change, is shown in the plan of circuits.
 */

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

/** Lines of a new text that are shown. */
const shownLines = 6;

/** @param alone whether nothing else changes: a text that does needs no name then */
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

/** Characters up to which a list or map is shown whole, before and after. */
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
  // That the last line has no end is worth a line where that changes.
  const endsAlike = before !== undefined && after !== undefined && endsLine(before) === endsLine(after);
  // The marker comes from the `diff` library, which uses the wording of diff(1).
  return endsAlike ? lines.filter(({ text }) => !text.startsWith("\\ No newline")) : lines;
}

/** @param standIn for what is on the host */
export const notShownLine = (standIn: string): Line =>
  line(0, "-", `(${sizeText(standIn)} on the host, not shown)`);

const endsLine = (text: string): boolean => text.endsWith("\n");

export function textLines(text: string, mark: "+" | " ", whole: boolean): Line[] {
  const lines = (text.endsWith("\n") ? text.slice(0, -1) : text).split("\n");
  const more = whole ? 0 : lines.length - shownLines;
  // One line is as long as the line that says that it is left out.
  const shown = more > 1 ? lines.slice(0, shownLines) : lines;
  return [
    ...shown.map((each) => line(0, mark, each)),
    ...(more > 1 ? [line(0, mark, "", { text: `${more} more lines (use -expand to show them)` })] : []),
  ];
}

/** A value without HCL's punctuation where none is needed: `0644`, `[a, b]`. */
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

/** Collections with elements are compared element by element. */
const leafOf = (value: Value): string | undefined =>
  isElements(value.data) && value.data.length > 0
    ? undefined
    : entriesOf(value).size > 0
      ? undefined
      : wordsOf(value);
