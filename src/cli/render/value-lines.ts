/** @module Renders a value as HCL in the style of an OpenTofu plan, with sensitive values hidden. */

import { isBinary } from "../../diagnostics/terminal-text.ts";
import { BigFloat } from "../../values/big-float.ts";
import { isEntries } from "../../values/compact-entries.ts";
import { isIdentifier } from "../../values/lexical-rules.ts";
import { isElements } from "../../values/nested-values.ts";
import type { Path, PathStep } from "../../values/path.ts";
import { isMarked, isNull, isUnknown, type Value } from "../../values/value.ts";
import { type ChangeSymbol, type LineAnnotation, line, type PlanOutputLine } from "./plan-line.ts";

export const knownAfterApply = "(known after apply)";
export const sensitiveText = "(sensitive value)";

/**
 * The functions that format scalar values and map keys. Plan entries that cover several hosts override them to show a
 * placeholder for host-specific values.
 */
export interface ValueFormatter {
  /** Formats a value on one line, or returns undefined if the value needs several lines. */
  readonly leaf: (value: Value, path: Path) => string | undefined;
  readonly key: (key: string) => string;
}

/**
 * The layout of a value in a plan: its path, indentation and change symbol, plus a prefix such as `name = ` and a
 * suffix such as ` -> null`.
 */
export interface ValueLineLayout {
  readonly path: Path;
  readonly depth: number;
  readonly mark: ChangeSymbol;
  readonly before: string;
  readonly after: string;
  readonly note?: LineAnnotation | undefined;
}

export const isHidden = (value: Value): boolean =>
  isMarked(value, "sensitive") || isMarked(value, "ephemeral");

/** Checks whether a string contains a newline and is therefore shown as a heredoc. */
export const isMultiLine = (text: string): boolean => text.includes("\n");

const binaryText = (text: string): string => `(binary, ${byteText(Buffer.byteLength(text))})`;

function byteText(bytes: number): string {
  if (bytes < 1000) return `${bytes} ${bytes === 1 ? "byte" : "bytes"}`;
  const [size, unit] =
    bytes < 1e6 ? [bytes / 1e3, "kB"] : bytes < 1e9 ? [bytes / 1e6, "MB"] : [bytes / 1e9, "GB"];
  return `${size.toFixed(1)} ${unit}`;
}

/** Formats a value on one line. Returns undefined for non-empty collections and multi-line strings. */
export function formatSingleLine(value: Value): string | undefined {
  if (isHidden(value)) return isMarked(value, "sensitive") ? sensitiveText : "(ephemeral value)";
  if (isUnknown(value)) return knownAfterApply;
  const { data } = value;
  if (data === null) return "null";
  if (typeof data === "string") return stringText(data);
  if (typeof data === "boolean" || data instanceof BigFloat) return data.toString();
  if (isElements(data)) return data.length === 0 ? "[]" : undefined;
  return isEntries(data) && data.size === 0 ? "{}" : undefined;
}

function stringText(text: string): string | undefined {
  if (isBinary(text)) return binaryText(text);
  return isMultiLine(text) ? undefined : JSON.stringify(text);
}

export const defaultFormatter: ValueFormatter = { leaf: formatSingleLine, key: String };

/**
 * Renders a whole value rather than a diff. The change symbol (such as `+` or `-`) and the indentation come from
 * `frame`.
 */
export function valueLines(
  value: Value,
  frame: ValueLineLayout,
  formatter: ValueFormatter,
): PlanOutputLine[] {
  const { depth, mark, before, after, note, path } = frame;
  const short = formatter.leaf(value, path);
  if (short !== undefined) return [line(depth, mark, `${before}${short}${after}`, note)];
  const { data } = value;
  if (typeof data === "string") {
    const text = heredocLines(data, depth + 1);
    return [line(depth, mark, `${before}<<-EOT`, note), ...text, line(depth, " ", `EOT${after}`)];
  }
  const [open, close] = isElements(data) ? ["[", "]"] : ["{", "}"];
  const inner = isElements(data) ? elementLines(data, frame, formatter) : entryLines(value, frame, formatter);
  return [line(depth, mark, `${before}${open}`, note), ...inner, line(depth, " ", `${close}${after}`)];
}

/** Returns the lines of a heredoc body. A missing final newline is reported with the same notice that `diff` uses. */
function heredocLines(text: string, depth: number): PlanOutputLine[] {
  const ended = text.endsWith("\n");
  const lines = (ended ? text.slice(0, -1) : text).split("\n").map((content) => line(depth, " ", content));
  return ended ? lines : [...lines, line(depth, " ", "\\ No newline at end of file")];
}

function elementLines(
  elements: readonly Value[],
  { path, depth, mark }: ValueLineLayout,
  formatter: ValueFormatter,
): PlanOutputLine[] {
  return elements.flatMap((element, index) =>
    valueLines(
      element,
      { path: [...path, { index }], depth: depth + 1, mark, before: "", after: "," },
      formatter,
    ),
  );
}

function entryLines(
  value: Value,
  { path, depth, mark }: ValueLineLayout,
  formatter: ValueFormatter,
): PlanOutputLine[] {
  const entries = getEntries(value);
  // A null attribute is unset and therefore omitted, but a null value in a map is a real entry.
  const names = [...entries.keys()].filter((name) => isMap(value) || !isNull(entries.get(name)!)).sort();
  const label = createLabelFormatter(names, isMap(value), formatter);
  return names.flatMap((name) =>
    valueLines(
      entries.get(name)!,
      { path: [...path, toPathStep(value, name)], depth: depth + 1, mark, before: label(name), after: "" },
      formatter,
    ),
  );
}

export const getEntries = ({ data }: Value): ReadonlyMap<string, Value> =>
  isEntries(data) ? data : new Map();

export const isMap = ({ type }: Value): boolean => type.kind === "map";

/** Returns the path segment for `name`, which is a key if `value` is a map and an attribute otherwise. */
export const toPathStep = (value: Value, name: string): PathStep =>
  isMap(value) ? { key: name } : { attribute: name };

/**
 * Creates a function that formats `name = ` labels, padded so that the equals signs of all `names` are aligned. Pass
 * `quoted` for map keys.
 */
export function createLabelFormatter(
  names: readonly string[],
  quoted: boolean,
  { key }: ValueFormatter,
): (name: string) => string {
  const spell = (name: string): string => {
    const text = key(name);
    return quoted || !isIdentifier(text) ? JSON.stringify(text) : text;
  };
  const width = Math.max(0, ...names.map((name) => spell(name).length));
  return (name) => `${spell(name).padEnd(width)} = `;
}
