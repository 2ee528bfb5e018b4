/**
 * @module `npm run bench -- peers` and `npm run bench -- budget`: see docs/benchmarks.md.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { availableParallelism, cpus, totalmem } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { openLab } from "../../support/lab/lab.ts";
import { checkoutDirectory } from "../../support/lab/names.ts";
import { must } from "../../support/lab/run.ts";
import { createBaselines } from "./baseline.ts";
import { budgetSetups, checkBudgets } from "./budget.ts";
import { type Comparison, runComparison, type Sample, type SizedSetup } from "./comparison.ts";
import { conn3x } from "./conn3x.ts";
import { installPeer, peerNames } from "./install.ts";
import { formatResults, type Results, withResults } from "./results.ts";
import { type ScenarioName, scenarios } from "./scenarios.ts";
import type { Tool } from "./tool.ts";

const inCheckout = (path: string): string => join(checkoutDirectory(), path);
const laterScenarios = Object.keys(scenarios).slice(1) as ScenarioName[];

/** The default setups vary one parameter at a time, because Ansible would need hours for all combinations. */
const defaultSetups: readonly SizedSetup[] = [
  ...[0, 10, 50, 100].map((delay): SizedSetup => ({ size: 1, delay, scenarios: ["no-op"] })),
  { size: 8, delay: 0, scenarios: laterScenarios },
  // With 40 forks sharing the cores with the hosts, Mitogen's logins time out and Ansible needs ten minutes per round.
  { size: 40, delay: 0, scenarios: ["no-op"], without: ["Mitogen", "Ansible"] },
];

const options = {
  hosts: { type: "string" },
  delays: { type: "string" },
  scenarios: { type: "string" },
  peers: { type: "string", default: peerNames.join() },
  rounds: { type: "string", default: "5" },
  patience: { type: "string", default: "60" },
  write: { type: "boolean" },
} as const;

const list = (text: string): string[] => text.split(",").filter(Boolean);

function selectSetups(chosen: {
  hosts?: string;
  delays?: string;
  scenarios?: string;
}): readonly SizedSetup[] {
  if ((chosen.hosts ?? chosen.delays ?? chosen.scenarios) === undefined) return defaultSetups;
  const names = list(chosen.scenarios ?? laterScenarios.join());
  const unknown = names.find((name) => !(name in scenarios));
  if (unknown)
    throw new Error(`Unknown scenario "${unknown}". Valid names are ${Object.keys(scenarios).join(", ")}.`);
  const later = laterScenarios.filter((name) => names.includes(name));
  return list(chosen.hosts ?? "8").flatMap((size) =>
    list(chosen.delays ?? "0").map((delay) => ({
      size: Number(size),
      delay: Number(delay),
      scenarios: later,
    })),
  );
}

export async function peersBench(args: string[]): Promise<void> {
  const { values } = parseArgs({ args, options });
  const setups = selectSetups(values);
  const peers = await Promise.all(list(values.peers).map(installPeer));
  const [ours] = (await must([process.execPath, inCheckout("dist/conn3x.cjs"), "version"])).split("\n");
  const versions = [`${ours} on Node.js ${process.versions.node}`, ...peers.map(({ version }) => version)];
  console.error(versions.join("\n"));
  const results: Results = {
    date: new Date().toISOString().slice(0, 10),
    machine: `${availableParallelism()} cores (${cpus()[0]!.model}) and ${Math.round(totalmem() / 2 ** 30)} GB of memory, shared by the controller and the hosts`,
    versions,
    samples: await collect(
      peers.flatMap(({ tool }) => tool ?? []),
      setups,
      { rounds: Number(values.rounds), patience: Number(values.patience) },
    ),
  };
  console.log(formatResults(results));
  if (!values.write) return;
  writeFileSync(
    inCheckout("test/bench/peers/results.json"),
    `${JSON.stringify(results).replaceAll('{"size"', "\n$&")}\n`,
  );
  const page = inCheckout("docs/benchmarks.md");
  writeFileSync(page, withResults(readFileSync(page, "utf8"), results));
}

/** Runs the budget benchmark, and sets a failing exit status if a budget is exceeded. */
export async function budgetBench(): Promise<void> {
  checkBudgets(await collect([], budgetSetups, { rounds: 5, patience: Infinity }));
}

/**
 * Fills Conn3x's code cache. This keeps the comparison fair, because pip precompiles the modules of the other tools.
 */
async function warmUp({ lab, tools }: Comparison): Promise<void> {
  const alone = { lab, tools: tools.slice(0, 1), floors: {}, rounds: 2, patience: Infinity };
  for await (const _ of runComparison(alone, { delay: 0, scenarios: ["no-op"] }, await lab.up(["web1"])));
}

async function collect(
  peers: readonly Tool[],
  setups: readonly SizedSetup[],
  length: Pick<Comparison, "rounds" | "patience">,
): Promise<readonly Sample[]> {
  const lab = await openLab({ name: "bench", peers: peers.length > 0, log: console.error });
  const tools = [conn3x(inCheckout("dist/conn3x.cjs")), ...peers];
  const contest = { lab, tools, floors: createBaselines(inCheckout("node_modules/ssh2")), ...length };
  const samples: Sample[] = [];
  try {
    await warmUp(contest);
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
