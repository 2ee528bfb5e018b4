/**
 * @module The plan of circuits as text: for each circuit its steps and handlers in their order, what happens to them,
 * where, and why.
 *
 * ```
 * web    3 of 12 hosts change
 *
 *   ~ config   file /etc/web.conf   web1 web2 web3   content edited
 *       - workers = 4
 *       + workers = 8
 * ```
 */
import type { Colors } from "picocolors/types";
import { displayWidth, visible, wrap } from "../../../diagnostics/visible.ts";
import type { Line } from "../line.ts";
import { hostCount, hostsOf } from "../unread-hosts.ts";
import { type Form, type Listing, type Row, type Section, sectionsOf } from "./group.ts";
import { appearances } from "./marks.ts";

export interface SectionOptions {
  readonly colors: Colors;
  readonly width: number;
  readonly expand: boolean;
}

/** Columns of the names of hosts in a row; with more they are counted there, and named below. */
const hostColumns = 28;
/** More hosts than this are counted below, too. */
const mostHosts = 20;
/** More forms of one step than this are counted. */
const mostForms = 5;
/** Lines about other objects that a step changes as well. */
const mostBesides = 40;

/** @returns empty where nothing is to be shown */
export function renderSections(listing: Listing, options: SectionOptions): string {
  return sectionsOf(listing, options.expand)
    .map((section) => renderSection(section, options))
    .join("");
}

function renderSection(section: Section, options: SectionOptions): string {
  const { circuit, tally, rows } = section;
  const { bold } = options.colors;
  const columns = columnsOf(section, options.width);
  const text = rows.map((row) => renderRow(row, section, columns, options)).join("");
  return `\n${bold(visible(circuit))}${tally && `    ${tally}`}\n\n${text}`;
}

interface Columns {
  readonly name: number;
  readonly subject: number;
  readonly hosts: number;
}

/** As wide as most rows need; a longer cell makes its own row break. */
function columnsOf(section: Section, width: number): Columns {
  const widest = (cells: readonly string[], most: number): number =>
    Math.max(0, ...cells.map(displayWidth).filter((cell) => cell <= most));
  const { rows } = section;
  return {
    name: widest(
      rows.map(({ name }) => visible(name)),
      Math.min(width / 4, 50),
    ),
    subject: widest(
      rows.map(({ subject }) => visible(subject)),
      Math.min(width / 2, 100),
    ),
    hosts: widest(
      rows.map((row) => hostsCell(row, section)),
      hostColumns,
    ),
  };
}

function renderRow(row: Row, section: Section, columns: Columns, options: SectionOptions): string {
  const { colors, width } = options;
  const appearance = appearances[row.state];
  const color = appearance.color === "plain" ? String : colors[appearance.color];
  const cells = [visible(row.name), visible(row.subject), hostsCell(row, section)] as const;
  const why = visible(row.why);
  const mark = `  ${color(appearance.mark)} `;
  const name = colors.bold(cells[0]);
  const lines = rowLines(cells, why, columns, width);
  const head = lines.map((line, i) =>
    i > 0
      ? `      ${line}`
      : `${mark}${line.startsWith(cells[0]) ? name + line.slice(cells[0].length) : line}`,
  );
  return [...head, ...hostLines(row, section, options), ...formLines(row, options), ""].join("\n");
}

/** One line; or the reason, or the hosts and the reason, below it. The first starts behind the mark, the others at the body. */
function rowLines(
  [name, subject, hosts]: readonly [string, string, string],
  why: string,
  columns: Columns,
  width: number,
): readonly string[] {
  const start = `${name}${pad(name, columns.name)}  ${subject}`;
  const room = columns.name + 2 + columns.subject;
  const withHosts = `${start}${pad(start, room)}  ${hosts}`;
  const whole = `${withHosts}${pad(withHosts, room + 2 + columns.hosts)}  ${why}`.trimEnd();
  if (displayWidth(whole) + 4 <= width) return [whole];
  if (displayWidth(withHosts) + 4 <= width) return [withHosts, ...hanging(why, 6, width)];
  return [...hanging(start, 6, width), ...hanging(`${hosts}  ${why}`, 6, width)];
}

const pad = (text: string, columns: number): string => " ".repeat(Math.max(0, columns - displayWidth(text)));

