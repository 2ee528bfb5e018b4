/** Checks that the benchmark numbers in the documentation match the raw results. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { getFigurePagePath, type SavedFigures, withFigureTable } from "../bench/figure-table.ts";
import { type Results, withResults } from "../bench/peers/results.ts";
import { withSummaryTable } from "../bench/peers/summary.ts";

const read = (path: string): string => readFileSync(join(import.meta.dirname, "../..", path), "utf8");
const results = JSON.parse(read("test/bench/peers/results.json")) as Results;

test("the tables in docs/benchmarks.md match the raw results", () => {
  const page = read("docs/benchmarks.md");
  expect(page).toBe(withResults(page, results));
});

test.each(readdirSync(join(import.meta.dirname, "../bench/results")))(
  "the table for %s matches the raw results",
  (file) => {
    const name = file.replace(/\.json$/, "");
    const page = read(getFigurePagePath(name));
    const saved = JSON.parse(read(`test/bench/results/${file}`)) as SavedFigures;
    expect(page).toBe(withFigureTable(page, name, saved));
  },
);

test("the summary in the README matches the raw results", () => {
  expect(read("README.md")).toBe(withSummaryTable(read("README.md"), results));
});
