/**
 * @module Renders the steps and handlers of each circuit as text. If every row fits the width, the rows form a table:
 *
 * ```
 * web    3 of 12 hosts will change
 *
 *   + config  file /etc/web.conf  web1 web2 web3  will be created
 *       + workers = 8
 * ```
 *
 * Otherwise only the names are aligned, and a row that does not fit continues on a second line:
 *
 * ```
 *   + config  file /etc/web.conf
 *       on web1 web2 web3: will be created
 *   + tools   package jq  on web1: will be created
 * ```
 */
import type { Colors } from "picocolors/types";
import { displayWidth, sanitizeText } from "../../../diagnostics/terminal-text.ts";
import { formatSideEffect, type PlanOutputLine } from "../plan-line.ts";
import { collectHosts, formatHostCount } from "../unrefreshed-hosts.ts";
import {
  type CircuitPlanSection,
  type DescribedInstanceList,
  groupIntoSections,
  type PlanStepRow,
  type RowDiffVariant,
} from "./row-grouping.ts";
import { stateAppearances } from "./status-labels.ts";
import { wrapPlanLine } from "./wrap-plan-line.ts";

export interface PlanSectionRenderOptions {
  readonly colors: Colors;
  readonly width: number;
  readonly expand: boolean;
}

/**
 * The maximum width of the hosts column in a plan, in characters. If the host names do not fit, the column shows a
 * count and the names are listed on the next line.
 */
const maxHostColumnWidth = 28;
/** The maximum number of host names that the plan lists under a step, unless `-expand` is set. */
const maxListedHosts = 20;
/** The maximum number of distinct diffs to show for a step whose diff varies by host, unless `-expand` is set. */
const maxListedVariants = 5;
/**
 * The maximum number of side effects, such as extra package removals, to list with each diff unless `-expand` is set.
 */
const maxListedSideEffects = 40;

/**
 * Renders the changed steps and handlers as text, under a heading for each `circuit` block. Returns an empty string if
 * there is nothing to show.
 */
export function renderSections(listing: DescribedInstanceList, options: PlanSectionRenderOptions): string {
  const maxVariants = options.expand ? undefined : maxListedVariants;
  const sections = groupIntoSections(listing, options.expand, maxVariants).map((section) => ({
    section,
    columns: measureColumns(section, options.width),
  }));
  const isTable = sections.every(({ section, columns }) =>
    section.rows.every((row) => markWidth + displayWidth(tableLine(row, section, columns)) <= options.width),
  );
  return sections
    .map(({ section, columns }) => renderSection(section, { ...columns, isTable }, options))
    .join("");
}

/**
 * The number of characters before the step name in a plan line: two spaces, the change symbol (such as `+`) and another
 * space.
 */
const markWidth = 4;

function renderSection(
  section: CircuitPlanSection,
  layout: RowLayout,
  options: PlanSectionRenderOptions,
): string {
  const circuit = sanitizeText(section.circuit);
  const title = `${circuit}${section.tally && `    ${section.tally}`}`;
  const heading = displayWidth(title) <= options.width ? title : `${circuit}\n${section.tally}`.trimEnd();
  const text = section.rows.map((row) => renderRow(row, section, layout, options)).join("");
  const folded =
    section.folded === ""
      ? []
      : wrapIndented(`${section.folded} (use -expand to list them)`, markWidth, options.width);
  const last = folded.map((line) => `    ${options.colors.dim(line)}\n`).join("");
  return `\n${options.colors.bold(circuit)}${heading.slice(circuit.length)}\n\n${text}${last}`;
}

interface ColumnWidths {
  readonly name: number;
  readonly subject: number;
  readonly hosts: number;
}

interface RowLayout extends ColumnWidths {
  /** Whether every row fits on a single line with all columns aligned. */
  readonly isTable: boolean;
}

/**
 * Computes the column widths of the plan table. Unusually long values are ignored, so they overflow instead of widening
 * the whole column.
 */
function measureColumns(section: CircuitPlanSection, width: number): ColumnWidths {
  const widest = (cells: readonly string[], most: number): number =>
    Math.max(0, ...cells.map(displayWidth).filter((cell) => cell <= most));
  const { rows } = section;
  return {
    name: widest(
      rows.map(({ name }) => sanitizeText(name)),
      Math.min(width / 4, 50),
    ),
    subject: widest(
      rows.map(({ subject }) => sanitizeText(subject)),
      Math.min(width / 2, 100),
    ),
    hosts: widest(
      rows.map((row) => hostsCell(row, section)),
      maxHostColumnWidth,
    ),
  };
}

function renderRow(
  row: PlanStepRow,
  section: CircuitPlanSection,
  layout: RowLayout,
  options: PlanSectionRenderOptions,
): string {
  const { colors, width } = options;
  const appearance = stateAppearances[row.state];
  const color = appearance.color === "plain" ? String : colors[appearance.color];
  const name = sanitizeText(row.name);
  const [first = "", ...rest] = layout.isTable
    ? [tableLine(row, section, layout)]
    : stackedLines(row, section, layout, width);
  const head = [
    `  ${color(appearance.mark)} ${first.startsWith(name) ? colors.bold(name) + first.slice(name.length) : first}`,
    ...rest.map((line) => `      ${line}`),
  ];
  return [...head, ...hostLines(row, section, options), ...renderVariants(row, options), ""].join("\n");
}

function nameAndSubject(row: PlanStepRow, columns: ColumnWidths): string {
  const name = sanitizeText(row.name);
  return `${name}${pad(name, columns.name)}  ${sanitizeText(row.subject)}`;
}

