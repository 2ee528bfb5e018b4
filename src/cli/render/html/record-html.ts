/** @module Renders a recorded run as a self-contained HTML page, which has the style of a plan and no script. */

import { formatNameList } from "../../../diagnostics/name-list.ts";
import type { ChangeGroup, RunRecord } from "../../../engine/history/index.ts";
import { listExplanations, listRunDetails } from "../../history/record-text.ts";
import historyStyle from "./page/history.css?raw" with { type: "text" };
import pageStyle from "./page/page.css?raw" with { type: "text" };
import { escapeHtml, toCspHash } from "./report-html.ts";

const style = pageStyle + historyStyle;

/** The CSS class of each result. Other results are shown without a colour. */
const resultClasses: ReadonlyMap<string, string> = new Map([
  ["succeeded", "green"],
  ["failed", "red"],
  ["ignored", "yellow"],
  ["restored", "yellow"],
  ["unknown", "yellow"],
  ["drifted", "yellow"],
  ["pending", "cyan"],
  ["unreachable", "magenta"],
]);

export function recordHtml({ summary, changes }: RunRecord): string {
  const title = `Conn3x run ${summary.id}`;
  const details = listRunDetails(summary, formatUtcTime).map(
    ([name, text]) => `<tr><th scope="row">${name}</th><td>${escapeHtml(text)}</td></tr>`,
  );
  const header = `<h1>${escapeHtml(title)}</h1>
<p id="summary"><strong>${escapeHtml(`${summary.operation}: ${summary.status}`)}</strong></p>`;
  const main = `<table>
${details.join("\n")}
</table>
${changes === undefined ? '<p class="notice yellow">The changes of this run cannot be read.</p>' : changesHtml(changes)}`;
  return staticPageHtml(title, header, main);
}

export const formatUtcTime = (time: string): string =>
  `${new Date(time).toISOString().slice(0, 19).replace("T", " ")} UTC`;

/** Renders a page without a script. `title` is text, and the other arguments are HTML. */
export function staticPageHtml(title: string, header: string, main: string): string {
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src ${toCspHash(style)}; base-uri 'none'; form-action 'none'">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escapeHtml(title)}</title>
<style>${style}</style>
</head>
<body>
<header>
${header}
</header>
<main>
${main}
</main>
</body>
</html>
`;
}

function changesHtml(changes: readonly ChangeGroup[]): string {
  if (changes.length === 0) return "";
  const headings = ["Step", "Hosts", "Paths", "Action", "Result", "Reason"].map(
    (name) => `<th scope="col">${name}</th>`,
  );
  const rows = changes.map((group) => {
    const cells = [
      `<code>${escapeHtml(group.step)}</code>`,
      hostsHtml(group.hosts),
      escapeHtml(group.paths?.join(", ") ?? ""),
      escapeHtml(group.action),
      `<span class="result ${resultClasses.get(group.result) ?? "plain"}">${escapeHtml(group.result)}</span>`,
      listExplanations(group).map(escapeHtml).join("<br>"),
    ];
    return `<tr><td>${cells.join("</td><td>")}</td></tr>`;
  });
  return `<section><h2>Changes</h2><table>\n<tr>${headings.join("")}</tr>\n${rows.join("\n")}\n</table></section>`;
}

/** Renders an abbreviated list of hosts. If it is expandable, a click shows all of them. */
export function hostsHtml(hosts: readonly string[], isExpandable = true): string {
  const short = escapeHtml(formatNameList(hosts));
  return hosts.length <= 4 || !isExpandable
    ? short
    : `<details><summary>${short}</summary>${escapeHtml(hosts.join(", "))}</details>`;
}
