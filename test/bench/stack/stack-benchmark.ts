/**
 * @module Compares six ready-made circuits with an equivalent Ansible playbook, and the embedded engine with OpenTofu.
 * The stack has user accounts, a firewall, PostgreSQL, Redis, nginx and node_exporter on every host.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { findEngines } from "../../engines/engine.ts";
import { openLab } from "../../support/lab/lab.ts";
import type { Benchmark, Figure } from "../figure.ts";
import { installPeer } from "../peers/install.ts";
import type { Tool } from "../peers/tool.ts";
import { type Conn3xRound, measureConn3x, measurePlaybook, type PlaybookRound } from "./rounds.ts";

const defaultHostCount = 4;

/** The definition of a figure. Its functions return milliseconds. */
interface Quantity {
  readonly name: string;
  readonly read: (round: Conn3xRound) => number;
  /** The reference, which comes from the playbook's round or from the same round of Conn3x. */
  readonly reference:
    | { readonly name: string; readonly playbook: (round: PlaybookRound) => number }
    | { readonly name: string; readonly conn3x: (round: Conn3xRound) => number };
  readonly budget?: number;
}

const quantities: readonly Quantity[] = [
  {
    name: "First apply",
    read: ({ first }) => first.elapsed,
    reference: { name: "Ansible", playbook: ({ first }) => first.elapsed },
    budget: 1,
  },
  {
    name: "Apply with no changes",
    read: ({ noOp }) => noOp.elapsed,
    reference: { name: "Ansible", playbook: ({ noOp }) => noOp.elapsed },
    budget: 0.2,
  },
  {
    name: "Apply with no changes, against Mitogen",
    read: ({ noOp }) => noOp.elapsed,
    reference: { name: "Ansible with Mitogen", playbook: ({ mitogenNoOp }) => mitogenNoOp.elapsed },
    budget: 0.5,
  },
  {
    name: "Plan with no changes",
    read: ({ plan }) => plan.elapsed,
    reference: { name: "Ansible", playbook: ({ noOp }) => noOp.elapsed },
    budget: 0.2,
  },
  {
    name: "Plan with -engine=tofu",
    read: ({ tofuPlan }) => tofuPlan.elapsed,
    reference: { name: "The embedded engine", conn3x: ({ plan }) => plan.elapsed },
  },
  {
    // Conn3x cannot avoid the work that OpenTofu does to create a plan and to print it as JSON.
    name: "Plan with -engine=tofu, time added to the embedded engine's",
    read: ({ tofuPlan, plan }) => tofuPlan.elapsed - plan.elapsed,
    reference: { name: "OpenTofu with a replayed provider", conn3x: ({ tofuFloor }) => tofuFloor.elapsed },
    budget: 1.2,
  },
  {
    name: "Plan with -engine=tofu, CPU time without OpenTofu's own",
    read: ({ tofuPlan, tofuTime }) => tofuPlan.controller - tofuTime,
    reference: { name: "The embedded engine", conn3x: ({ plan }) => plan.controller },
  },
];

/** Ansible runs only if a selected figure needs it, so `--only tofu` is much faster than the whole benchmark. */
export const stackBenchmark: Benchmark = async (options) => {
  const selected = quantities.filter(({ name }) => options.only?.test(name) ?? true);
  if (selected.length === 0) return [];
  const tofu = findEngines().find(({ name }) => name === "tofu")?.program;
  if (tofu === undefined) throw new Error("The stack benchmark requires OpenTofu.");
  const needsPlaybook = selected.some(({ reference }) => "playbook" in reference);
  const peers = needsPlaybook
    ? ([await requirePeer("ansible"), await requirePeer("mitogen")] as const)
    : undefined;
  const rounds: Rounds = { current: [], previous: [], playbook: [] };
  const lab = await openLab({ name: "bench-stack", peers: true, log: console.error });
  const scratch = mkdtempSync(join(tmpdir(), "conn3x-bench-"));
  try {
    const names = Array.from({ length: options.hostCount ?? defaultHostCount }, (_, n) => `web${n + 1}`);
    const site = { lab, hosts: await lab.up(names), directory: join(scratch, "site") };
    for (let round = 0; round < options.rounds; round++) {
      rounds.current.push(await measureConn3x(site, options.dist, tofu));
      if (options.previous !== undefined)
        rounds.previous.push(await measureConn3x(site, options.previous, tofu));
      if (peers !== undefined) rounds.playbook.push(await measurePlaybook(site, ...peers));
    }
  } finally {
    await lab.down();
    rmSync(scratch, { recursive: true, force: true });
  }
  return selected.map((quantity) => toFigure(quantity, rounds));
};

interface Rounds {
  readonly current: Conn3xRound[];
  readonly previous: Conn3xRound[];
  readonly playbook: PlaybookRound[];
}

async function requirePeer(name: string): Promise<Tool> {
  const { tool, version } = await installPeer(name);
  if (tool === undefined) throw new Error(`The stack benchmark cannot run: ${version}.`);
  console.error(version);
  return tool;
}

function toFigure(
  { name, read, reference, budget }: Quantity,
  { current, previous, playbook }: Rounds,
): Figure {
  const toSeconds = (values: readonly number[]) => values.map((value) => value / 1000);
  const referenceValues =
    "playbook" in reference ? playbook.map(reference.playbook) : current.map(reference.conn3x);
  return {
    name,
    unit: "s",
    values: toSeconds(current.map(read)),
    ...(previous.length > 0 && { previous: toSeconds(previous.map(read)) }),
    reference: { name: reference.name, values: toSeconds(referenceValues) },
    ...(budget !== undefined && { budget }),
  };
}
