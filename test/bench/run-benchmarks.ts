/** @module Runs benchmarks that have budgets, prints their figures, and optionally updates their tables. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { checkoutDirectory } from "../support/lab/names.ts";
import { benchmarks } from "./benchmarks.ts";
import type { BenchOptions, Figure } from "./figure.ts";
import {
  failsRun,
  formatFigureTable,
  getFigurePagePath,
  type SavedFigures,
  withFigureTable,
} from "./figure-table.ts";

const commandLineOptions = {
  rounds: { type: "string", default: "5" },
  previous: { type: "string" },
  only: { type: "string" },
  hosts: { type: "string" },
  write: { type: "boolean" },
} as const;

/**
 * Runs the named benchmarks, and sets a failing exit status if a figure fails the run (see {@link failsRun}).
 * @param args the command-line options, which README.md describes
 * @throws Error if an option is invalid, if no case is selected, or if a run fails
 */
export async function runBenchmarks(names: readonly string[], args: string[]): Promise<void> {
  const { values } = parseArgs({ args, options: commandLineOptions });
  if (!/^[1-9]\d*$/.test(values.rounds)) throw new Error("--rounds must be a positive whole number.");
  if (values.hosts !== undefined && (values.write || !/^[1-9]\d*$/.test(values.hosts)))
    throw new Error("--hosts must be a positive whole number, and cannot be combined with --write.");
  const options: BenchOptions = {
    rounds: Number(values.rounds),
    dist: join(checkoutDirectory(), "dist"),
    ...(values.previous !== undefined && { previous: resolve(values.previous) }),
    ...(values.only !== undefined && { only: new RegExp(values.only) }),
    ...(values.hosts !== undefined && { hostCount: Number(values.hosts) }),
  };
  let figureCount = 0;
  for (const name of names) {
    const figures = await benchmarks[name]!(options);
    figureCount += figures.length;
    if (figures.length === 0) continue;
    console.log(`\n${name}:\n\n${formatFigureTable(figures)}`);
    if (figures.some(failsRun)) process.exitCode = 1;
    if (values.write) save(name, figures, options.only !== undefined);
  }
  if (figureCount === 0) throw new Error("No case of the selected benchmarks matches --only.");
}

/** @param isPartial whether to keep the saved figures that this run did not measure */
function save(name: string, measured: readonly Figure[], isPartial: boolean): void {
  const directory = join(checkoutDirectory(), "test/bench/results");
  const file = join(directory, `${name}.json`);
  const kept =
    isPartial && existsSync(file) ? (JSON.parse(readFileSync(file, "utf8")) as SavedFigures).figures : [];
  // The documentation describes only the current build.
  const current = measured.map(({ previous: _, ...figure }) => figure);
  const figures = [...new Map([...kept, ...current].map((figure) => [figure.name, figure])).values()];
  const result: SavedFigures = { date: new Date().toISOString().slice(0, 10), figures };
  mkdirSync(directory, { recursive: true });
  const lines = result.figures.map((figure) => JSON.stringify(figure)).join(",\n");
  writeFileSync(file, `{"date":"${result.date}","figures":[\n${lines}\n]}\n`);
  const page = join(checkoutDirectory(), getFigurePagePath(name));
  writeFileSync(page, withFigureTable(readFileSync(page, "utf8"), name, result));
}
