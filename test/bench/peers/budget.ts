/**
 * @module The performance budgets of a run. CPU time is expressed as a multiple of the baseline ("floor") from the same
 * benchmark, so that the budgets apply on any machine. `test/e2e/budgets.test.ts` covers the costs that can be counted
 * exactly.
 */
import { checkBudget } from "../check-budget.ts";
import type { Sample, SizedSetup } from "./comparison.ts";
import { findRow, medians, roundTrips } from "./results.ts";

const fleet = { size: 8, delay: 0 };
const highLatencyHost = { size: 1, delay: 100 };

export const budgetSetups: readonly SizedSetup[] = [
  { ...highLatencyHost, delay: 0 },
  highLatencyHost,
  fleet,
].map((setup) => ({
  ...setup,
  scenarios: ["no-op"],
}));

/** The time budgets are about 20% above the measured values, and the round trip budgets about 10%. */
const budgets = [
  { scenario: "no-op", controller: 4, hosts: 1, trips: 11 },
  { scenario: "first", controller: 6.8, hosts: 10.2, trips: 31 },
] as const;

/** Checks samples against the budgets. The samples must cover Conn3x and the baseline in {@link budgetSetups}. */
export function checkBudgets(samples: readonly Sample[]): void {
  const rows = medians(samples);
  const floor = findRow(rows, { ...fleet, scenario: "no-op", tool: "floor" })!;
  for (const { scenario, trips, ...limits } of budgets) {
    const ours = (setup: typeof fleet) => findRow(rows, { ...setup, scenario, tool: "Conn3x" })!;
    for (const side of ["controller", "hosts"] as const)
      checkBudget(
        `${scenario}, CPU time of the ${side}`,
        ours(fleet)[side] / floor[side],
        limits[side],
        "× baseline",
      );
    checkBudget(
      `${scenario}, including the login`,
      roundTrips(ours(highLatencyHost), rows)!,
      trips,
      "round trips",
    );
  }
}
