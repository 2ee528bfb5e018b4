/** @module Runs the tools one after another on the same hosts, and verifies the state of the hosts after each run. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { LabHost } from "../../support/lab/host.ts";
import type { Lab } from "../../support/lab/lab.ts";
import { type DelayingRelay, delayingRelay } from "../../support/lab/relay.ts";
import { sleep } from "../../support/lab/run.ts";
import type { Baselines } from "./baseline.ts";
import { type Cost, measureCost } from "./cost.ts";
import { type Scenario, type ScenarioName, scenarios } from "./scenarios.ts";
import type { Fleet, Tool } from "./tool.ts";
import { verify } from "./workload.ts";

export interface Setup {
  /** The latency added to each round trip, in milliseconds. */
  readonly delay: number;
  /** The scenarios to run after the first apply, which starts every round. */
  readonly scenarios: readonly ScenarioName[];
}

/** A benchmark setup together with its number of hosts. */
export type SizedSetup = Setup & { readonly size: number };

export interface Comparison {
  readonly lab: Lab;
  /** The tools to compare. Conn3x must be first. */
  readonly tools: readonly Tool[];
  /** The baseline for each scenario. It runs after each Conn3x run of that scenario. */
  readonly floors: Baselines;
  readonly rounds: number;
  /** The time limit per tool and setup, in seconds. A tool that exceeds it skips the remaining rounds. */
  readonly patience: number;
}

export interface Sample extends Cost {
  readonly size: number;
  readonly delay: number;
  readonly scenario: ScenarioName;
  readonly tool: string;
  /** The number of round trips to the first host, as counted by its relay. It is only set for a setup with latency. */
  readonly roundTrips?: number;
}

/**
 * Runs all rounds of one setup and yields a sample for each run.
 *
 * @throws Error if a run has an unexpected exit status or leaves a host in the wrong state
 */
export async function* runComparison(
  contest: Comparison,
  setup: Setup,
  hosts: readonly LabHost[],
): AsyncGenerator<Sample> {
  const { lab, tools, rounds, patience } = contest;
  const relays =
    setup.delay > 0 ? await Promise.all(hosts.map((host) => delayingRelay(host, setup.delay))) : [];
  const fleet = createFleet(
    lab,
    hosts.map((host, n) => ({ ...host, ...relays[n] })),
  );
  const spent = new Map(tools.map((tool) => [tool, 0]));
  try {
    for (let round = 0; round < rounds; round++) {
      for (const tool of tools.filter((one) => spent.get(one)! < patience * 1000)) {
        const started = performance.now();
        yield* runRound({ contest, setup, hosts, fleet, relays }, tool);
        spent.set(tool, spent.get(tool)! + performance.now() - started);
      }
    }
  } finally {
    await Promise.all(relays.map((relay) => relay.close()));
  }
}

/** Returns the hosts as a tool reaches them, and writes their keys to a known_hosts file. */
export function createFleet(
  lab: Lab,
  hosts: readonly (Fleet["hosts"][number] & Pick<LabHost, "hostKey">)[],
): Fleet {
  const knownHostsFile = join(lab.directory, "bench_known_hosts");
  const lines = hosts.map(
    ({ address, port, hostKey }) => `${port === 22 ? address : `[${address}]:${port}`} ${hostKey}\n`,
  );
  writeFileSync(knownHostsFile, lines.join(""));
  return {
    hosts: hosts.map(({ name, address, port }) => ({ name, address, port })),
    keyFile: lab.keyFile,
    knownHostsFile,
  };
}

interface RoundContext {
  readonly contest: Comparison;
  readonly setup: Setup;
  readonly hosts: readonly LabHost[];
  readonly fleet: Fleet;
  readonly relays: readonly DelayingRelay[];
}

async function* runRound(stage: RoundContext, tool: Tool): AsyncGenerator<Sample> {
  const { contest, setup } = stage;
  const directory = mkdtempSync(join(tmpdir(), "conn3x-bench-"));
  let release = 1;
  try {
    for (const scenario of ["first" as const, ...setup.scenarios]) {
      if ("releases" in scenarios[scenario]) release++;
      const floor = tool === contest.tools[0] ? contest.floors[scenario] : undefined;
      for (const one of floor ? [tool, floor] : [tool]) {
        const cost = await verifiedRun(stage, one, scenarios[scenario], directory, release);
        const counted = stage.relays[0] && { roundTrips: stage.relays[0].takeRoundTrips() };
        yield { size: stage.hosts.length, delay: setup.delay, scenario, tool: one.name, ...cost, ...counted };
      }
    }
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** The time in milliseconds that a service needs to read its configuration, in case the tool did not wait for it. */
const serviceStart = 200;

async function verifiedRun(
  { contest, hosts, fleet }: RoundContext,
  tool: Tool,
  scenario: Scenario,
  directory: string,
  release: number,
): Promise<Cost> {
  for (const [name, text] of Object.entries(tool.files(fleet, release)))
    writeFileSync(join(directory, name), text);
  await scenario.before?.(hosts);
  const { status, output, cost } = await measureCost(contest.lab, tool.command, directory);
  await scenario.after?.(hosts);
  const failure = (what: string) => new Error(`${tool.name}, "${scenario.title}": ${what}\n${output}`);
  if ((status !== 0) !== "fails" in scenario) throw failure(`exit status ${status}`);
  if (scenario.restarts > 0) await sleep(serviceStart);
  const restarted = await Promise.all(hosts.map((host) => verify(host, release)));
  const wrong = hosts.find((_, n) => restarted[n] !== n < scenario.restarts);
  if (wrong) throw failure(`missing or unnecessary restart on ${wrong.name}`);
  return cost;
}
