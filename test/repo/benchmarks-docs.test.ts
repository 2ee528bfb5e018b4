/** Checks that the benchmark numbers in the documentation match the raw results. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { type SavedFigures, withFigureTable } from "../bench/figure-table.ts";
import { findRow, medians, type Results, withResults } from "../bench/peers/results.ts";

const read = (path: string): string => readFileSync(join(import.meta.dirname, "../..", path), "utf8");
const results = JSON.parse(read("test/bench/peers/results.json")) as Results;

test("the tables in docs/benchmarks.md match the raw results", () => {
  const page = read("docs/benchmarks.md");
  expect(page).toContain("\n## Results\n");
  expect(page).toBe(withResults(page, results));
});

test.each(readdirSync(join(import.meta.dirname, "../bench/results")))(
  "the table for %s in docs/benchmarks.md matches the raw results",
  (file) => {
    const page = read("docs/benchmarks.md");
    const saved = JSON.parse(read(`test/bench/results/${file}`)) as SavedFigures;
    expect(page).toBe(withFigureTable(page, file.replace(/\.json$/, ""), saved));
  },
);

test.each([
  ["8 hosts, no changes", 8, 0, "no-op"],
  ["8 hosts, first apply", 8, 0, "first"],
  ["1 host, 50 ms latency, no changes", 1, 50, "no-op"],
  ["1 host, 50 ms latency, first apply", 1, 50, "first"],
] as const)(
  "the row %j of the comparison page shows the measured medians",
  (title, size, delay, scenario) => {
    const rows = medians(results.samples);
    const cells = ["Conn3x", "pyinfra", "Mitogen", "Ansible"].map((tool) => {
      const seconds = findRow(rows, { size, delay, scenario, tool })!.elapsed / 1000;
      return `${seconds.toFixed(seconds < 10 ? 2 : 1)} s`;
    });
    expect(read("docs/concepts/comparison.md")).toContain(`| ${title} | ${cells.join(" | ")} |`);
  },
);
