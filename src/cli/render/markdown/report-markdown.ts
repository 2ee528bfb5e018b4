/**
 * @module A plan, drift or an apply as Markdown, for the comment of a pull request: a table for each circuit, and below it what changes, folded.
 *
 * A comment has at most 65,536 characters on GitHub: what has no room is left out and named.
 */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { sanitizeText } from "../../../diagnostics/terminal-text.ts";
import { groupBy } from "../../../values/group-by.ts";
import { type Form, type Row, type Section, sectionsOf } from "../circuits/group.ts";
import { appearances } from "../circuits/marks.ts";
import { type Line, lineText } from "../line.ts";
import { type Appendix, diagnosticAppendices, type RunReport } from "../report.ts";
import { hostCount, hostsOf } from "../unread-hosts.ts";

/** Bytes of the whole text. */
const mostBytes = 60_000;
/** Bytes of tables, so that something of the differences has room as well. */
const mostOfTables = 40_000;
/** Bytes that each table may have, however many there are. */
const leastOfTable = 1_000;
/** Bytes kept for saying what was left out. */
const reserve = 4_000;
/** More hosts than this are counted. */
const mostHosts = 12;
/** More names than this are counted. */
const mostNames = 10;
/** Characters of a name of something that was left out. */
const longestName = 40;

/** What may be left out, with what names it. */
interface Part {
  readonly name: string;
  readonly text: string;
}

/** @param diagnostics of the run: their summaries are shown, and their texts folded */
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

/** As much as there is room for, in order, and the names of the rest. */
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

/** What changes on the row's hosts; none where the row says it all. */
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

/** `!` is what diff views show a changed line by. */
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

/** Lines as they are, in a block that no line of them ends. */
export function fenced(lines: readonly string[], language: string): string {
  const shown = lines.map((line) => sanitizeText(line).replace(/\n/g, " "));
  const longest = Math.max(
    2,
    ...shown.flatMap((line) => (line.match(/`+/g) ?? []).map(({ length }) => length)),
  );
  const fence = "`".repeat(longest + 1);
  return `${fence}${language}\n${shown.join("\n")}\n${fence}\n`;
}

/** Closed until somebody opens it. */
const folded = (summary: string, content: string): string =>
  `<details><summary>${plainText(summary)}</summary>\n\n${content}\n</details>\n`;
