/**
 * @module Renders the value of one setting, or a change to that value, for the default plan output
 * (`-format=circuits`).
 */

import { isBinary } from "../../../diagnostics/terminal-text.ts";
import { isContentPlaceholder, parsePlaceholderSize } from "../../../revision/content-placeholder.ts";
import { containsAnyMark } from "../../../values/marks.ts";
import { isElements } from "../../../values/nested-values.ts";
import { isNull, isUnknown, stringValue, type Value } from "../../../values/value.ts";
import { isHiddenLine, line, type PlanOutputLine } from "../plan-line.ts";
import { textDiff } from "../text-diff.ts";
import { diffLines } from "../value-diff.ts";
import { defaultFormatter, getEntries, isMultiLine, knownAfterApply } from "../value-lines.ts";
import { describeHiding, describeSensitiveChange, formatContentSize } from "./hidden-content-summary.ts";
import { maskChange } from "./masked-text.ts";

/**
 * Returns the lines that show a change to one setting.
 *
 * @param isOnlyChange whether no other setting changes, in which case a diff of `content` needs no heading
 * @param type the resource type, which determines whether `content` is the content of a whole file
 */
export function settingLines(
  name: string,
  old: Value | undefined,
  now: Value | undefined,
  isOnlyChange: boolean,
  type?: string,
): PlanOutputLine[] {
  const [before, after] = [nullToUndefined(old), nullToUndefined(now)];
  if (hasHiddenValue(before) || hasHiddenValue(after)) {
    const masked = before && after && maskChange(before, after);
    if (masked === undefined || masked[0] === masked[1])
      return [line(0, "~", `${name} ${describeSensitiveChange(before, after)}`)];
    return settingLines(name, stringValue(masked[0]), stringValue(masked[1]), isOnlyChange, type);
  }
  const [oldText, newText] = [asString(before), asString(after)];
  const isHiddenText = isContentPlaceholder(before) && (after?.type.kind ?? "string") === "string";
  if (isMultiLineText(oldText) || isMultiLineText(newText) || isHiddenText) {
    const isWholeFile = name === "content" && type !== "conn3x_block";
    const lines = renderTextChange(
      isWholeFile ? oldText : alignFinalNewline(oldText, newText),
      newText,
      after,
    );
    const diff = isWholeFile ? lines : withoutEndOfFileMarker(lines, oldText, newText);
    const label = isOnlyChange && name === "content" ? [] : [line(0, "~", name)];
    return [...label, ...diff.map((each) => ({ ...each, depth: each.depth + label.length }))];
  }
  // If only the type changes, keep the quotes so that the difference is visible, as in `"80" -> 80`.
  if (
    before &&
    after &&
    before.type.kind !== after.type.kind &&
    !isCollection(before) &&
    formatCompactValue(before) === formatCompactValue(after)
  )
    return [
      line(0, "~", `${name} ${defaultFormatter.leaf(before, [])} -> ${defaultFormatter.leaf(after, [])}`),
    ];
  if (isCollection(before ?? after)) {
    const change = formatChange(name, before, after);
    if (change.length <= maxInlineCollectionLength) return [line(0, "~", change)];
  }
  return diffLines(
    before,
    after,
    { path: [{ attribute: name }], depth: 0, label: `${name} `, end: "" },
    compactDiffStyle,
  ).filter((each) => !isHiddenLine(each));
}

/**
 * Gives the old value a final newline if lines are appended to it, so that its unchanged last line is not shown as removed
 * and added.
 */
const alignFinalNewline = (before: string | undefined, after: string | undefined): string | undefined =>
  before &&
  after !== `${before}\n` &&
  !endsWithNewline(before) &&
  after?.includes(`${before}\n`) &&
  !isBinary(after)
    ? `${before}\n`
    : before;

/**
 * Removes the "No newline at end of file" marker from the diff of a value that is not a whole file. If the final newline
 * is the only difference, the marker is reworded instead, because the diff would otherwise show two identical lines.
 */
function withoutEndOfFileMarker(
  lines: readonly PlanOutputLine[],
  before: string | undefined,
  after: string | undefined,
): PlanOutputLine[] {
  const isOnlyDifference = `${before}\n` === after || before === `${after}\n`;
  return lines.flatMap((each) => {
    if (each.mark !== " " || each.text !== "\\ No newline at end of file") return [each];
    return isOnlyDifference ? [{ ...each, text: "\\ No newline at end of value" }] : [];
  });
}

/** The maximum length, in characters, of a line that shows both the old and the new value of a list or map in full. */
export const maxInlineCollectionLength = 100;

const isCollection = (value: Value | undefined): boolean =>
  value !== undefined && !isUnknown(value) && (isElements(value.data) || getEntries(value).size > 0);