/** Lines that end between words; what has no words is not cut. */
const hanging = (text: string, indent: number, width: number): readonly string[] =>
  wrap(text, Math.max(20, width - indent));

/** `web1 web2`, `all 12 hosts`, `all but web9`, `5 of 12 hosts` */
function hostNames({ changes }: Row, { hosts }: Section): string | undefined {
  const names = hostsOf(changes);
  const text = [...names].map(visible).join(" ");
  if (displayWidth(text) <= hostColumns) return text;
  if (names.size === hosts.size) return `all ${hosts.size} hosts`;
  const others = [...hosts].filter((host) => !names.has(host)).map(visible);
  const allBut = `all but ${others.join(" ")}`;
  return displayWidth(allBut) <= hostColumns ? allBut : undefined;
}

/** Returns the hosts of a row, or only their number if {@link hostNames} finds no text that fits into the column. */
const hostsCell = (row: Row, section: Section): string =>
  hostNames(row, section) ?? `${hostsOf(row.changes).size} of ${hostCount(section.hosts.size)}`;

/** The names that the row had no room for. */
function hostLines(row: Row, section: Section, { colors, width, expand }: SectionOptions): readonly string[] {
  const names = [...hostsOf(row.changes)];
  const isCounted = hostNames(row, section) === undefined;
  if (!isCounted || row.forms.length > 1) return [];
  return hanging(namesOf(names, expand), 6, width).map((line) => `      ${colors.dim(line)}`);
}

function namesOf(names: readonly string[], all: boolean): string {
  const shown = all ? names : names.slice(0, mostHosts);
  const more = names.length - shown.length;
  return `${shown.map(visible).join(" ")}${more === 0 ? "" : ` and ${more} more (-expand shows each)`}`;
}

function formLines(row: Row, options: SectionOptions): readonly string[] {
  const { forms } = row;
  if (forms.length === 1) return bodyText(forms[0]!, options);
  const { colors, width } = options;
  const shown = options.expand ? forms : forms.slice(0, mostForms);
  const more = forms.length - shown.length;
  return [
    `      ${colors.dim(`differs by host: ${forms.length} forms`)}`,
    ...shown.flatMap((form) => [
      ...hanging(`on ${namesOf([...hostsOf(form.changes)], options.expand)}:`, 6, width).map(
        (line) => `      ${line}`,
      ),
      ...bodyText(form, options),
    ]),
    ...(more === 0 ? [] : [`      ${colors.dim(`and ${more} more forms (-expand shows each host)`)}`]),
  ];
}

function bodyText({ body, besides }: Form, options: SectionOptions): readonly string[] {
  const shown = options.expand ? besides : besides.slice(0, mostBesides);
  const more = besides.length - shown.length;
  return [
    ...shown.flatMap((text) => broken("      also ", visible(text), "        ", options.width)),
    ...(more > 0 ? [`      also does so with ${more} more (-expand shows them)`] : []),
    ...body.flatMap((line) => bodyLines(line, options)),
  ];
}

/** A line of a difference, coloured as a whole. What does not fit goes on below it, further in and without a mark. */
function bodyLines({ mark, depth, text, note }: Line, { colors, width }: SectionOptions): readonly string[] {
  const indent = `      ${"  ".repeat(depth)}`;
  const color =
    mark === "+" ? colors.green : mark === "-" ? colors.red : mark === "~" ? colors.yellow : colors.dim;
  const lines = broken(`${indent}${mark} `, visible(text), `${indent}    `, width).map((line) =>
    color(line.trimEnd()),
  );
  if (note === undefined) return lines;
  const last = text === "" ? color(`${indent}${mark} `) : `${lines.at(-1)}  `;
  return [...lines.slice(0, -1), last + colors.dim(visible(note.text))];
}

/** Breaks between words and keeps all other blanks: in a file they mean something. */
function broken(start: string, text: string, indent: string, width: number): readonly string[] {
  if (width === Number.POSITIVE_INFINITY) return [start + text];
  const [first, ...words] = text.split(/(?<=\S)(?= )/);
  const lines = [start + first];
  for (const word of words) {
    if (word.trim() === "" || displayWidth(lines.at(-1) + word) <= width) lines[lines.length - 1] += word;
    else lines.push(indent + word.slice(1));
  }
  return lines;
}
