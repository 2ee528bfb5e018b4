/** @module Times the life cycle of a loop of each kind on one distant host, and reports the worst cells. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { findEngines } from "../../engines/engine.ts";
import { type Lab, openLab } from "../../support/lab/lab.ts";
import { delayingRelay } from "../../support/lab/relay.ts";
import type { Benchmark, Figure } from "../figure.ts";
import { median } from "../measure.ts";
import { createFleet } from "../peers/comparison.ts";
import { conn3x, renderCircuit } from "../peers/conn3x.ts";
import { measureCost } from "../peers/cost.ts";
import { installPeer } from "../peers/install.ts";
import type { Fleet, Tool } from "../peers/tool.ts";
import { type Workload, workloads } from "./workloads.ts";

const latencyMs = 50;
const reportedCells = 12;

/** The runs of a life cycle. Each has a function that returns the version of an item, or undefined if it is removed. */
const stages: readonly (readonly [title: string, getVersion: (index: number) => number | undefined])[] = [
  ["first apply", () => 0],
  ["no changes", () => 0],
  ["one edit", (index) => (index === 0 ? 1 : 0)],
  ["edit all", () => 1],
  ["remove all", () => undefined],
];

type Item = readonly [n: number, version: number | undefined];

/** Returns the files of a run, or undefined if the tool has no equivalent of it. */
type Renderer = (fleet: Fleet, items: readonly Item[]) => ReturnType<Tool["files"]> | undefined;

/** The loops. A file that notifies a service is also saved for a restore, so those kinds run with a handler too. */
const loops = Object.entries(workloads).flatMap(([kind, workload]) =>
  typeof workload === "string"
    ? []
    : [false, ...(["file", "line"].includes(kind) ? [true] : [])].map((notifies) => ({
        title: `${kind}${notifies ? " with a handler" : ""}`,
        ...{ kind, workload, notifies },
      })),
);

export const kindsBenchmark: Benchmark = async ({ dist, previous, rounds, only }) => {
  const builds = previous === undefined ? [dist] : [dist, previous];
  const tofu = findEngines().find(({ name }) => name === "tofu")?.program;
  const engines = { embedded: [], ...(tofu && { OpenTofu: [`-engine=${tofu}`] }) };
  const { tool: mitogen, version } = await installPeer("mitogen");
  console.error(version);
  const figures: Figure[] = [];
  const lab = await openLab({
    name: process.env.CONN3X_LAB_NAME ?? "bench",
    peers: !!mitogen,
    log: console.error,
  });
  try {
    for (const loop of loops)
      for (const count of [3, 30, 300]) {
        const getName = (engine: string) => `${loop.title}, ${count} items, ${engine}`;
        const selected = Object.entries(engines).filter(([engine]) => only?.test(getName(engine)) ?? true);
        if (selected.length === 0) continue;
        const tools = builds.flatMap((build) =>
          selected.map(([, options]) => ({
            command: [...conn3x(join(build, "conn3x.cjs")).command, ...options] as const,
            render: renderLoop(loop),
          })),
        );
        const peer = mitogen && loop.workload.peer && { ...mitogen, render: renderPlay(mitogen, loop) };
        const times = await measureLoop(lab, loop.workload, count, rounds, peer ? [...tools, peer] : tools);
        for (const [i, [engine]] of selected.entries()) {
          const cells = stages.map(([title], stage): Figure => {
            const [name, values] = [`${getName(engine)}, ${title}`, times[i]![stage]!];
            const theirs = times[tools.length]?.[stage] ?? [];
            const reference =
              theirs.length > 0
                ? { name: "Mitogen", values: theirs }
                : { name: "first apply", values: times[i]![0]! };
            const earlier = previous !== undefined && { previous: times[selected.length + i]![stage]! };
            return { name, unit: "s", values, reference, ...earlier };
          });
          console.error(`${getName(engine)}: ${cells.map(formatCell).join("  ")}`);
          figures.push(...cells);
        }
      }
  } finally {
    await lab.down();
  }
  return figures.sort((a, b) => getRatio(b) - getRatio(a)).slice(0, reportedCells);
};