export const nullToUndefined = (value: Value | undefined): Value | undefined =>
  value === undefined || isNull(value) ? undefined : value;

export const hasHiddenValue = (value: Value | undefined): boolean =>
  value !== undefined && containsAnyMark(value);

export const asString = (value: Value | undefined): string | undefined =>
  typeof value?.data === "string" ? value.data : undefined;

export const isMultiLineText = (text: string | undefined): boolean =>
  text !== undefined && isMultiLine(text) && !isBinary(text);

/**
 * Returns a diff of two strings, or only their sizes if the new value is unknown, the content is binary or the diff is
 * too large.
 */
export function renderTextChange(
  before: string | undefined,
  after: string | undefined,
  now: Value | undefined,
): PlanOutputLine[] {
  if (now !== undefined && isUnknown(now))
    return [line(0, "~", `${formatContentSize(before ?? "")} -> ${knownAfterApply}`)];
  if ((before !== undefined && isBinary(before)) || (after !== undefined && isBinary(after)))
    return [line(0, "~", `${formatContentSize(before ?? "")} -> ${formatContentSize(after ?? "")}`)];
  if (parsePlaceholderSize(before ?? "") !== undefined)
    return [renderHiddenContent(before!), ...textLines(after ?? "", "+")];
  const lines = textDiff(before ?? "", after ?? "", 0);
  if (lines === undefined)
    return [
      line(
        0,
        "~",
        `${formatContentSize(before ?? "")} -> ${formatContentSize(after ?? "")} (too many changes to show)`,
      ),
    ];
  // A missing final newline is only worth reporting if it differs between the two versions.
  const endsAlike =
    before !== undefined && after !== undefined && endsWithNewline(before) === endsWithNewline(after);
  // The `diff` library emits the same "\ No newline at end of file" marker as diff(1).
  return endsAlike ? lines.filter(({ text }) => !text.startsWith("\\ No newline")) : lines;
}

/** Returns a line such as `(120 bytes on the host, not shown)` for file content that was not downloaded. */
const renderHiddenContent = (placeholder: string): PlanOutputLine =>
  line(0, "-", `(${formatContentSize(placeholder)} on the host, ${describeHiding(placeholder)})`);

const endsWithNewline = (text: string): boolean => text.endsWith("\n");

/** Splits text into plan lines that are prefixed with `mark`. The lines after `maxLines` are only counted. */
export function textLines(text: string, mark: "+" | " ", maxLines = Infinity): PlanOutputLine[] {
  const lines = (text.endsWith("\n") ? text.slice(0, -1) : text).split("\n");
  const more = lines.length - maxLines;
  // Omitting a single line would save no space, because the notice also takes up a line.
  const shown = more > 1 ? lines.slice(0, maxLines) : lines;
  return [
    ...shown.map((each) => line(0, mark, each)),
    ...(more > 1 ? [line(0, mark, "", { text: `${more} more lines (use -expand to show them)` })] : []),
  ];
}

/** Formats a change on one line, such as `groups none -> [ops]`. */
export const formatChange = (name: string, ...sides: readonly (Value | undefined)[]): string =>
  `${name} ${sides.map((one) => (one && !isNull(one) ? formatCompactValue(one) : "none")).join(" -> ")}`;

/** Formats a value on one line without unnecessary quotes, such as `0644` or `[a, b]`. */
export function formatCompactValue(value: Value): string {
  if (containsAnyMark(value)) return "(sensitive)";
  if (isUnknown(value)) return knownAfterApply;
  const { data } = value;
  if (isContentPlaceholder(value)) return `(${formatContentSize(String(data))}, not shown)`;
  if (typeof data === "string")
    return /^[^\s"',]+$/u.test(data) && !isBinary(data) ? data : formatQuotedString(value);
  if (isElements(data)) return `[${data.map(formatCompactValue).join(", ")}]`;
  const entries = [...getEntries(value)].filter(([, inner]) => !isNull(inner));
  if (entries.length > 0)
    return `{ ${entries.map(([name, inner]) => `${name} = ${formatCompactValue(inner)}`).join(", ")} }`;
  return defaultFormatter.leaf(value, []) ?? "{}";
}

const formatQuotedString = (value: Value): string => {
  const text = String(value.data);
  return isBinary(text) ? formatContentSize(text) : JSON.stringify(text);
};

const compactDiffStyle = {
  leaf: (value: Value) => (isMultiLineText(asString(value)) ? undefined : formatLeaf(value)),
  key: String,
  requiresReplace: [],
  drifted: [],
};

/**
 * Formats a scalar or an empty collection. Returns undefined for other collections, which are compared element by
 * element.
 */
const formatLeaf = (value: Value): string | undefined =>
  isElements(value.data) && value.data.length > 0
    ? undefined
    : getEntries(value).size > 0
      ? undefined
      : formatCompactValue(value);
