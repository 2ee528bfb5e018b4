/** @module Renders the status of a workspace as a self-contained HTML page, which has the style of a plan and no script. */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { countHosts, type Finding, type HostState, type HostStatus } from "../../../engine/history/index.ts";
import type { CheckResult, CheckStatus } from "../../../fleet/index.ts";
import {
  countColumns,
  describeHosts,
  describeResult,
  describeTimes,
  formatCircuit,
  formatSubject,
  noChecksText,
} from "../../status/status-text.ts";
import type { WorkspaceStatus } from "../../status/workspace-status.ts";
import { checksChartHtml } from "./checks-chart-html.ts";
import { formatUtcTime, hostsHtml, staticPageHtml } from "./record-html.ts";
import { escapeHtml } from "./report-html.ts";

const stateClasses: Readonly<Record<HostState, string>> = {
  ok: "green",
  drifted: "yellow",
  pending: "cyan",
  unreachable: "magenta",
  failed: "red",
  unknown: "plain",
  uninspected: "plain",
  destroyed: "plain",
};

/** The limits for each check, which keep the page below about a megabyte. */
const maxFindings = 500;
const maxHostNames = 50_000;

/** With more hosts than this, those that differ only in their names share a row. */
const maxSeparateHosts = 200;
const maxProblemsPerHost = 3;

export function statusHtml(status: WorkspaceStatus, now: Date): string {
  const { workspace, hosts, recentChecks, schedules, diagnostics } = status;
  const title = `Conn3x status of the workspace ${workspace}`;
  const header = `<h1>${escapeHtml(title)}</h1>
<time>${formatUtcTime(now.toISOString())}</time>
<p id="summary"><strong>${escapeHtml(describeHosts(hosts))}</strong></p>`;
  const chart =
    recentChecks.length === 0
      ? `<p class="notice plain">${escapeHtml(noChecksText)}</p>`
      : checksChartHtml(recentChecks);
  const parts = [
    ...diagnostics.map(noticeHtml),
    `<section><h2>Recent drift checks</h2>${chart}</section>`,
    ...schedules.map(checkHtml),
    `<section><h2>Hosts</h2>${hostTableHtml(hosts)}</section>`,
  ];
  return staticPageHtml(title, header, parts.join("\n"));
}

function hostTableHtml(hosts: readonly HostStatus[]): string {
  const groups = Map.groupBy(hosts, ({ name, ...rest }) =>
    hosts.length > maxSeparateHosts ? JSON.stringify(rest) : name,
  );
  const rows = [...groups.values()].map((group) => {
    const { state, lastApply, lastCheck, problems } = group[0]!;
    const causes = problems
      .slice(0, maxProblemsPerHost)
      .map(({ step, reason }) => `<p><code>${escapeHtml(step)}</code>: ${escapeHtml(reason)}</p>`);
    const omitted = problems.length - causes.length;
    return [
      hostsHtml(group.map(({ name }) => name)),
      `<span class="result ${stateClasses[state]}">${state}</span>`,
      causes.join("") + (omitted > 0 ? `<small>and ${omitted} more</small>` : ""),
      lastApply
        ? `${formatUtcTime(lastApply.started)}<br><small>${lastApply.result}, run ${escapeHtml(lastApply.id)}</small>`
        : "-",
      lastCheck ? formatUtcTime(lastCheck.started) : "-",
    ];
  });
  return tableHtml("hosts", ["Host", "State", "Cause", "Last apply", "Last check"], rows);
}

const noticeHtml = ({ severity, summary, detail }: Diagnostic): string =>
  `<p class="notice ${severity === "error" ? "red" : "yellow"}"><strong>${escapeHtml(summary)}.</strong> ${escapeHtml(detail)}</p>`;

function checkHtml(check: CheckStatus): string {
  const { name, result, diagnostics } = check;
  return `<section class="check">
<h2>${escapeHtml(`Schedule ${name}: ${describeResult(check)}`)}</h2>
<p class="note">${escapeHtml(describeTimes(check, (time) => `at ${formatUtcTime(time)}`))}</p>
${diagnostics.map(noticeHtml).join("\n")}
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
