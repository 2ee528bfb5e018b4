/** @module Starts the lab, runs the workload with each tool in each setup, and stops the lab. */
import { join } from "node:path";
import { openLab } from "../../support/lab/lab.ts";
import { checkoutDirectory } from "../../support/lab/names.ts";
import { createBaselines } from "./baseline.ts";
import { type Comparison, runComparison, type Sample, type SizedSetup } from "./comparison.ts";
import type { Tool } from "./tool.ts";

/**
 * Returns the samples of all runs, and logs each one to standard error.
 * @param builds the builds of Conn3x. The floor runs after each run of the first one.
 * @throws Error if a run fails or leaves a host in the wrong state
 */
export async function collectSamples(
  { builds, peers }: Readonly<Record<"builds" | "peers", readonly Tool[]>>,
  setups: readonly SizedSetup[],
  length: Pick<Comparison, "rounds" | "patience">,
): Promise<readonly Sample[]> {
  const lab = await openLab({ name: "bench", peers: peers.length > 0, log: console.error });
  const floors = createBaselines(join(checkoutDirectory(), "node_modules/ssh2"));
  const contest = { lab, tools: [...builds, ...peers], floors, ...length };
  const samples: Sample[] = [];
  try {
    // Fill Conn3x's code cache. This keeps the comparison fair, because pip precompiles the modules of the other tools.
    const warmUp = { lab, tools: builds, floors: {}, rounds: 2, patience: Infinity };
    for await (const _ of runComparison(warmUp, { delay: 0, scenarios: ["no-op"] }, await lab.up(["web1"])));
    for (const setup of setups) {
      const hosts = await lab.up(Array.from({ length: setup.size }, (_, n) => `web${n + 1}`));
      for await (const sample of runComparison(contest, setup, hosts)) {
        console.error(JSON.stringify(sample));
        samples.push(sample);
      }
    }
  } finally {
    await lab.down();
  }
  return samples;
}
