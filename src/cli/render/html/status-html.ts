/** @module Renders the status of a fleet as a self-contained HTML page, which has the style of a plan and no script. */
import type { CheckResult } from "../../../fleet/index.ts";
import { type CheckStatus, countHosts, type Finding } from "../../../fleet/index.ts";
import {
  countColumns,
  describeResult,
  describeTimes,
  formatCircuit,
  formatSubject,
  noChecksText,
} from "../../fleet/status-text.ts";
import { formatUtcTime, hostsHtml, staticPageHtml } from "./record-html.ts";
import { escapeHtml } from "./report-html.ts";

const stateClasses = {
  ok: "green",
  drifted: "yellow",
  pending: "yellow",
  unreachable: "magenta",
  failed: "red",
} as const;

/** The limits for each check, which keep the page below about a megabyte. */
const maxFindings = 500;
const maxHostNames = 50_000;

export function statusHtml(workspace: string, checks: readonly CheckStatus[], now: Date): string {
  const title = `Conn3x status of the workspace ${workspace}`;
  const header = `<h1>${escapeHtml(title)}</h1>\n<time>${formatUtcTime(now.toISOString())}</time>`;
  const empty = `<p class="notice plain">${escapeHtml(noChecksText)}</p>`;
  return staticPageHtml(title, header, checks.map(checkHtml).join("\n") || empty);
}

function checkHtml(check: CheckStatus): string {
  const { name, result, diagnostics } = check;
  const notices = diagnostics.map(
    ({ severity, summary, detail }) =>
      `<p class="notice ${severity === "error" ? "red" : "yellow"}"><strong>${escapeHtml(summary)}.</strong> ${escapeHtml(detail)}</p>`,
  );
  return `<section class="check">
<h2>${escapeHtml(`${name}: ${describeResult(check)}`)}</h2>
<p class="note">${escapeHtml(describeTimes(check, (time) => `at ${formatUtcTime(time)}`))}</p>
${notices.join("\n")}
${result === undefined ? "" : circuitsHtml(result) + findingsHtml(result.findings)}
</section>`;
}

function circuitsHtml(result: CheckResult): string {
  const rows = result.circuits.map(({ circuit }) => {
    const counts = countHosts(result, circuit);
    const cells = countColumns.map((column) =>
      column === "hosts" || counts[column] === 0
        ? String(counts[column])
        : `<span class="result ${stateClasses[column]}">${counts[column]}</span>`,
    );
    return [`<code>${escapeHtml(formatCircuit(circuit))}</code>`, ...cells];
  });
  return tableHtml("counts", ["Circuit", "Hosts", "OK", "Drifted", "Pending", "Unreachable", "Failed"], rows);
}

function findingsHtml(findings: readonly Finding[]): string {
  const shown = findings.slice(0, maxFindings);
  let names = 0;
  const rows = shown.map((finding) => {
    names += finding.hosts.length;
    return [
      `<span class="result ${stateClasses[finding.state]}">${escapeHtml(finding.state)}</span>`,
      `<code>${escapeHtml(formatSubject(finding))}</code>`,
      escapeHtml(finding.reason),
      hostsHtml(finding.hosts, names <= maxHostNames),
    ];
  });
  const isShortened = shown.length < findings.length || names > maxHostNames;
  const note =
    '<p class="note">Some findings or host names are omitted. <code>conn3x status -expand</code> lists all.</p>';
  return tableHtml("findings", ["State", "Step", "Reason", "Hosts"], rows) + (isShortened ? note : "");
}

/** @param rows the cells as HTML */
function tableHtml(name: string, headings: readonly string[], rows: readonly (readonly string[])[]): string {
  if (rows.length === 0) return "";
  const lines = rows.map((cells) => `<tr><td>${cells.join("</td><td>")}</td></tr>`);
  return `<table class="${name}">\n<tr><th scope="col">${headings.join('</th><th scope="col">')}</th></tr>\n${lines.join("\n")}\n</table>\n`;
}
