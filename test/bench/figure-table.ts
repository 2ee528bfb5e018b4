/** @module Evaluates figures against their budgets and an earlier build, and formats them for the terminal and the documentation. */
import type { Figure } from "./figure.ts";
import { median } from "./measure.ts";

/** The saved result of one benchmark, in `test/bench/results/NAME.json`. */
export interface SavedFigures {
  /** The date of the latest measurement, as `YYYY-MM-DD`. */
  readonly date: string;
  readonly figures: readonly Figure[];
}

/** Returns the median of the ratios of each pair, which a change in the machine's speed between rounds does not affect. */
const medianRatio = (values: readonly number[], references: readonly number[]): number =>
  median(values.map((value, round) => value / references[round]!));

/** Returns whether the median ratio to the reference, or the median value without one, exceeds the budget. */
function exceedsBudget({ values, reference, budget }: Figure): boolean {
  if (budget === undefined) return false;
  const result = reference === undefined ? median(values) : medianRatio(values, reference.values);
  // A missing measurement results in NaN, which must not pass.
  return !(result <= budget);
}

/** The largest ratio to the earlier build that counts as the noise of a measurement. */
const maxRatioToPrevious = 1.1;

/** Returns whether a figure fails the run. It is compared with the earlier build if that was measured, and otherwise with its budget. */
export function failsRun(figure: Figure): boolean {
  if (figure.previous === undefined) return exceedsBudget(figure);
  return !(medianRatio(figure.values, figure.previous) <= maxRatioToPrevious);
}

const formatNumber = (value: number): string =>
  value.toLocaleString(
    "en",
    Math.abs(value) < 1000 ? { maximumSignificantDigits: 3 } : { maximumFractionDigits: 0 },
  );

const formatMedian = (values: readonly number[], unit: string): string =>
  `${formatNumber(median(values))} ${unit}`.trimEnd();

function formatBudget(figure: Figure): string | undefined {
  const { budget, reference, unit } = figure;
  if (budget === undefined) return undefined;
  const text = reference ? formatNumber(budget) : formatMedian([budget], unit);
  return exceedsBudget(figure) ? `${text} (**missed**)` : text;
}

function formatChange(figure: Figure): string | undefined {
  if (figure.previous === undefined) return undefined;
  const change = medianRatio(figure.values, figure.previous) - 1;
  const text = change.toLocaleString("en", { style: "percent", signDisplay: "exceptZero" });
  return failsRun(figure) ? `${text} (**regressed**)` : text;
}

type Column = readonly [heading: string, cell: (figure: Figure) => string | undefined];

const resultColumns: readonly Column[] = [
  ["Measurement", ({ name }) => name],
  ["Earlier build", ({ previous, unit }) => previous && formatMedian(previous, unit)],
  ["Conn3x", ({ values, unit }) => formatMedian(values, unit)],
  [
    "Reference",
    ({ reference, unit }) => reference && `${reference.name}: ${formatMedian(reference.values, unit)}`,
  ],
  ["Ratio", ({ values, reference }) => reference && medianRatio(values, reference.values).toFixed(2)],
];

const allColumns: readonly Column[] = [...resultColumns, ["Budget", formatBudget], ["Change", formatChange]];

/** Formats figures as a Markdown table. Columns without any value are omitted. */
export function formatFigureTable(figures: readonly Figure[], columns = allColumns): string {
  const used = columns.filter(([, cell]) => figures.some((figure) => cell(figure) !== undefined));
  const rows = [
    used.map(([heading]) => heading),
    used.map((_, index) => (index === 0 ? "---" : "--:")),
    ...figures.map((figure) => used.map(([, cell]) => cell(figure) ?? "")),
  ];
  return rows.map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}

/** Returns the page with the table of a benchmark. `budget` only detects regressions, so it is not in the documentation. */
export function getFigurePagePath(name: string): string {
  if (name === "budget") return "test/bench/README.md";
  return ["accounts", "bulk", "scale", "stack"].includes(name)
    ? "docs/benchmarks.md"
    : "docs/dev/benchmarks.md";
}

/**
 * Returns the text of a page with new content between the two comments that enclose a benchmark's table.
 * @throws Error if the page lacks these comments
 */
export function withGeneratedText(page: string, name: string, text: string): string {
  const [opening, closing] = [`<!-- generated: ${name} -->\n`, "<!-- end of generated table -->\n"];
  const start = page.indexOf(opening);
  const end = page.indexOf(closing, start);
  if (start < 0 || end < 0) throw new Error(`The page has no table for the benchmark "${name}".`);
  return `${page.slice(0, start + opening.length)}\n${text}\n${page.slice(end)}`;
}

/** Returns the text of a page with the table of one benchmark regenerated. The manual omits the budgets. */
export function withFigureTable(page: string, name: string, { date, figures }: SavedFigures): string {
  // A run with `--only` keeps the other rows, which may have another number of rounds.
  const counts = [...new Set(figures.map(({ values }) => values.length))].sort((a, b) => a - b);
  const rounds = counts.join(" or ");
  const origin = rounds === "1" ? "from a single round" : `the medians of ${rounds} rounds`;
  const table = formatFigureTable(
    figures,
    getFigurePagePath(name).startsWith("docs/") ? resultColumns : allColumns,
  );
  return withGeneratedText(
    page,
    name,
    `${table}\n\nThese figures are ${origin} of \`npm run bench -- ${name}\` on ${date}.\n`,
  );
}
