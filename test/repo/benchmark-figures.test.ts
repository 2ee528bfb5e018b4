/** Checks how the benchmarks evaluate their figures, because a mistake there would let a slow build pass. */
import { expect, test } from "vitest";
import type { Figure } from "../bench/figure.ts";
import { failsRun, formatFigureTable } from "../bench/figure-table.ts";

const figure = (values: number[], references: number[] | undefined, budget: number): Figure => ({
  name: "copy",
  unit: "s",
  values,
  budget,
  ...(references && { reference: { name: "scp", values: references } }),
});

test.each([
  ["a value at the budget", figure([1, 2, 9], undefined, 2), false],
  ["a value above the budget", figure([1, 3, 9], undefined, 2), true],
  ["a ratio at the budget", figure([2, 4, 90], [1, 2, 3], 2), false],
  // The ratio of the two medians is 1.5, whereas the ratios of the pairs are 3, 3 and 0.3.
  ["the ratios of the pairs, not the ratio of the medians", figure([3, 6, 3], [1, 2, 10], 2), true],
  ["a figure without measurements", figure([], [], 2), true],
])("evaluates %s", (_, input, exceeded) => {
  expect(failsRun(input)).toBe(exceeded);
});

test.each([
  ["a missed budget that the earlier build misses as well", [10, 21, 30], [10, 20, 30], false],
  ["a regression within the budget", [1.2, 1.2, 1], [1, 1, 1], true],
  ["a single slow round", [1, 9, 1], [1, 1, 1], false],
  ["an earlier build without measurements", [1], [], true],
])("compares with the earlier build: %s", (_, values, previous, fails) => {
  expect(failsRun({ ...figure(values, undefined, 2), previous })).toBe(fails);
});

test("marks a regression in the table", () => {
  expect(formatFigureTable([{ ...figure([6], undefined, 9), previous: [4] }]).split("\n")).toEqual([
    "| Measurement | Earlier build | Conn3x | Budget | Change |",
    "| --- | --: | --: | --: | --: |",
    "| copy | 4 s | 6 s | 9 s | +50% (**regressed**) |",
  ]);
});

test("marks a missed budget in the table", () => {
  expect(formatFigureTable([figure([6], [2], 2)]).split("\n")).toEqual([
    "| Measurement | Conn3x | Reference | Ratio | Budget |",
    "| --- | --: | --: | --: | --: |",
    "| copy | 6 s | scp: 2 s | 3.00 | 2 (**missed**) |",
  ]);
});