/** Formats a step as one line of the plan table, without the leading change symbol such as `+`. */
function tableLine(row: PlanStepRow, section: CircuitPlanSection, columns: ColumnWidths): string {
  const start = nameAndSubject(row, columns);
  const room = columns.name + 2 + columns.subject;
  const withHosts = `${start}${pad(start, room)}  ${hostsCell(row, section)}`;
  return `${withHosts}${pad(withHosts, room + 2 + columns.hosts)}  ${sanitizeText(row.why)}`.trimEnd();
}

/** Formats a row outside a table. The hosts and the reason move to a second line unless the whole row fits on one. */
function stackedLines(
  row: PlanStepRow,
  section: CircuitPlanSection,
  columns: ColumnWidths,
  width: number,
): readonly string[] {
  const hosts = hostsCell(row, section);
  const second = [hosts && `on ${hosts}`, sanitizeText(row.why)].filter((part) => part !== "").join(": ");
  const first = nameAndSubject(row, columns);
  const whole = `${first}  ${second}`.trimEnd();
  if (markWidth + displayWidth(whole) <= width) return [whole];
  return [first, second].flatMap((text) => (text === "" ? [] : wrapIndented(text, 6, width)));
}

const pad = (text: string, columns: number): string => " ".repeat(Math.max(0, columns - displayWidth(text)));

const wrapIndented = (text: string, indent: number, width: number): readonly string[] =>
  text
    .split("\n")
    .flatMap((line) => wrapPlanLine("", line, "", width - indent))
    .map((line) => line.trim());

/**
 * Formats the hosts that a step affects as `web1 web2`, `all 12 hosts` or `all except web9`. Returns undefined if the
 * text is too wide for the hosts column.
 */
function hostNames({ changes }: PlanStepRow, { hosts }: CircuitPlanSection): string | undefined {
  const names = collectHosts(changes);
  const text = [...names].map(sanitizeText).join(" ");
  if (displayWidth(text) <= maxHostColumnWidth) return text;
  if (names.size === hosts.size) return `all ${hosts.size} hosts`;
  const others = [...hosts].filter((host) => !names.has(host)).map(sanitizeText);
  const allExcept = `all except ${others.join(" ")}`;
  return displayWidth(allExcept) <= maxHostColumnWidth ? allExcept : undefined;
}

/**
 * Returns the host names for a plan row, or a count such as `7 of 12 hosts` if the names do not fit into the column.
 */
const hostsCell = (row: PlanStepRow, section: CircuitPlanSection): string =>
  hostNames(row, section) ?? `${collectHosts(row.changes).size} of ${formatHostCount(section.hosts.size)}`;

/** Returns extra lines that list a step's hosts when the names are too long for the hosts column of the plan. */
function hostLines(
  row: PlanStepRow,
  section: CircuitPlanSection,
  { colors, width, expand }: PlanSectionRenderOptions,
): readonly string[] {
  const names = [...collectHosts(row.changes)];
  const isCounted = hostNames(row, section) === undefined;
  if (!isCounted || row.variants.length > 1) return [];
  return wrapIndented(formatHostList(names, expand), 6, width).map((line) => `      ${colors.dim(line)}`);
}

function formatHostList(names: readonly string[], all: boolean): string {
  const shown = all ? names : names.slice(0, maxListedHosts);
  const more = names.length - shown.length;
  return `${shown.map(sanitizeText).join(" ")}${more === 0 ? "" : ` and ${more} more (use -expand to list them)`}`;
}

function renderVariants(row: PlanStepRow, options: PlanSectionRenderOptions): readonly string[] {
  const { variants, variantCount } = row;
  if (variants.length === 1) return renderVariantBody(variants[0]!, options);
  const { colors, width } = options;
  const more = variantCount - variants.length;
  return [
    `      ${colors.dim(`differs by host (${variantCount} variants)`)}`,
    ...variants.flatMap((variant) => [
      ...wrapIndented(
        `on ${formatHostList([...collectHosts(variant.changes)], options.expand)}:`,
        6,
        width,
      ).map((line) => `      ${line}`),
      ...renderVariantBody(variant, options),
    ]),
    ...(more === 0 ? [] : [`      ${colors.dim(`and ${more} more (use -expand to show all variants)`)}`]),
  ];
}

function renderVariantBody(
  { body, sideEffects }: RowDiffVariant,
  options: PlanSectionRenderOptions,
): readonly string[] {
  const shown = options.expand ? sideEffects : sideEffects.slice(0, maxListedSideEffects);
  const more = sideEffects.length - shown.length;
  return [
    ...shown.flatMap((text) =>
      wrapPlanLine("      ", sanitizeText(formatSideEffect(text)), "        ", options.width),
    ),
    ...(more > 0 ? [`      and ${more} more (use -expand to show all side effects)`] : []),
    ...body.flatMap((line) => renderDiffLine(line, options)),
  ];
}

/**
 * Renders one diff line, coloured by its change symbol (`+`, `-` or `~`). Long text wraps onto indented continuation
 * lines.
 */
function renderDiffLine(
  { mark, depth, text, note }: PlanOutputLine,
  { colors, width }: PlanSectionRenderOptions,
): readonly string[] {
  const indent = `      ${"  ".repeat(depth)}`;
  const color =
    mark === "+" ? colors.green : mark === "-" ? colors.red : mark === "~" ? colors.yellow : colors.dim;
  const plain = wrapPlanLine(`${indent}${mark} `, sanitizeText(text), `${indent}    `, width);
  const lines = plain.map((line) => color(line.trimEnd()));
  if (note === undefined) return lines;
  const noted = colors.dim(sanitizeText(note.text));
  if (text === "") return [color(`${indent}${mark} `) + noted];
  const fits = displayWidth(plain.at(-1)!) + 2 + displayWidth(note.text) <= width;
  return fits ? [...lines.slice(0, -1), `${lines.at(-1)}  ${noted}`] : [...lines, `${indent}    ${noted}`];
}
