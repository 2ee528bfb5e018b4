/**
 * @module Renders a plan, drift report or apply result as Markdown for a pull request comment. Each circuit has a
 * table, followed by collapsible diffs.
 *
 * GitHub limits a comment to 65,536 characters, so parts that do not fit are omitted and listed by name.
 */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { sanitizeText } from "../../../diagnostics/terminal-text.ts";
import { groupBy } from "../../../values/group-by.ts";
import { type Form, type Row, type Section, sectionsOf } from "../circuits/group.ts";
import { appearances } from "../circuits/marks.ts";
import { type Line, lineText } from "../line.ts";
import { type Appendix, diagnosticAppendices, type RunReport } from "../report.ts";
import { hostCount, hostsOf } from "../unread-hosts.ts";

/** The maximum size of the whole comment, in bytes. */
const mostBytes = 60_000;
/** The number of bytes that the tables share, which leaves some space for the diffs. */
const mostOfTables = 40_000;
/** The minimum number of bytes that each table may use, regardless of the number of tables. */
const leastOfTable = 1_000;
/** The number of bytes reserved for the notice about omitted parts. */
const reserve = 4_000;
/** The maximum number of hosts that are listed by name in a table cell. */
const mostHosts = 12;
/** The maximum number of omitted parts that are listed by name. */
const mostNames = 10;
/** The maximum length of the name of an omitted part, in characters. */
const longestName = 40;

/** A part of the report that can be omitted, with the name that the omission notice uses for it. */
interface Part {
  readonly name: string;
  readonly text: string;
}

/** Renders a report as Markdown. Each diagnostic appears as a collapsible section that is titled with its summary. */
export function reportMarkdown(report: RunReport, diagnostics: readonly Diagnostic[]): string {
  const sections = sectionsOf(report.listing, false);
  const parts = [
    ...sections.map((section) => ({
      name: `circuit ${section.circuit}`,
      text: table(section, Math.max(leastOfTable, mostOfTables / sections.length)),
    })),
    ...diagnosticAppendices(diagnostics).map(appendixPart),
    ...sections.flatMap(rowParts),
    ...report.appendices.map(appendixPart),
  ];
  return fitting(`### ${report.title}\n\n**${plainText(report.summary)}**\n`, parts);
}

/** Joins the parts that fit within the size limit, in order, and appends a notice that names the omitted parts. */
function fitting(head: string, parts: readonly Part[]): string {
  let text = head;
  let room = mostBytes - reserve - Buffer.byteLength(head);
  const left: string[] = [];
  for (const part of parts) {
    const bytes = Buffer.byteLength(part.text) + 1;
    if (bytes > room) left.push(part.name);
    else {
      text += `\n${part.text}`;
      room -= bytes;
    }
  }
  if (left.length === 0) return text;
  const more = left.length - mostNames;
  const names = left.slice(0, mostNames).map((name) => plainText(name.slice(0, longestName)));
  return `${text}\nOmitted to fit the size limit of a comment: ${names.join(", ")}${more > 0 ? ` and ${more} more` : ""}. Use \`-format=html\` for the full report.\n`;
}

function table({ circuit, hosts, tally, rows }: Section, most: number): string {
  const head = `#### ${plainText(circuit)}${tally && `: ${tally}`}\n\n| | Step | Object | Hosts | Change |\n|---|---|---|---|---|\n`;
  let text = head;
  for (const [i, row] of rows.entries()) {
    const cells = [appearances[row.state].mark, row.name, row.subject, hostsText(row, hosts), row.why];
    const next = `| ${cells.map(plainText).join(" | ")} |\n`;
    if (Buffer.byteLength(text + next) > most) return `${text}| | and ${rows.length - i} more rows | | | |\n`;
    text += next;
  }
  return text;
}

function hostsText({ changes }: Pick<Row, "changes">, hosts: ReadonlySet<string>): string {
  const names = [...hostsOf(changes)];
  if (names.length <= mostHosts) return names.join(" ");
  return names.length === hosts.size
    ? `all ${hosts.size} hosts`
    : `${names.length} of ${hostCount(hosts.size)}`;
}

function rowParts(section: Section): readonly Part[] {
  const byTitle = groupBy(section.rows, titleOf);
  return section.rows.flatMap((row) => {
    const title = titleOf(row);
    const isAmbiguous = byTitle.get(title)!.length > 1;
    return rowPart(section, row, isAmbiguous ? `${title} on ${hostsText(row, section.hosts)}` : title);
  });
}

const titleOf = ({ state, name, subject }: Row): string => `${appearances[state].mark} ${name}: ${subject}`;

/** Returns the collapsible diff for a row, or an empty list if the row has no diff and no side effects. */
function rowPart(section: Section, row: Row, title: string): readonly Part[] {
  const forms = row.forms.filter(({ body, besides }) => body.length > 0 || besides.length > 0);
  if (forms.length === 0) return [];
  const content = forms.map((form) => {
    const heading = row.forms.length === 1 ? "" : `${plainText(`on ${hostsText(form, section.hosts)}`)}:\n\n`;
    return `${heading}${fenced(formLines(form), "diff")}`;
  });
  const name = `${section.circuit} / ${row.name}`;
  return [{ name, text: folded(title, content.join("\n")) }];
}

const formLines = ({ body, besides }: Form): readonly string[] => [
  ...besides.map((text) => `! also ${text}`),
  ...body.map(diffLine),
];

/** Formats a line for a `diff` code block, in which syntax highlighters expect `!` as the mark of a changed line. */
const diffLine = (line: Line): string => lineText(line).replace(/^~/, "!");

const appendixPart = ({ title, text }: Appendix): Part => ({
  name: title,
  text: folded(title, fenced(text.split("\n"), "text")),
});

/**
 * Escapes text from a host or configuration as one line, so that it cannot become a link, mention, image or tag.
 * The result is also safe in a table cell. Source: GitHub Flavored Markdown, "Entity and numeric character references".
 */
export const plainText = (text: string): string =>
  sanitizeText(text)
    .replace(/\s+/g, " ")
    .replace(/[^\p{L}\p{N} ,;'"%/=()]/gu, (character) => `&#${character.codePointAt(0)};`);

/** Wraps lines in a code block whose fence is longer than any run of backticks in the content. */
export function fenced(lines: readonly string[], language: string): string {
  const shown = lines.map((line) => sanitizeText(line).replace(/\n/g, " "));
  const longest = Math.max(
    2,
    ...shown.flatMap((line) => (line.match(/`+/g) ?? []).map(({ length }) => length)),
  );
  const fence = "`".repeat(longest + 1);
  return `${fence}${language}\n${shown.join("\n")}\n${fence}\n`;
}

/** Wraps content in a `details` element that is collapsed by default. */
const folded = (summary: string, content: string): string =>
  `<details><summary>${plainText(summary)}</summary>\n\n${content}\n</details>\n`;
