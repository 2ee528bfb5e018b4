/**
 * @module Renders a plan, drift report or apply result as Markdown for a pull request comment. The comment contains
 * tables of the changed steps, followed by collapsible diffs.
 *
 * GitHub limits a comment to 65,536 characters, so sections that do not fit are omitted and listed by name.
 */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { sanitizeText } from "../../../diagnostics/terminal-text.ts";
import {
  type CircuitPlanSection,
  groupIntoSections,
  type PlanStepRow,
  type RowDiffVariant,
} from "../circuits/row-grouping.ts";
import { stateAppearances } from "../circuits/status-labels.ts";
import { formatSideEffect, lineText, type PlanOutputLine } from "../plan-line.ts";
import { diagnosticAppendices, type ReportAppendix, type RunReport } from "../report.ts";
import { collectHosts, formatHostCount } from "../unrefreshed-hosts.ts";

/** The maximum size of the whole comment, in bytes. */
const maxCommentBytes = 60_000;
/** The combined size limit for all tables, in bytes. The rest of the pull request comment is left for the diffs. */
const maxTotalTableBytes = 40_000;
/** The minimum size budget for each table, in bytes. It applies when the total budget is split among many tables. */
const minTableBytes = 1_000;
/**
 * The number of bytes reserved for the closing notice that lists the sections that did not fit into the pull request
 * comment.
 */
const omissionNoticeBytes = 4_000;
/** The maximum number of hosts that are listed by name in a table cell. */
const maxListedHosts = 12;
/** The maximum number of section names in the "Omitted to fit the size limit" notice. */
const maxListedOmissions = 10;
/** The maximum length, in characters, of a section name in the "Omitted to fit the size limit" notice. */
const maxOmittedNameLength = 40;

/**
 * A section of the Markdown report that may be dropped to meet the size limit. Dropped sections are listed by `name`.
 */
interface MarkdownReportSection {
  readonly name: string;
  readonly text: string;
}

/** Renders a report as Markdown. Each diagnostic appears as a collapsible section that is titled with its summary. */
export function reportMarkdown(report: RunReport, diagnostics: readonly Diagnostic[]): string {
  const sections = groupIntoSections(report.listing, false);
  const parts = [
    ...sections.map((section) => ({
      name: `circuit ${section.circuit}`,
      text: renderTable(section, Math.max(minTableBytes, maxTotalTableBytes / sections.length)),
    })),
    ...(report.risks ? [riskPart(report.risks)] : []),
    ...diagnosticAppendices(diagnostics).map(appendixPart),
    ...sections.flatMap(rowParts),
    ...report.appendices.map(appendixPart),
  ];
  return joinWithinSizeLimit(`### ${report.title}\n\n**${escapeMarkdown(report.summary)}**\n`, parts);
}

/** Joins the parts that fit within the size limit, in order, and appends a notice that names the omitted parts. */
function joinWithinSizeLimit(head: string, parts: readonly MarkdownReportSection[]): string {
  let text = head;
  let room = maxCommentBytes - omissionNoticeBytes - Buffer.byteLength(head);
  const omitted: string[] = [];
  for (const part of parts) {
    const bytes = Buffer.byteLength(part.text) + 1;
    if (bytes > room) omitted.push(part.name);
    else {
      text += `\n${part.text}`;
      room -= bytes;
    }
  }
  if (omitted.length === 0) return text;
  const more = omitted.length - maxListedOmissions;
  const names = omitted
    .slice(0, maxListedOmissions)
    .map((name) => escapeMarkdown(name.slice(0, maxOmittedNameLength)));
  return `${text}\nOmitted to fit the size limit of a comment: ${names.join(", ")}${more > 0 ? ` and ${more} more` : ""}. Use \`-format=html\` for the full report.\n`;
}

function renderTable({ circuit, hosts, tally, rows, folded }: CircuitPlanSection, maxBytes: number): string {
  const head = `#### ${escapeMarkdown(circuit)}${tally && `: ${tally}`}\n\n| | Step | Object | Hosts | Change |\n|---|---|---|---|---|\n`;
  let text = head;
  for (const [i, row] of rows.entries()) {
    const cells = [stateAppearances[row.state].mark, row.name, row.subject, hostsText(row, hosts), row.why];
    const next = `| ${cells.map(escapeMarkdown).join(" | ")} |\n`;
    if (Buffer.byteLength(text + next) > maxBytes)
      return `${text}| | and ${rows.length - i} more rows | | | |\n`;
    text += next;
  }
  return folded === "" ? text : `${text}| | | | | ${escapeMarkdown(folded)} |\n`;
}

