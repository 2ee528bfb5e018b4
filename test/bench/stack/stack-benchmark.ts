/**
 * @module Compares six ready-made circuits with an equivalent Ansible playbook, and the embedded engine with OpenTofu.
 * The stack has user accounts, a firewall, PostgreSQL, Redis, nginx and node_exporter on every host.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { openLab } from "../../support/lab/lab.ts";
import type { Benchmark, Figure } from "../figure.ts";
import { installPeer } from "../peers/install.ts";
import type { Tool } from "../peers/tool.ts";
import { type EngineRound, measureEngineRounds } from "./engine-rounds.ts";
import { type Conn3xRound, measureConn3x, measurePlaybook, type PlaybookRound } from "./rounds.ts";

const defaultHostCount = 4;

/** The results of both builds in one round. */
interface BuildResults<Result> {
  readonly current: Result;
  readonly previous: Result | undefined;
}

interface AnsibleRound extends BuildResults<Conn3xRound> {
  readonly playbook: PlaybookRound;
}

/** The definition of a figure. Its functions return milliseconds. */
interface Quantity<Round extends BuildResults<unknown>> {
  readonly name: string;
  readonly read: (result: Round["current"]) => number;
  readonly reference: { readonly name: string; readonly read: (round: Round) => number };
  readonly budget?: number;
}

const ansibleQuantities: readonly Quantity<AnsibleRound>[] = [
  {
    name: "First apply",
    read: ({ first }) => first.elapsed,
    reference: { name: "Ansible", read: ({ playbook }) => playbook.first.elapsed },
    budget: 1,
  },
  {
    name: "Apply with no changes",
    read: ({ noOp }) => noOp.elapsed,
    reference: { name: "Ansible", read: ({ playbook }) => playbook.noOp.elapsed },
    budget: 0.2,
  },
  {
    name: "Apply with no changes, against Mitogen",
    read: ({ noOp }) => noOp.elapsed,
    reference: { name: "Ansible with Mitogen", read: ({ playbook }) => playbook.mitogenNoOp.elapsed },
    budget: 0.5,
  },
  {
    name: "Plan with no changes",
    read: ({ plan }) => plan.elapsed,
    reference: { name: "Ansible", read: ({ playbook }) => playbook.noOp.elapsed },
    budget: 0.2,
  },
];

const engineQuantities: readonly Quantity<EngineRound>[] = [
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
  const [ansible, engines] = [ansibleQuantities.filter(isSelected), engineQuantities.filter(isSelected)];
  if (ansible.length + engines.length === 0) return [];
  const peers = ansible.length > 0 && ([await requirePeer("ansible"), await requirePeer("mitogen")] as const);
  const lab = await openLab({ name: "bench-stack", peers: true, log: console.error });
  const scratch = mkdtempSync(join(tmpdir(), "conn3x-bench-"));
  try {
    const names = Array.from({ length: options.hostCount ?? defaultHostCount }, (_, n) => `web${n + 1}`);
    const site = { lab, hosts: await lab.up(names), directory: join(scratch, "site") };
    const engineRounds = engines.length > 0 ? await measureEngineRounds(site, options) : [];
    const ansibleRounds: AnsibleRound[] = [];
    while (peers && ansibleRounds.length < options.rounds)
      ansibleRounds.push({
        current: await measureConn3x(site, options.dist),
        previous: options.previous === undefined ? undefined : await measureConn3x(site, options.previous),
        playbook: await measurePlaybook(site, ...peers),
      });
    return [
      ...ansible.map((quantity) => toFigure(quantity, ansibleRounds)),
      ...engines.map((quantity) => toFigure(quantity, engineRounds)),
    ];
  } finally {
    await lab.down();
    rmSync(scratch, { recursive: true, force: true });
  }
};

async function requirePeer(name: string): Promise<Tool> {
  const { tool, version } = await installPeer(name);
  if (tool === undefined) throw new Error(`The stack benchmark cannot run: ${version}.`);
  console.error(version);
  return tool;
}

function toFigure<Round extends BuildResults<unknown>>(
  { name, read, reference, budget }: Quantity<Round>,
  rounds: readonly Round[],
): Figure {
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
