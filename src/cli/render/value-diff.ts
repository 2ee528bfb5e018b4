/**
 * @module Renders the difference between two values in the style of an OpenTofu plan. Multi-line strings appear as a
 * unified diff, and unchanged values are replaced by a count.
 */
import { isBinary } from "../../diagnostics/terminal-text.ts";
import { isEntries } from "../../values/compact-entries.ts";
import { isElements } from "../../values/nested-values.ts";
import { isWithinPath, type Path, pathEquals } from "../../values/path.ts";
import { isNull, isUnknown, type Value } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import {
  type ChangeSymbol,
  hiddenLine,
  type LineAnnotation,
  line,
  type PlanOutputLine,
} from "./plan-line.ts";
import { textDiff } from "./text-diff.ts";
import {
  createLabelFormatter,
  getEntries,
  isHidden,
  isMap,
  isMultiLine,
  knownAfterApply,
  sensitiveText,
  toPathStep,
  type ValueFormatter,
  type ValueLineLayout,
  valueLines,
} from "./value-lines.ts";

/**
 * The formatting functions for a diff, plus the attribute paths to annotate with notes such as "forces replacement".
 */
export interface DiffStyle extends ValueFormatter {
  /** The paths that are annotated with "forces replacement". */
  readonly requiresReplace: readonly Path[];
  /** The paths that are annotated with "changed outside Conn3x". */
  readonly drifted: readonly Path[];
}

/** The placeholder for a value that varies by host in a plan entry that covers several hosts. */
export const differsByHostText = "(differs by host)";

/** The position of a value in a diff: its path, its indentation level and the text around it. */
export interface DiffPosition {
  readonly path: Path;
  readonly depth: number;
  /** The prefix of the value, such as `name = `. It is empty for a list element. */
  readonly label: string;
  /** The suffix of the value, which is a comma for a list element. */
  readonly end: string;
}

/**
 * Returns the lines that show the change from one value to another, or an empty list if the values are equal.
 *
 * @param before the old value, or undefined if the attribute or element is added
 * @param after the new value, or undefined if the attribute or element is removed
 */
export function diffLines(
  before: Value | undefined,
  after: Value | undefined,
  position: DiffPosition,
  style: DiffStyle,
): PlanOutputLine[] {
  if (!valuesDiffer(before, after)) return [];
  if (before === undefined || isNull(before))
    return valueLines(after!, createFrame(position, "+", "", style), style);
  if (after === undefined || isNull(after)) {
    const arrow = position.label === "" ? "" : " -> null";
    return valueLines(before, createFrame(position, "-", arrow, style), style);
  }
  if (isHidden(before) || isHidden(after)) return [changeLine(sensitiveText, position, style)];
  if (isUnknown(after)) return renderChangeToUnknown(before, position, style);
  if (isElements(before.data) && isElements(after.data))
    return listLines(before.data, after.data, position, style);
  if (isEntries(before.data) && isEntries(after.data)) {
    return wrapInBrackets(
      "{",
      "}",
      entryDiffLines(before, after, position.path, position.depth + 1, style),
      position,
      style,
    );
  }
  return changedLeaf(before, after, position, style);
}

/** Checks whether two values differ. A null attribute is considered equal to a missing attribute. */
export function valuesDiffer(before: Value | undefined, after: Value | undefined): boolean {
  if (before === undefined || isNull(before)) return after !== undefined && !isNull(after);
  return after === undefined || !valuesEqual(before, after);
}

/**
 * Returns the diff lines for the changed attributes of an object or entries of a map, followed by a count of the
 * unchanged ones.
 */
export function entryDiffLines(
  before: Value,
  after: Value,
  path: Path,
  depth: number,
  style: DiffStyle,
): PlanOutputLine[] {
  const [old, now] = [getEntries(before), getEntries(after)];
  const all = [...new Set([...old.keys(), ...now.keys()])].sort();
  const names = all.filter((name) => isMap(after) || isSet(old.get(name)) || isSet(now.get(name)));
  const differing = names.filter((name) => valuesDiffer(old.get(name), now.get(name)));
  const label = createLabelFormatter(differing, isMap(after), style);
  const lines = differing.flatMap((name) => {
    const position = { path: [...path, toPathStep(after, name)], depth, label: label(name), end: "" };
    return diffLines(old.get(name), now.get(name), position, style);
  });
  const unchanged = names.length - differing.length;
  return unchanged === 0
    ? lines
    : [...lines, hiddenLine(depth, unchanged, isMap(after) ? "element" : "attribute")];
}

