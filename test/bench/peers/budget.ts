/**
 * @module Checks the time, CPU time and round trips of the peer benchmark's workload against their budgets. Times are
 * compared with the baseline ("floor") from the same round, so that the budgets apply on any machine.
 * `test/e2e/budgets.test.ts` covers the costs that can be counted exactly.
 */
import { join } from "node:path";
import type { Benchmark, Figure } from "../figure.ts";
import { collectSamples } from "./collect-samples.ts";
import type { Sample, SizedSetup } from "./comparison.ts";
import { conn3x } from "./conn3x.ts";
import type { ScenarioName } from "./scenarios.ts";

const fleet: SizedSetup = { size: 8, delay: 0, scenarios: ["no-op"] };
const farHost = { ...fleet, size: 1, delay: 200 };

/** The time in milliseconds for which Conn3x watches the service after starting it. The floor does not. */
const serviceWatch = 1000;

const toolNames = { current: "Conn3x", previous: "Earlier build", floor: "floor" };

/** Returns the samples of one tool and scenario in a setup, one per round. */
type SampleLookup = (setup: SizedSetup) => readonly Sample[];

interface Quantity {
  readonly name: string;
  readonly unit: string;
  readonly setups: readonly SizedSetup[];
  /** Returns one value per round. */
  readonly measure: (lookup: SampleLookup) => readonly number[];
}

const processorTime = (side: "controller" | "hosts"): Quantity => ({
  name: `CPU time of the ${side} with 8 hosts`,
  unit: "s",
  setups: [fleet],
  measure: (lookup) => lookup(fleet).map((sample) => sample[side] / 1000),
});

const timeWithoutWatch: Quantity = {
  name: "time on 8 hosts without the service watch",
  unit: "s",
  setups: [fleet],
  measure: (lookup) =>
    lookup(fleet).map(
      ({ tool, elapsed }) => (elapsed - (tool === toolNames.floor ? 0 : serviceWatch)) / 1000,
    ),
};

const roundTrips: Quantity = {
  name: "including the login",
  unit: "round trips",
  setups: [farHost],
  measure: (lookup) => lookup(farHost).map((sample) => sample.roundTrips!),
};

interface Budget {
  readonly scenario: ScenarioName;
  readonly quantity: Quantity;
  readonly limit: number;
  /** The scenario whose floor the limit is a multiple of. Without it, the limit is absolute. */
  readonly floor?: ScenarioName;
}

const budgets: readonly Budget[] = [
  { scenario: "first", quantity: timeWithoutWatch, limit: 1.5, floor: "first" },
  { scenario: "first", quantity: processorTime("hosts"), limit: 1.4, floor: "first" },
  { scenario: "first", quantity: processorTime("controller"), limit: 6.8, floor: "no-op" },
  { scenario: "first", quantity: roundTrips, limit: 16 },
  { scenario: "no-op", quantity: processorTime("hosts"), limit: 1, floor: "no-op" },
  { scenario: "no-op", quantity: processorTime("controller"), limit: 4, floor: "no-op" },
  { scenario: "no-op", quantity: roundTrips, limit: 11 },
];

const describeBudget = ({ scenario, quantity }: Budget): string =>
  `${scenario === "first" ? "First apply" : "No changes"}, ${quantity.name}`;

export const budgetBenchmark: Benchmark = async ({ rounds, dist, previous, only }) => {
  const selected = budgets.filter((budget) => only?.test(describeBudget(budget)) ?? true);
  if (selected.length === 0) return [];
  const builds = [
    conn3x(join(dist, "conn3x.cjs")),
    ...(previous ? [{ ...conn3x(join(previous, "conn3x.cjs")), name: toolNames.previous }] : []),
  ];
  const setups = [farHost, fleet].filter((setup) =>
    selected.some(({ quantity }) => quantity.setups.includes(setup)),
  );
  const samples = await collectSamples({ builds, peers: [] }, setups, { rounds, patience: Infinity });
  return selected.map((budget) => toFigure(budget, samples, previous !== undefined));
};

function toFigure(budget: Budget, samples: readonly Sample[], hasPrevious: boolean): Figure {
  const { quantity, limit, floor } = budget;
  const measure = (tool: string, scenario = budget.scenario) =>
    quantity.measure(({ size, delay }) =>
      samples.filter(
        (one) => one.tool === tool && one.scenario === scenario && one.size === size && one.delay === delay,
      ),
    );
  const name = floor === budget.scenario ? "floor" : `${floor} floor`;
  return {
    name: describeBudget(budget),
    unit: quantity.unit,
    values: measure(toolNames.current),
    ...(hasPrevious && { previous: measure(toolNames.previous) }),
    ...(floor && { reference: { name, values: measure(toolNames.floor, floor) } }),
    budget: limit,
  };
}
