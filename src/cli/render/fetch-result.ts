/** @module Formats the results of `conn3x fetch`. Text is printed as each host finishes, and JSON once at the end. */
import type { Colors } from "picocolors/types";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { diagnosticJson } from "../../diagnostics/json.ts";
import { sanitizeLine, shortenLongWords } from "../../diagnostics/terminal-text.ts";
import type { HostFolder, UncopiedEntry } from "../fetch/host-folder.ts";
import { formatBytes } from "./format-bytes.ts";

/** The result of fetching from one host. */
export interface FetchResult {
  readonly circuit: string;
  readonly host: string;
  /** `skipped` is an unreachable host with `on_unreachable = "skip"`. `cancelled` is a host not started before Ctrl-C. */
  readonly outcome: "done" | "failed" | "skipped" | "cancelled";
  readonly folder: Pick<HostFolder, "path" | "copied" | "ignored" | "failed">;
}

/** The number of failed entries, and of ignored entries, that the text output lists for each host. */
const maxListedEntries = 10;

export function fetchResultText(
  { host, outcome, folder }: FetchResult,
  { bold, green, red }: Colors,
): string {
  const title = bold(`${sanitizeLine(host)}:`);
  if (outcome === "skipped") return `${title} unreachable, skipped\n`;
  const { path, copied, ignored, failed } = folder;
  const files = `${copied.length} ${copied.length === 1 ? "file" : "files"}`;
  const bytes = copied.reduce((sum, { size }) => sum + size, 0);
  const summary =
    copied.length === 0 ? "no files" : `${files} (${formatBytes(bytes)}) in ${sanitizeLine(path)}`;
  return [
    `${title} ${outcome === "done" ? green(outcome) : red(outcome)}, ${summary}\n`,
    ...listEntries("failed", failed),
    ...listEntries("ignored", ignored),
  ].join("");
}

function listEntries(label: string, entries: readonly UncopiedEntry[]): readonly string[] {
  const shown = entries
    .slice(0, maxListedEntries)
    .map(({ path, reason }) => `  ${label} ${shortenLongWords(sanitizeLine(`${path}: ${reason}`), 200)}\n`);
  const rest = entries.length - shown.length;
  return rest === 0 ? shown : [...shown, `  ${label} ${rest} more (-json lists all entries)\n`];
}

export const fetchResultJson = (
  results: readonly FetchResult[],
  diagnostics: readonly Diagnostic[],
): string =>
  JSON.stringify(
    {
      format_version: "1.0",
      hosts: results.map(({ host, circuit, outcome, folder: { path, copied, ignored, failed } }) => ({
        host,
        circuit,
        outcome,
        directory: path,
        files: copied,
        ignored,
        failed,
      })),
      diagnostics: diagnostics.map(diagnosticJson),
    },
    undefined,
    2,
  );
