/** @module Formats the table of headline figures in the README. */
import { findRow, formatSeconds, medians, type Results } from "./results.ts";

const tools = ["Conn3x", "pyinfra", "Mitogen", "Ansible"];

const cases = [
  { title: "8 hosts, no changes", size: 8, delay: 0, scenario: "no-op" },
  { title: "8 hosts, first apply", size: 8, delay: 0, scenario: "first" },
  { title: "1 host, 50 ms latency, no changes", size: 1, delay: 50, scenario: "no-op" },
  { title: "1 host, 50 ms latency, first apply", size: 1, delay: 50, scenario: "first" },
] as const;

/** Returns the median time of each tool in each case, in milliseconds. */
function listTimes({ samples }: Results) {
  const rows = medians(samples);
  return cases.map((one) => ({
    title: one.title,
    times: tools.map((tool) => findRow(rows, { ...one, tool })!.elapsed),
  }));
}

const tableHead = `| Scenario | ${tools.join(" | ")} |\n|---|${"--:|".repeat(tools.length)}\n`;

/** Returns the text of a page with the rows of its summary table regenerated. */
export function withSummaryTable(page: string, results: Results): string {
  const [before, after] = page.split(tableHead);
  if (after === undefined) throw new Error("The page has no summary table.");
  const rows = listTimes(results).map(
    ({ title, times }) => `| ${title} | ${times.map((time) => `${formatSeconds(time)} s`).join(" | ")} |\n`,
  );
  return before + tableHead + rows.join("") + after.replace(/^(?:\|.*\n)*/, "");
}
