/** @module The benchmarks that have budgets. `npm run bench` runs all of them, in this order. */

import { tofuBenchmark } from "./baseline/tofu-benchmark.ts";
import { bulkBenchmark } from "./bulk/bulk-benchmark.ts";
import { commandsBenchmark } from "./commands-benchmark.ts";
import { editBenchmark } from "./edit-benchmark.ts";
import type { Benchmark } from "./figure.ts";
import { fleetBenchmark } from "./fleet/fleet-benchmark.ts";
import { zonesBenchmark } from "./fleet/zones-benchmark.ts";
import { kindsBenchmark } from "./kinds/kinds-benchmark.ts";
import { accountsBenchmark } from "./peers/accounts-benchmark.ts";
import { budgetBenchmark } from "./peers/budget.ts";
import { scaleBenchmark } from "./scale.ts";
import { stackBenchmark } from "./stack/stack-benchmark.ts";

export const benchmarks: Readonly<Record<string, Benchmark>> = {
  accounts: accountsBenchmark,
  bulk: bulkBenchmark,
  budget: budgetBenchmark,
  edit: editBenchmark,
  kinds: kindsBenchmark,
  scale: scaleBenchmark,
  commands: commandsBenchmark,
  fleet: fleetBenchmark,
  zones: zonesBenchmark,
  stack: stackBenchmark,
  tofu: tofuBenchmark,
};