const isSet = (value: Value | undefined): boolean => value !== undefined && !isNull(value);

function renderChangeToUnknown(before: Value, position: DiffPosition, style: DiffStyle): PlanOutputLine[] {
  const short = style.leaf(before, position.path);
  if (short !== undefined) return [changeLine(`${short} -> ${knownAfterApply}`, position, style)];
  const [first, ...rest] = valueLines(
    before,
    createFrame(position, "-", ` -> ${knownAfterApply}`, style),
    style,
  );
  return [{ ...first!, mark: "~" }, ...rest];
}

/** Returns the diff lines for two lists. Elements are compared by position, as they are during planning (rule X3). */
function listLines(
  before: readonly Value[],
  after: readonly Value[],
  position: DiffPosition,
  style: DiffStyle,
): PlanOutputLine[] {
  const depth = position.depth + 1;
  const lines: PlanOutputLine[] = [];
  let unchanged = 0;
  for (let index = 0; index < Math.max(before.length, after.length); index++) {
    const element = { path: [...position.path, { index }], depth, label: "", end: "," };
    const found = diffLines(before[index], after[index], element, style);
    if (found.length === 0) unchanged++;
    lines.push(...found);
  }
  const [only] = lines;
  if (only !== undefined && lines.length === 1 && unchanged === 0 && only.mark === "~") {
    const inline = changeLine(`[ ${only.text.slice(0, -1)} ]`, position, style);
    return [only.note === undefined ? inline : { ...inline, note: only.note }];
  }
  if (unchanged > 0) lines.push(hiddenLine(depth, unchanged, "element"));
  return wrapInBrackets("[", "]", lines, position, style);
}

/** Returns the diff lines for two scalars, or for two values whose types cannot be compared element by element. */
function changedLeaf(
  before: Value,
  after: Value,
  position: DiffPosition,
  style: DiffStyle,
): PlanOutputLine[] {
  const [old, now] = [style.leaf(before, position.path), style.leaf(after, position.path)];
  if (old === differsByHostText && now === differsByHostText)
    return [changeLine(differsByHostText, position, style)];
  if (old !== undefined && now !== undefined) return [changeLine(`${old} -> ${now}`, position, style)];
  if (typeof before.data === "string" && typeof after.data === "string") {
    const hunks = textHunks(before.data, after.data, position.depth + 1);
    if (hunks !== undefined) return wrapInBrackets("<<-EOT", "EOT", hunks, position, style);
  }
  return [
    ...valueLines(before, createFrame(position, "-", "", style), style),
    ...valueLines(after, createFrame(position, "+", "", style), style),
  ];
}

function textHunks(before: string, after: string, depth: number): PlanOutputLine[] | undefined {
  if (!isMultiLine(before) && !isMultiLine(after)) return undefined;
  return isBinary(before) || isBinary(after) ? undefined : textDiff(before, after, depth);
}

const wrapInBrackets = (
  open: string,
  close: string,
  inner: readonly PlanOutputLine[],
  position: DiffPosition,
  style: DiffStyle,
): PlanOutputLine[] => [
  line(position.depth, "~", `${position.label}${open}`, createChangeNote(position.path, style)),
  ...inner,
  line(position.depth, " ", `${close}${position.end}`),
];

const changeLine = (text: string, position: DiffPosition, style: DiffStyle): PlanOutputLine =>
  line(
    position.depth,
    "~",
    `${position.label}${text}${position.end}`,
    createChangeNote(position.path, style),
  );

const createFrame = (
  { path, depth, label, end }: DiffPosition,
  mark: ChangeSymbol,
  after: string,
  style: DiffStyle,
): ValueLineLayout => ({
  path,
  depth,
  mark,
  before: label,
  after: `${after}${end}`,
  note: createChangeNote(path, style),
});

function createChangeNote(path: Path, { requiresReplace, drifted }: DiffStyle): LineAnnotation | undefined {
  const forcesReplacement = requiresReplace.some((position) => pathEquals(position, path));
  const notes = forcesReplacement ? ["forces replacement"] : [];
  if (path.length === 1 && drifted.some((position) => isWithinPath(position, path)))
    notes.push("changed outside Conn3x");
  if (notes.length === 0) return undefined;
  return { text: `# ${notes.join(", ")}`, ...(forcesReplacement && { topic: "replacement" }) };
}