function hostsText({ changes }: Pick<PlanStepRow, "changes">, hosts: ReadonlySet<string>): string {
  const names = [...collectHosts(changes)];
  if (names.length <= maxListedHosts) return names.join(" ");
  return names.length === hosts.size
    ? `all ${hosts.size} hosts`
    : `${names.length} of ${formatHostCount(hosts.size)}`;
}

function rowParts(section: CircuitPlanSection): readonly MarkdownReportSection[] {
  const byTitle = Map.groupBy(section.rows, formatRowTitle);
  return section.rows.flatMap((row) => {
    const title = formatRowTitle(row);
    const isAmbiguous = byTitle.get(title)!.length > 1;
    return rowPart(section, row, isAmbiguous ? `${title} on ${hostsText(row, section.hosts)}` : title);
  });
}

const formatRowTitle = ({ state, name, subject }: PlanStepRow): string =>
  `${stateAppearances[state].mark} ${name}: ${subject}`;

/**
 * Returns a collapsible Markdown section with a step's diff, or an empty list if there are no diff lines or side
 * effects to show.
 */
function rowPart(
  section: CircuitPlanSection,
  row: PlanStepRow,
  title: string,
): readonly MarkdownReportSection[] {
  const variants = row.variants.filter(({ body, sideEffects }) => body.length > 0 || sideEffects.length > 0);
  if (variants.length === 0) return [];
  const content = variants.map((variant) => {
    const heading =
      row.variants.length === 1 ? "" : `${escapeMarkdown(`on ${hostsText(variant, section.hosts)}`)}:\n\n`;
    return `${heading}${renderCodeBlock(variantLines(variant), "diff")}`;
  });
  const name = `${section.circuit} / ${row.name}`;
  return [{ name, text: renderCollapsible(title, content.join("\n")) }];
}

const variantLines = ({ body, sideEffects }: RowDiffVariant): readonly string[] => [
  ...sideEffects.map((text) => `! ${formatSideEffect(text)}`),
  ...body.map(diffLine),
];

/**
 * Formats a line for a `diff` code block. A leading `~` becomes `!`, which syntax highlighters recognize as a changed
 * line.
 */
const diffLine = (line: PlanOutputLine): string => lineText(line).replace(/^~/, "!");

const riskPart = (risks: string): MarkdownReportSection => ({
  name: "Changes to review",
  text: `#### Changes to review\n\n${renderCodeBlock(risks.split("\n"), "text")}`,
});

const appendixPart = ({ title, text }: ReportAppendix): MarkdownReportSection => ({
  name: title,
  text: renderCollapsible(title, renderCodeBlock(text.split("\n"), "text")),
});

/**
 * Escapes text from a host or configuration as one line, so that it cannot become a link, mention, image or tag.
 * The result is also safe in a table cell. Source: GitHub Flavored Markdown, "Entity and numeric character references".
 */
export const escapeMarkdown = (text: string): string =>
  sanitizeText(text)
    .replace(/\s+/g, " ")
    .replace(/[^\p{L}\p{N} ,;'"%/=()]/gu, (character) => `&#${character.codePointAt(0)};`);

/** Wraps lines in a code block whose fence is longer than any run of backticks in the content. */
export function renderCodeBlock(lines: readonly string[], language: string): string {
  const shown = lines.map((line) => sanitizeText(line).replace(/\n/g, " "));
  const longest = Math.max(
    2,
    ...shown.flatMap((line) => (line.match(/`+/g) ?? []).map(({ length }) => length)),
  );
  const fence = "`".repeat(longest + 1);
  return `${fence}${language}\n${shown.join("\n")}\n${fence}\n`;
}

/** Wraps content in a `details` element that is collapsed by default. */
const renderCollapsible = (summary: string, content: string): string =>
  `<details><summary>${escapeMarkdown(summary)}</summary>\n\n${content}\n</details>\n`;
