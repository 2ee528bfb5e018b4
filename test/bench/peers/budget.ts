/**
 * @module What a run may cost. Processor time is a multiple of the floor's in the same benchmark, so that the budget holds on
 * any machine. What can be counted exactly is in `test/e2e/budgets.test.ts`.
 */
import { judge } from "../judge.ts";
import type { Sample, SizedSetup } from "./contest.ts";
import { counterpart, medians, roundTrips } from "./results.ts";

const fleet = { size: 8, delay: 0 };
const farHost = { size: 1, delay: 100 };

export const budgetSetups: readonly SizedSetup[] = [{ ...farHost, delay: 0 }, farHost, fleet].map(
  (setup) => ({
    ...setup,
    scenarios: ["no-op"],
  }),
);

/** Times are about a fifth above what was measured, round trips a tenth. */
const budgets = [
  { scenario: "no-op", controller: 4, hosts: 1, trips: 11 },
  { scenario: "first", controller: 6.8, hosts: 10.2, trips: 31 },
] as const;

/** @param samples of Conn3x and the floor in {@link budgetSetups} */
export function judgeBudgets(samples: readonly Sample[]): void {
  const rows = medians(samples);
  const floor = counterpart(rows, { ...fleet, scenario: "no-op", tool: "floor" })!;
  for (const { scenario, trips, ...limits } of budgets) {
    const ours = (setup: typeof fleet) => counterpart(rows, { ...setup, scenario, tool: "Conn3x" })!;
    for (const side of ["controller", "hosts"] as const)
      judge(
        `${scenario}, processor time of the ${side}`,
        ours(fleet)[side] / floor[side],
        limits[side],
        "floors",
      );
    judge(`${scenario}, with the login`, roundTrips(ours(farHost), rows)!, trips, "round trips");
  }
}
