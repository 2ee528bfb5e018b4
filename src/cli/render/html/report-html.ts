/**
 * @module Renders a plan, drift report or apply result as a self-contained HTML page. The content security policy
 * allows only the page's own style and script, by hash, so text from a host can neither run code nor trigger a request.
 * Source: https://www.w3.org/TR/CSP3/
 */
import { hash } from "node:crypto";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import {
  escapeCiCommandsInHtml,
  escapeCiCommandsInJson,
  sanitizeText,
} from "../../../diagnostics/terminal-text.ts";
import { renderSections } from "../circuits/plan-sections.ts";
import { diagnosticAppendices, plainStyle, type ReportAppendix, type RunReport } from "../report.ts";
import circuitStyle from "./page/circuit.css?raw" with { type: "text" };
import pageStyle from "./page/page.css?raw" with { type: "text" };
import script from "./page/page.js?raw" with { type: "text" };
import { buildPageData, toEmbeddedJson } from "./page-data.ts";

const style = pageStyle + circuitStyle;

/** The maximum number of characters in a block of preformatted text. */
const maxPreformattedLength = 300_000;
/**
 * The number of errors and warnings that are shown individually. The rest are collapsed into one notice so that they do
 * not push the results off the screen.
 */
const maxSeparateDiagnostics = 4;

/**
 * Renders a report and the diagnostics of its run as an HTML page.
 *
 * @param time the creation time that the page displays
 */
export function reportHtml(report: RunReport, diagnostics: readonly Diagnostic[], time: Date): string {
  const { title, summary, listing, appendices } = report;
  const data = buildPageData(listing);
  const omitted = `<p class="notice">The diffs of ${data.omitted} instances are omitted to keep this page small.</p>`;
  // The summary precedes the data so that the browser can display it while the data is still loading.
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${buildContentSecurityPolicy()}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escapeHtml(`${title}: ${summary}`)}</title>
<style>${style}</style>
</head>
<body>
<header>
<h1>${escapeHtml(title)}</h1>
<time datetime="${time.toISOString()}">${time.toISOString().slice(0, 16).replace("T", " ")} UTC</time>
<p id="summary">${escapeHtml(summary).replace(/^.*?[.!](?= |$)/, "<strong>$&</strong>")}</p>
</header>
<main>
${diagnosticsHtml(diagnostics)}${data.omitted === 0 ? "" : omitted}
${filterControlsHtml}
<div id="circuits">${renderPreformatted(renderSections(listing, { ...plainStyle, width: 120 }))}</div>
${appendices.map((one) => `<section><h2>${escapeHtml(one.title)}</h2>${renderPreformatted(one.text)}</section>`).join("\n")}
</main>
<dialog aria-labelledby="detail-title"><div class="sheet"><header><h2 id="detail-title"></h2><button type="button" id="close">Close</button></header><div id="detail"></div></div></dialog>
<script type="application/json" id="data">${escapeCiCommandsInJson(toEmbeddedJson(data))}</script>
<script type="module">${script}</script>
</body>
</html>
`;
}

/**
 * The filter form, which is hidden until the script runs. If scripts are blocked, as in many CI artifact viewers, the
 * page shows the plan as plain text.
 */
const filterControlsHtml = `<form id="filters" role="search" hidden>
<label>Search <input type="search" name="text" placeholder="path or text" aria-keyshortcuts="/"></label>
<label>Host <input type="search" name="host" placeholder="web*, !web3" autocapitalize="none"></label>
<label>Step <select name="step"><option value="">all</option></select></label>
<label>Reason <select name="why"><option value="">all</option></select></label>
<div class="options"><span id="states" role="group" aria-label="Filter by status"></span>
<span class="options"><label><input type="checkbox" name="changes" checked> Show changes only</label>
<label><input type="checkbox" name="fold"> Group identical hosts</label></span></div>
</form>
<p id="status" role="status"></p>`;

/** Returns the source expression that allows an inline style or script in a content security policy. */
export const toCspHash = (text: string): string => `'sha256-${hash("sha256", text, "base64")}'`;

const buildContentSecurityPolicy = (): string =>
  `default-src 'none'; style-src ${toCspHash(style)}; script-src ${toCspHash(script)}; base-uri 'none'; form-action 'none'; require-trusted-types-for 'script'`;

function diagnosticsHtml(diagnostics: readonly Diagnostic[]): string {
  const all = diagnosticAppendices(diagnostics);
  const more = all.slice(maxSeparateDiagnostics);
  const rest = {
    title: `${more.length} more errors and warnings`,
    text: more.map(({ title, text }) => `${title}\n\n${text}`).join("\n\n"),
    isError: more.some(({ isError }) => isError),
  };
  return (more.length > 1 ? [...all.slice(0, maxSeparateDiagnostics), rest] : all)
    .map(renderNotice)
    .join("\n");
}

const renderNotice = ({ title, text, isError }: ReportAppendix): string =>
  `<details class="notice ${isError ? "red" : "yellow"}"><summary>${escapeHtml(title)}</summary>${renderPreformatted(text)}</details>`;

function renderPreformatted(text: string): string {
  const more = text.length - maxPreformattedLength;
  return `<pre>${escapeHtml(text.slice(0, maxPreformattedLength))}${more > 0 ? `\n(${more} more characters omitted)` : ""}</pre>`;
}

/** Escapes untrusted text for the content of an element. The result is not safe in an attribute. */
export const escapeHtml = (text: string): string =>
  escapeCiCommandsInHtml(
    sanitizeText(text).replace(/[&<>]/g, (character) => `&#${character.charCodeAt(0)};`),
  );
