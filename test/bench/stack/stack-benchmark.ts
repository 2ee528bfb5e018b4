/**
 * @module Compares six ready-made circuits with an equivalent playbook and script, and the embedded engine with OpenTofu.
 * The stack has user accounts, a firewall, PostgreSQL, Redis, nginx and node_exporter on every host.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { openLab } from "../../support/lab/lab.ts";
import type { Benchmark, Figure } from "../figure.ts";
import { type EngineRound, measureEngineRounds } from "./engine-rounds.ts";
import { measureToolFigures, toolQuantities } from "./tool-figures.ts";

const defaultHostCount = 4;

/** The definition of a figure that compares the engines. Its functions return milliseconds. */
interface Quantity {
  readonly name: string;
  readonly read: (result: EngineRound["current"]) => number;
  readonly reference: { readonly name: string; readonly read: (round: EngineRound) => number };
  readonly budget?: number;
}

const engineQuantities: readonly Quantity[] = [
  {
    name: "Plan with -engine=tofu",
    read: ({ tofuPlan }) => tofuPlan.elapsed,
    reference: { name: "The embedded engine", read: ({ current }) => current.plan.elapsed },
  },
  {
    // Conn3x cannot avoid the work that OpenTofu does to create a plan and to print it as JSON.
    name: "Plan with -engine=tofu, time added to the embedded engine's",
    read: ({ tofuPlan, plan }) => tofuPlan.elapsed - plan.elapsed,
    reference: { name: "OpenTofu with a replayed provider", read: ({ floor }) => floor.elapsed },
    budget: 1.2,
  },
  {
    name: "Plan with -engine=tofu, CPU time without OpenTofu's own",
    read: ({ tofuPlan, tofuTime }) => tofuPlan.controller - tofuTime,
    reference: { name: "The embedded engine", read: ({ current }) => current.plan.controller },
  },
];

/** Each comparison runs only if a selected figure needs it, so `--only tofu` is much faster than the whole benchmark. */
export const stackBenchmark: Benchmark = async (options) => {
  const isSelected = ({ name }: { readonly name: string }) => options.only?.test(name) ?? true;
  const tools = toolQuantities.filter(isSelected);
  const engines = engineQuantities.filter(isSelected);
  if (tools.length + engines.length === 0) return [];
  const lab = await openLab({ name: "bench-stack", peers: true, log: console.error });
  const scratch = mkdtempSync(join(tmpdir(), "conn3x-bench-"));
  try {
    const names = Array.from({ length: options.hostCount ?? defaultHostCount }, (_, n) => `web${n + 1}`);
    const site = { lab, hosts: await lab.up(names), directory: join(scratch, "site") };
    const engineRounds = engines.length > 0 ? await measureEngineRounds(site, options) : [];
    return [
      ...(await measureToolFigures(site, tools, options)),
      ...engines.map((quantity) => toFigure(quantity, engineRounds)),
    ];
  } finally {
    await lab.down();
    rmSync(scratch, { recursive: true, force: true });
  }
};

function toFigure({ name, read, reference, budget }: Quantity, rounds: readonly EngineRound[]): Figure {
  const toSeconds = (values: readonly number[]) => values.map((value) => value / 1000);
  const earlier = rounds.flatMap(({ previous }) => (previous === undefined ? [] : [read(previous)]));
  return {
    name,
    unit: "s",
    values: toSeconds(rounds.map(({ current }) => read(current))),
    ...(earlier.length > 0 && { previous: toSeconds(earlier) }),
    reference: { name: reference.name, values: toSeconds(rounds.map(reference.read)) },
    ...(budget !== undefined && { budget }),
  };
}