const getRatio = ({ values, reference }: Figure): number => median(values) / median(reference!.values);

const formatCell = ({ values, previous, reference }: Figure): string =>
  `${median(values).toFixed(1)}${previous ? ` (earlier ${median(previous).toFixed(1)})` : ""}${reference!.name === "Mitogen" ? `/${median(reference!.values).toFixed(1)}` : ""}`;

const renderLoop =
  ({ kind, workload, notifies }: (typeof loops)[number]): Renderer =>
  (fleet, items) => {
    const present = items.flatMap(([n, version]) =>
      version === undefined ? [] : [[`i${n}`, workload.settings(n, version)]],
    );
    const settings = Object.keys(workload.settings(0, 0)).map((name) => `${name} = each.value.${name}\n`);
    const members = `step "loop" {
for_each = ${JSON.stringify(Object.fromEntries(present))}
${kind} {\n${settings.join("")}}
${notifies ? 'notify = [handler.restart]\n}\nhandler "restart" {\nservice {\nname = "cron"\naction = "restart"\n}\n' : ""}}
`;
    return { "main.circuit.hcl": renderCircuit(fleet, members) };
  };

const renderPlay =
  (mitogen: Tool, { workload, notifies }: (typeof loops)[number]): Renderer =>
  (fleet, items) => {
    const [module, getArguments, removal] = workload.peer!;
    const isRemoval = items[0]![1] === undefined;
    if (isRemoval && removal === undefined) return undefined;
    const loop = items.map(([n, version = 1]) => ({
      ...getArguments(n, version),
      ...(isRemoval && removal),
    }));
    const args = Object.fromEntries(Object.keys(loop[0]!).map((name) => [name, `{{ item["${name}"] }}`]));
    const tasks = [{ [module]: args, loop, notify: notifies ? ["restart"] : [] }];
    const handlers = [{ name: "restart", systemd_service: { name: "cron", state: "restarted" } }];
    const play = { hosts: "all", become: true, gather_facts: false, tasks, handlers };
    return { ...mitogen.files(fleet, 1), "site.yml": JSON.stringify([play]) };
  };

/**
 * Returns the seconds by tool, stage and round. Each life cycle has its own items on the same host.
 * @throws Error if a run fails
 */
async function measureLoop(
  lab: Lab,
  { packages, prepare }: Workload,
  count: number,
  rounds: number,
  tools: readonly { readonly command: Tool["command"]; readonly render: Renderer }[],
): Promise<number[][][]> {
  const host = (await lab.up(["web1"]))[0]!;
  await host.reset();
  if (packages) await host.must(`DEBIAN_FRONTEND=noninteractive apt-get install -qy ${packages}`);
  const relay = await delayingRelay(host, latencyMs);
  const fleet = createFleet(lab, [{ ...host, ...relay }]);
  // The directory is also the home directory, so all runs of a tool share its caches.
  const directories = tools.map(() => mkdtempSync(join(tmpdir(), "conn3x-bench-")));
  const times = tools.map(() => stages.map((): number[] => []));
  try {
    for (let cycle = 0; cycle < rounds * tools.length; cycle++) {
      const i = cycle % tools.length;
      const numbers = Array.from({ length: count }, (_, index) => cycle * count + index);
      if (prepare)
        await host.must("sh -e", `${numbers.map(prepare).join("\n")}\n! rm /run/stale || apt-get update`);
      for (const [stage, [title, getVersion]] of stages.entries()) {
        const files = tools[i]!.render(
          fleet,
          numbers.map((n, index) => [n, getVersion(index)]),
        );
        if (files === undefined) continue;
        for (const [name, text] of Object.entries(files)) writeFileSync(join(directories[i]!, name), text);
        const { status, output, cost } = await measureCost(lab, tools[i]!.command, directories[i]!);
        if (status !== 0) throw new Error(`The run "${title}" failed.\n${output.slice(-3000)}`);
        times[i]![stage]!.push(cost.elapsed / 1000);
      }
    }
    return times;
  } finally {
    await relay.close();
    for (const directory of directories) rmSync(directory, { recursive: true, force: true });
  }
}
