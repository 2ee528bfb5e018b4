/** Checks how the benchmarks evaluate budgets, because a mistake there would let a slow build pass. */
import { expect, test } from "vitest";
import type { Figure } from "../bench/figure.ts";
import { exceedsBudget, formatFigureTable } from "../bench/figure-table.ts";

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
  expect(exceedsBudget(input)).toBe(exceeded);
});

test("marks a missed budget in the table", () => {
  expect(formatFigureTable([figure([6], [2], 2)]).split("\n")).toEqual([
    "| Measurement | Conn3x | Reference | Ratio | Budget |",
    "| --- | --: | --: | --: | --: |",
    "| copy | 6 s | scp: 2 s | 3.00 | 2 (**missed**) |",
  ]);
});
