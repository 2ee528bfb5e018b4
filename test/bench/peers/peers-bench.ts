/** @module `npm run bench -- peers`: see docs/benchmarks.md. */
import { readFileSync, writeFileSync } from "node:fs";
import { availableParallelism, cpus, totalmem } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { checkoutDirectory } from "../../support/lab/names.ts";
import { must } from "../../support/lab/run.ts";
import { collectSamples } from "./collect-samples.ts";
import type { SizedSetup } from "./comparison.ts";
import { conn3x } from "./conn3x.ts";
import { installPeer, peerNames } from "./install.ts";
import { formatResults, type Results, withResults } from "./results.ts";
import { type ScenarioName, scenarios } from "./scenarios.ts";
import { withSummaryTable } from "./summary.ts";

const inCheckout = (path: string): string => join(checkoutDirectory(), path);
const laterScenarios = Object.keys(scenarios).slice(1) as ScenarioName[];

/** The setups of the summary in the README. Ansible would need hours for all combinations. */
const defaultSetups: readonly SizedSetup[] = [
  { size: 8, delay: 0, scenarios: ["no-op"] },
  { size: 1, delay: 50, scenarios: ["no-op"] },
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
    samples: await collectSamples(
      { builds: [conn3x(inCheckout("dist/conn3x.cjs"))], peers: peers.flatMap(({ tool }) => tool ?? []) },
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
  const update = (page: string, edit: typeof withResults) =>
    writeFileSync(inCheckout(page), edit(readFileSync(inCheckout(page), "utf8"), results));
  update("docs/benchmarks.md", withResults);
  update("README.md", withSummaryTable);
}
