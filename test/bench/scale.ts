/**
 * @module Measures the controller's cost per instance on simulated hosts. It uses CPU time, which is less affected by
 * other load on the machine than wall-clock time.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type EngineRun, type EngineWork, stateBudget } from "./engine.ts";
import type { Benchmark, BenchOptions, Figure } from "./figure.ts";
import { simulatedCircuit, type Workload } from "./simulated-circuit.ts";

const steps = 40;
const defaultHosts = 1000;

/**
 * The CPU time of a run in which instances share no work, as a multiple of {@link measureJsonRoundTrip}. It was measured
 * in five rounds with 1,000 hosts on the last build without shared results, and is about the same
 * for both workloads.
 */
const unsharedCost = { first: 53, plan: 25 } as const;

/** The fraction of {@link unsharedCost} that each run may take. */
const allowedFraction = {
  uniform: { first: 1 / 2, plan: 1 / 4 },
  "host-dependent": { first: 1 / 2, plan: 1 / 2 },
} as const;

const workNames = { first: "First apply", plan: "No-op plan" } as const;
const workloadNames = { uniform: "same files", "host-dependent": "per-host files" } as const;

/** The runs of one build on one fleet. */
interface FleetRuns {
  readonly first: EngineRun;
  readonly plan: EngineRun;
  readonly limit: EngineRun;
  readonly stateBytes: number;
  /** See {@link measureJsonRoundTrip}. */
  readonly json: number;
}

/** The runs of one build in one round, with one host, a tenth of the hosts and all hosts. */
type Round = Readonly<Record<"one" | "tenth" | "all", FleetRuns>>;

/** Plans and applies 40 file steps on 1,000 simulated hosts. `only` is matched against the names of the workloads. */
export const scaleBenchmark: Benchmark = async (options) =>
  (["uniform", "host-dependent"] as const)
    .filter((workload) => options.only?.test(workloadNames[workload]) ?? true)
    .flatMap((workload) => measureWorkload(workload, options));

function measureWorkload(
  workload: Workload,
  { rounds, dist, previous, hostCount = defaultHosts }: BenchOptions,
): readonly Figure[] {
  const measureRound = (build: string): Round => {
    const measure = (hosts: number) => measureFleet(build, workload, hosts);
    return { one: measure(1), tenth: measure(Math.ceil(hostCount / 10)), all: measure(hostCount) };
  };
  const current: Round[] = [];
  const earlier: Round[] = [];
  for (let i = 0; i < rounds; i++) {
    current.push(measureRound(dist));
    if (previous !== undefined) earlier.push(measureRound(previous));
  }
  const figure = (
    name: string,
    unit: string,
    budget: number,
    getValue: (round: Round) => number,
  ): Figure => ({
    name: `${name} (${workloadNames[workload]})`,
    unit,
    budget,
    values: current.map(getValue),
    ...(previous !== undefined && { previous: earlier.map(getValue) }),
  });
  const reference = (name: string, getTime: (round: Round) => number) => ({
    reference: { name, values: current.map((round) => getTime(round) / 1000) },
  });
  return [
    ...(["plan", "first"] as const).flatMap((work) => [
      {
        ...figure(
          `${workNames[work]}, CPU time`,
          "s",
          unsharedCost[work] * allowedFraction[workload][work],
          ({ all }) => all[work].processor / 1000,
        ),
        ...reference("parse and serialise the state", ({ all }) => all.json),
      },
      figure(
        `${workNames[work]}, CPU time for ten times the hosts`,
        "×",
        11,
        ({ all, tenth }) => all[work].processor / tenth[work].processor,
      ),
      figure(
        `${workNames[work]}, peak memory per instance`,
        "KB",
        10,
        ({ all, one }) =>
          ((all[work].memory - one[work].memory) * 1024) / (all[work].instances - one[work].instances),
      ),
    ]),
    {
      ...figure(
        "No-op plan with -limit to one host, CPU time",
        "s",
        0.15,
        ({ all }) => all.limit.processor / 1000,
      ),
      ...reference("the full plan", ({ all }) => all.plan.processor),
    },
    figure("State per instance", "bytes", stateBudget, ({ all }) => all.stateBytes / all.first.instances),
  ];
}

function measureFleet(dist: string, workload: Workload, hosts: number): FleetRuns {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-bench-"));
  try {
    writeFileSync(join(directory, "main.circuit.hcl"), simulatedCircuit(hosts, steps, workload));
    // The bundle's `engine` command calls `runEngine` in a separate process.
    const run = (work: EngineWork) =>
      JSON.parse(
        execFileSync(process.execPath, [join(dist, "bench.cjs"), "engine", directory, work]).toString(),
      ) as EngineRun;
    const statePath = join(directory, "terraform.tfstate");
    return {
      first: run("first"),
      plan: run("plan"),
      limit: run("limit"),
      stateBytes: statSync(statePath).size,
      json: measureJsonRoundTrip(readFileSync(statePath, "utf8")),
    };
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Returns the CPU time in milliseconds that `JSON.parse` and `JSON.stringify` need for a state, as the mean of three. */
function measureJsonRoundTrip(text: string): number {
  const repetitions = 3;
  const before = process.cpuUsage();
  for (let i = 0; i < repetitions; i++) JSON.stringify(JSON.parse(text));
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000 / repetitions;
}
