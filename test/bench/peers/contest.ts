/**
 * @module Lets tools take turns on the same hosts, and verifies what each run has left there.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { LabHost } from "../../support/lab/host.ts";
import type { Lab } from "../../support/lab/lab.ts";
import { delayingRelay } from "../../support/lab/relay.ts";
import { sleep } from "../../support/lab/run.ts";
import { type Cost, costOf } from "./cost.ts";
import type { Floors } from "./floor.ts";
import { type Scenario, type ScenarioName, scenarios } from "./scenarios.ts";
import type { Fleet, Tool } from "./tool.ts";
import { verify } from "./workload.ts";

export interface Setup {
  /** Milliseconds that are added to each round trip. */
  readonly delay: number;
  /** Those after the first apply, which every turn begins with. */
  readonly scenarios: readonly ScenarioName[];
  /** Names of the tools that get no turn. */
  readonly without?: readonly string[];
}

/** With its number of hosts. */
export type SizedSetup = Setup & { readonly size: number };

export interface Contest {
  readonly lab: Lab;
  /** The first is ours. */
  readonly tools: readonly Tool[];
  /** Each runs after our runs in its scenario. */
  readonly floors: Floors;
  readonly rounds: number;
  /** Seconds of one setup after which a tool gets no further turn. */
  readonly patience: number;
}

export interface Sample extends Cost {
  readonly size: number;
  readonly delay: number;
  readonly scenario: ScenarioName;
  readonly tool: string;
}

/** @throws Error when a run ends otherwise than its scenario says, or leaves a host in another state */
export async function* runContest(
  contest: Contest,
  setup: Setup,
  hosts: readonly LabHost[],
): AsyncGenerator<Sample> {
  const { lab, rounds, patience } = contest;
  const tools = contest.tools.filter(({ name }) => !setup.without?.includes(name));
  const relays =
    setup.delay > 0 ? await Promise.all(hosts.map((host) => delayingRelay(host, setup.delay))) : [];
  const fleet = fleetOf(
    lab,
    hosts.map((host, n) => ({ ...host, ...relays[n] })),
  );
  const spent = new Map(tools.map((tool) => [tool, 0]));
  try {
    for (let round = 0; round < rounds; round++) {
      for (const tool of tools.filter((one) => spent.get(one)! < patience * 1000)) {
        const started = performance.now();
        yield* takeTurn({ contest, setup, hosts, fleet }, tool);
        spent.set(tool, spent.get(tool)! + performance.now() - started);
      }
    }
  } finally {
    await Promise.all(relays.map((relay) => relay.close()));
  }
}

function fleetOf(lab: Lab, hosts: readonly (Fleet["hosts"][number] & Pick<LabHost, "hostKey">)[]): Fleet {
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

interface Stage {
  readonly contest: Contest;
  readonly setup: Setup;
  readonly hosts: readonly LabHost[];
  readonly fleet: Fleet;
}

async function* takeTurn(stage: Stage, tool: Tool): AsyncGenerator<Sample> {
  const { contest, setup } = stage;
  const directory = mkdtempSync(join(tmpdir(), "conn3x-bench-"));
  let release = 1;
  try {
    for (const scenario of ["first" as const, ...setup.scenarios]) {
      if ("releases" in scenarios[scenario]) release++;
      const floor = tool === contest.tools[0] ? contest.floors[scenario] : undefined;
      for (const one of floor ? [tool, floor] : [tool]) {
        const cost = await verifiedRun(stage, one, scenarios[scenario], directory, release);
        yield { size: stage.hosts.length, delay: setup.delay, scenario, tool: one.name, ...cost };
      }
    }
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Milliseconds in which a service that a tool has not waited for reads its configuration. */
const serviceStart = 200;

async function verifiedRun(
  { contest, hosts, fleet }: Stage,
  tool: Tool,
  scenario: Scenario,
  directory: string,
  release: number,
): Promise<Cost> {
  for (const [name, text] of Object.entries(tool.files(fleet, release)))
    writeFileSync(join(directory, name), text);
  await scenario.before?.(hosts);
  const { status, output, cost } = await costOf(contest.lab, tool.command, directory);
  await scenario.after?.(hosts);
  const failure = (what: string) => new Error(`${tool.name}, "${scenario.title}": ${what}\n${output}`);
  if ((status !== 0) !== "fails" in scenario) throw failure(`exit status ${status}`);
  if (scenario.restarts > 0) await sleep(serviceStart);
  const restarted = await Promise.all(hosts.map((host) => verify(host, release)));
  const wrong = hosts.find((_, n) => restarted[n] !== n < scenario.restarts);
  if (wrong) throw failure(`a restart is missing or needless on ${wrong.name}`);
  return cost;
}
