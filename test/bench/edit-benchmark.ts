/** @module Measures the everyday edit on a nearby host and on a distant one. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { LabHost } from "../support/lab/host.ts";
import { type Lab, openLab } from "../support/lab/lab.ts";
import { delayingRelay } from "../support/lab/relay.ts";
import { fetchSite, maxEditRoundTrips, renderSite } from "./edit-workload.ts";
import type { Benchmark } from "./figure.ts";
import { createFleet } from "./peers/comparison.ts";
import { conn3x } from "./peers/conn3x.ts";
import { measureCost } from "./peers/cost.ts";

/** The latency in milliseconds at which the time is measured. */
const usualDelay = 100;
/**
 * The latency in milliseconds at which round trips are counted. It must exceed the duration of the reload, or the relay
 * counts the result as a response to the end of the script's input.
 */
const countingDelay = 2000;

const names = [
  `Edit of one site, ${usualDelay} ms latency`,
  "Edit of one site, including the login",
] as const;

export const editBenchmark: Benchmark = async ({ dist, previous, rounds, only }) => {
  const isSelected = (name: string) => only?.test(name) ?? true;
  if (!names.some(isSelected)) return [];
  const lab = await openLab({ name: "bench", log: console.error });
  try {
    const [host] = await lab.up(["web1"]);
    const current = await measureEdits(lab, host!, dist, rounds);
    const earlier = previous === undefined ? undefined : await measureEdits(lab, host!, previous, rounds);
    return [
      {
        name: names[0],
        unit: "s",
        values: current.distant,
        ...(earlier && { previous: earlier.distant }),
        reference: { name: "no latency", values: current.nearby },
      },
      {
        name: names[1],
        unit: "round trips",
        values: current.trips,
        ...(earlier && { previous: earlier.trips }),
        budget: maxEditRoundTrips,
      },
    ].filter(({ name }) => isSelected(name));
  } finally {
    await lab.down();
  }
};

/**
 * Returns the seconds of an edit without and with latency for each round, and the round trips of one edit.
 * @throws Error if a run fails, or nginx does not serve the edit
 */
async function measureEdits(lab: Lab, host: LabHost, dist: string, rounds: number) {
  let edits = 0;
  const measure = async (delay: number) => {
    const directory = mkdtempSync(join(tmpdir(), "conn3x-bench-"));
    const relay = await delayingRelay(host, delay);
    const usual = createFleet(lab, [{ ...host, ...relay }]);
    // At the highest latency, the login takes longer than the usual limit.
    const fleet = { ...usual, hosts: usual.hosts.map((one) => ({ ...one, connect_timeout: 60 })) };
    const edit = async () => {
      const text = `edit${++edits}`;
      writeFileSync(join(directory, "main.circuit.hcl"), renderSite(fleet, text));
      const { status, output, cost } = await measureCost(
        lab,
        conn3x(join(dist, "conn3x.cjs")).command,
        directory,
      );
      if (status !== 0 || (await host.must(fetchSite)) !== text)
        throw new Error(`The edit failed.\n${output}`);
      return { seconds: cost.elapsed / 1000, trips: relay.takeRoundTrips() };
    };
    try {
      // The first run creates the state and fills the code cache.
      await edit();
      return await edit();
    } finally {
      await relay.close();
      rmSync(directory, { recursive: true, force: true });
    }
  };
  const results = { nearby: [] as number[], distant: [] as number[] };
  for (let round = 0; round < rounds; round++) {
    results.nearby.push((await measure(0)).seconds);
    results.distant.push((await measure(usualDelay)).seconds);
  }
  return { ...results, trips: [(await measure(countingDelay)).trips] };
}
