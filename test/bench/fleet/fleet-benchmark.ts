/** @module Measures `conn3x plan` and `conn3x apply` on Temporal, with PostgreSQL, four workers and simulated hosts. */

import type { Benchmark, Figure } from "../figure.ts";
import { median } from "../measure.ts";
import { hostName, simulatedCircuit } from "../simulated-circuit.ts";
import { type ProjectFactory, withFleetServers } from "./fleet-servers.ts";
import {
  type BenchProject,
  type CommandUsage,
  type MeasuredCommand,
  measureCommand,
} from "./measure-command.ts";

const steps = 40;
const defaultHosts = 10_000;
const workers = 4;
const shardSize = 250;

const limitRepetitions = 5;

/** The largest fleet for which the cost of a single process is measured. */
const maxSingleProcessHosts = 1000;

/** Eight small shards of slow hosts, so that a run mostly waits. The latency is in milliseconds. */
const slowFleet = { hosts: 80, shardSize: 10, latency: 5000 };

const workNames = { plan: "No-op plan", first: "First apply" } as const;
type Work = keyof typeof workNames;
const works = Object.keys(workNames) as readonly Work[];

/** A figure of one round. */
interface Sample extends Pick<Figure, "name" | "unit" | "budget"> {
  readonly value: number;
  readonly reference?: { readonly name: string; readonly value: number };
}

/** A project that has been applied, with the usage of that apply and of a plan after it. */
interface MeasuredFleet extends Readonly<Record<Work, CommandUsage>> {
  readonly project: BenchProject;
}

const cases = { size: measureSize, latency: measureLatency };

/** Checks the goals for sharded runs. `only` is matched against the case names `size` and `latency`. */
export const fleetBenchmark: Benchmark = async ({ rounds, only, hostCount = defaultHosts }) => {
  const selected = Object.entries(cases).filter(([name]) => only?.test(name) ?? true);
  if (selected.length === 0) return [];
  const measured: Sample[][] = [];
  // Each round has its own servers, because the states and plans of a round take gigabytes.
  for (let i = 0; i < rounds; i++)
    await withFleetServers(async (createProject) => {
      const samples: Sample[] = [];
      for (const [, measure] of selected) samples.push(...(await measure(createProject, hostCount)));
      measured.push(samples);
    });
  return measured[0]!.map(({ value: _, reference, ...figure }, i) => ({
    ...figure,
    values: measured.map((samples) => samples[i]!.value),
    ...(reference && {
      reference: { name: reference.name, values: measured.map((samples) => samples[i]!.reference!.value) },
    }),
  }));
};

async function measureSize(createProject: ProjectFactory, hosts: number): Promise<readonly Sample[]> {
  const singleHosts = Math.min(hosts, maxSingleProcessHosts);
  const oneShard = await measureFleet(createProject, shardSize, workers);
  const singleBefore = await measureFleet(createProject, singleHosts, 0);
  const tenth = await measureFleet(createProject, Math.ceil(hosts / 10), workers);
  const all = await measureFleet(createProject, hosts, workers);
  const singleAfter = await measureFleet(createProject, singleHosts, 0);
  const [limitOfAll, limitOfOneShard] = await measureLimit([all, oneShard]);
  const perInstance = (seconds: number, hostCount: number) => (seconds * 1e6) / (hostCount * steps);
  const getWorkerCost = (work: Work) =>
    perInstance(
      all[work].workers.reduce((sum, { processor }) => sum + processor, 0),
      hosts,
    );
  // The speed of a shared machine drifts during a round. The lower reference gives the stricter ratio.
  const getSingleCost = (work: Work) =>
    perInstance(
      Math.min(...[singleBefore, singleAfter].map((one) => one[work].client.processor)),
      singleHosts,
    );
  return [
    ...works.flatMap((work): readonly Sample[] => [
      {
        name: `${workNames[work]}, CPU time of the workers per instance`,
        unit: "µs",
        budget: 1.5,
        value: getWorkerCost(work),
        reference: { name: "one process", value: getSingleCost(work) },
      },
      {
        name: `${workNames[work]}, peak memory of a worker`,
        unit: "MB",
        budget: 600,
        value: Math.max(...all[work].workers.map(({ memory }) => memory)),
      },
      {
        name: `${workNames[work]}, peak memory of the client`,
        unit: "MB",
        budget: 500,
        value: all[work].client.memory,
      },
      {
        name: `${workNames[work]}, time`,
        unit: "s",
        budget: 11,
        value: all[work].elapsed,
        reference: { name: "a tenth of the hosts", value: tenth[work].elapsed },
      },
    ]),
    {
      name: "No-op plan with -limit to one host, time",
      unit: "s",
      budget: 2,
      value: limitOfAll!,
      reference: { name: `one host out of ${shardSize}`, value: limitOfOneShard! },
    },
  ];
}

/** Returns the median time in seconds to plan one host of each fleet. The fleets take turns, because each plan is short. */
async function measureLimit(fleets: readonly MeasuredFleet[]): Promise<readonly number[]> {
  const command = { ...describePlan(`-limit=${hostName(0)}`), workers };
  const times = fleets.map((): number[] => []);
  for (let repetition = 0; repetition < limitRepetitions; repetition++)
    for (const [i, { project }] of fleets.entries())
      times[i]!.push((await measureCommand(project, command)).elapsed);
  return times.map(median);
}

async function measureLatency(createProject: ProjectFactory): Promise<readonly Sample[]> {
  const { hosts, latency } = slowFleet;
  const measure = async (count: number): Promise<Record<Work, CommandUsage>> => {
    const project = createProject(simulatedCircuit(hosts, steps), slowFleet.shardSize);
    return measureWorks(project, hosts, { workers: count, latency });
  };
  const [one, several] = [await measure(1), await measure(workers)];
  return works.map((work) => ({
    name: `${workNames[work]} with slow hosts, time`,
    unit: "s",
    budget: 0.35,
    value: several[work].elapsed,
    reference: { name: "one worker", value: one[work].elapsed },
  }));
}

/** @param workerCount 0 for a single process without a `fleet` block */
async function measureFleet(
  createProject: ProjectFactory,
  hosts: number,
  workerCount: number,
): Promise<MeasuredFleet> {
  const project = createProject(simulatedCircuit(hosts, steps), workerCount === 0 ? undefined : shardSize);
  return { project, ...(await measureWorks(project, hosts, { workers: workerCount })) };
}

const measureWorks = async (
  project: BenchProject,
  hosts: number,
  settings: Pick<MeasuredCommand, "workers" | "latency">,
): Promise<Record<Work, CommandUsage>> => ({
  first: await measureCommand(project, { ...describeFirstApply(hosts), ...settings }),
  plan: await measureCommand(project, { ...describePlan(), ...settings }),
});

const describeFirstApply = (hosts: number): Omit<MeasuredCommand, "workers"> => ({
  args: ["apply", "-auto-approve"],
  hosts: "empty",
  expected: `${hosts} of ${hosts} hosts changed. ${hosts * steps} created.`,
});

/** The plan has changes, and therefore fails, if the apply has lost an instance. */
const describePlan = (...options: string[]): Omit<MeasuredCommand, "workers"> => ({
  args: ["plan", "-detailed-exitcode", ...options],
  hosts: "up to date",
  expected: "No changes",
});
