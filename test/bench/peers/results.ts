/** @module The raw benchmark results and the tables generated from them. */
import { withGeneratedText } from "../figure-table.ts";
import { median } from "../measure.ts";
import type { Sample } from "./comparison.ts";
import type { Cost } from "./cost.ts";
import { scenarios } from "./scenarios.ts";

export interface Results {
  /** The date of the measurement, as `YYYY-MM-DD`. */
  readonly date: string;
  readonly machine: string;
  readonly versions: readonly string[];
  readonly samples: readonly Sample[];
}

/** The medians of the samples of one tool in one scenario and setup. */
type Row = Sample & { readonly times: readonly number[] };

export function medians(samples: readonly Sample[]): readonly Row[] {
  const groups = new Map<string, Sample[]>();
  for (const sample of samples) {
    const key = [sample.size, sample.delay, sample.scenario, sample.tool].join();
    groups.getOrInsert(key, []).push(sample);
  }
  return [...groups.values()].map((group) => {
    const of = (figure: keyof Cost) => median(group.map((sample) => sample[figure]));
    const cost = {
      elapsed: of("elapsed"),
      controller: of("controller"),
      hosts: of("hosts"),
      memory: of("memory"),
    };
    return { ...group[0]!, ...cost, times: group.map(({ elapsed }) => elapsed) };
  });
}

export const findRow = (rows: readonly Row[], like: Omit<Sample, keyof Cost>): Row | undefined =>
  rows.find((row) => (["size", "delay", "scenario", "tool"] as const).every((key) => row[key] === like[key]));

export const formatSeconds = (milliseconds: number): string =>
  (milliseconds / 1000).toFixed(milliseconds < 10_000 ? 2 : 1);
const line = (cells: readonly unknown[]): string => `| ${cells.join(" | ")} |`;

/** Formats results as Markdown: the machine, the versions and a table for each measured scenario. */
export function formatResults({ date, machine, versions, samples }: Results): string {
  const rows = medians(samples);
  const columns = Object.entries<(row: Row) => unknown>({
    Hosts: (row) => row.size,
    "Latency (ms)": (row) => row.delay,
    Tool: (row) => row.tool,
    "Time (s)": (row) => formatSeconds(row.elapsed),
    "Relative to Conn3x": (row) =>
      (row.elapsed / findRow(rows, { ...row, tool: "Conn3x" })!.elapsed).toFixed(2),
    "Runs (range in s)": ({ times }) =>
      times.length > 1
        ? `${times.length} (${formatSeconds(Math.min(...times))}–${formatSeconds(Math.max(...times))})`
        : 1,
    "Controller CPU (s)": (row) => formatSeconds(row.controller),
    "Host CPU (s)": (row) => formatSeconds(row.hosts),
    "Memory (MB)": (row) => Math.round(row.memory),
  });
  const tables = Object.entries(scenarios).flatMap(([name, { title }]) => {
    const body = rows
      .filter((row) => row.scenario === name)
      .map((row) => columns.map(([, cell]) => cell(row)));
    const head = [columns.map(([heading]) => heading), columns.map(() => "--:")];
    return body.length === 0 ? [] : [`#### ${title}`, [...head, ...body].map(line).join("\n")];
  });
  const list = versions.map((version) => `- ${version}`).join("\n");
  return `${[`\`npm run bench -- peers\` measured these results on ${date} on a machine with ${machine}. The following versions were used:`, list, ...tables].join("\n\n")}\n`;
}

/** Returns the text of `docs/benchmarks.md` with its results section regenerated. */
export const withResults = (page: string, results: Results): string =>
  withGeneratedText(page, "peers", formatResults(results));
