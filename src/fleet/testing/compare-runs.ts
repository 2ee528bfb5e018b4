/**
 * @module Runs generated configurations in one process and in shards, each on its own copy of the hosts. The single process
 * is the oracle for plans, outcomes, states, hosts and the order of the changes.
 */
import { join } from "node:path";
import * as fc from "fast-check";
import { expect } from "vitest";
import { loadConfiguration } from "../../compiler/source/load-configuration.ts";
import { type MemoryHosts, memoryHosts, memoryKinds } from "../../engine/testing/memory-hosts.ts";
import { memoryProject, thingStep, unitHandler } from "../../engine/testing/memory-project.ts";
import { compareText } from "../../values/set-order.ts";
import { createMemoryData } from "./memory-storage.ts";
import {
  describeResult,
  type RunResult,
  runSharded,
  runUnsharded,
  type TestRunOptions,
} from "./sharded-run.ts";

const webHosts = ["w0", "w1", "w2", "w3", "w4"];
const machines = [...webHosts, "db0", "db1", "lb"];

export const layouts = [
  [["db0", "db1", "lb"], webHosts],
  [
    ["db0", "w0", "w3"],
    ["db1", "w1"],
    ["lb", "w2", "w4"],
  ],
  machines.map((host) => [host]),
];

const action = (unit: number, more = "") =>
  `\n${more}\nservice {\nname = "unit${unit}"\naction = "restart"\n}\n`;
const delegated = (name: string, object: string, more = "") =>
  `step "${name}" {\nrun_on = "lb"\n${more}\nthing {\nname = "${object}"\ncontent = var.v\n}\n}\n`;

/** The optional parts of the circuit `web`, in order. */
const features = {
  runOnce: thingStep("migration", "run_once = true") + thingStep("migrated", "", "step.migration.content"),
  runOnceRevision:
    thingStep("seed", "run_once = true") + thingStep("seeded", "", '"s${substr(step.seed.revision, 0, 0)}"'),
  handler: thingStep("config", "notify = [handler.restart]") + unitHandler("restart", 0),
  keyed:
    'step "keyed" {\nfor_each = toset(["x", var.v])\nthing {\nname = "k-${each.key}"\ncontent = "k"\n}\n}\n',
  facts: thingStep("peers", "", 'join("+", [for one in circuit.db.hosts : one.facts.hostname])'),
  ignored: thingStep("optional", "ignore_errors = true"),
  runner: 'step "runner" {\nrunner {\nname = "runner"\ntriggers = { v = var.v }\n}\n}\n',
  sharedHandler: `${delegated("upstream", "up-${host.name}", "notify = [handler.reload]")}handler "reload" {${action(1, 'run_on = "lb"')}}\n`,
  replacedNotifier: `step "backend" {\nrun_on = "lb"\nnotify = [handler.refresh]\nthing {\nname = "b\${var.v}-\${host.name}"\ncontent = "b"\n}\nlifecycle {\ncreate_before_destroy = true\n}\n}\nhandler "refresh" {${action(4, 'run_on = "lb"')}}\n`,
  sharedObject: delegated("pool", "pool"),
  maintenance: `maintenance "drain" {\nbefore "out" {${action(2)}}\nafter "in" {${action(3)}}\n}\n`,
  deposed:
    'step "renamed" {\nthing {\nname = "r-${var.v}"\ncontent = "r"\n}\nlifecycle {\ncreate_before_destroy = true\n}\n}\n',
};

/** The optional circuits that share hosts with `web`. They precede and follow it without a dependency. */
const neighbours = {
  earlierCircuit: `circuit "early" {\nhosts = { w3 = "w3", w1 = "w1", w0 = "w0" }\nrollout {\nbatch = 2\n}\n${thingStep("first-early")}}\n`,
  laterCircuit: `circuit "late" {\nhosts = { w0 = "w0", w4 = "w4", db1 = "db1" }\n${thingStep("first-late")}}\n`,
};

const output =
  'output "contents" {\nvalue = { for host, one in conn3x_thing.web__first : host => "${one.content}${substr(one.revision, 0, 0)}" }\n}\n';

const mostly = <T>(usual: T, ...others: readonly T[]) => fc.constantFrom(usual, usual, usual, ...others);

const round = fc.record({
  v: fc.constantFrom("a", "b", "c"),
  omitted: fc.subarray(Object.keys(features), { maxLength: 1 }),
  removedHosts: mostly<readonly string[]>([], [], ["w4"], ["w0"], ["w1", "w2"]),
  faults: fc.array(
    fc.record({
      machine: fc.constantFrom(...machines),
      fault: fc.constantFrom<string[]>(
        "put first",
        "put schema",
        "put migration",
        "put config",
        "put optional",
        "put up-",
        "run",
        "drop",
        "service unit0",
        "service unit1",
        "service unit2",
        "service unit3",
        "down",
        "drift",
      ),
    }),
    { maxLength: 3 },
  ),
  options: mostly<TestRunOptions>(
    {},
    {},
    { refresh: false },
    { selection: { limit: ["w1", "w2"] } },
    { selection: { step: ["first"] } },
    { replace: ['conn3x_thing.web__first["w3"]'] },
    { mode: "destroy" },
    { mode: "refresh-only" },
  ),
});

/** Generates a configuration, a layout of shards and a series of runs with faults. */
export const story = fc.record({
  layout: fc.constantFrom(...layouts),
  used: fc.subarray(Object.keys({ ...features, ...neighbours }), { minLength: 2, maxLength: 5 }),
  rollout: mostly(
    "",
    "batch = 2",
    "batch = [1, 2]\nmax_failures = 1",
    'batch = "40%"\nfirst = ["w3"]\nmax_failures = 2',
    "batch = 2\nmax_failures = 5",
  ),
  policy: mostly("", 'on_failure = "stop"', 'order = "host"'),
  hasOutput: fc.boolean(),
  rounds: fc.array(round, { minLength: 3, maxLength: 3 }),
});

export type Story = typeof story extends fc.Arbitrary<infer T> ? T : never;
export type Round = Story["rounds"][number];

function writeCircuits(
  { used, rollout, policy, hasOutput }: Story,
  { v, omitted, removedHosts }: Round,
): string {
  const list = (names: readonly string[]) => `{ ${names.map((name) => `${name} = "${name}"`).join(", ")} }`;
  const parts = Object.entries(features).flatMap(([name, text]) =>
    used.includes(name) && !omitted.includes(name) ? text : [],
  );
  const neighbour = (name: keyof typeof neighbours) =>
    used.includes(name) && !omitted.includes(name) ? neighbours[name] : "";
  return `variable "v" {\ndefault = "${v}"\n}
circuit "balancer" {\nhosts = ${list(["lb"])}\n${thingStep("base")}}
circuit "db" {\nhosts = ${list(["db0", "db1"])}\ndepends_on = [circuit.balancer]\n${thingStep("schema")}${thingStep("grants")}}
${neighbour("earlierCircuit")}circuit "web" {
hosts = ${list(webHosts.filter((host) => !removedHosts.includes(host)))}
depends_on = [circuit.db]
${policy}
${rollout === "" ? "" : `rollout {\n${rollout}\n}`}
${thingStep("first")}${parts.join("")}}
${neighbour("laterCircuit")}${hasOutput ? output : ""}`;
}

function injectFaults({ hosts }: MemoryHosts, { faults }: Round): void {
  for (const host of hosts.values()) Object.assign(host, { isDown: false, fails: undefined });
  for (const { machine, fault } of faults) {
    const host = hosts.get(machine)!;
    if (fault === "down") host.isDown = true;
    else if (fault === "drift") for (const name of host.things.keys()) host.things.set(name, "edited");
    else host.fails = fault;
  }
}

/**
 * Returns the changes since the previous call. Adjacent changes of one step are sorted, because hosts apply a step in
 * parallel. Deletions of different resources, and hosts with `order = "host"`, have no common order at all.
 * Circuits that only share hosts have an order only on each host.
 */
function takeChanges({ done, hosts }: MemoryHosts, { policy, used }: Story) {
  // The test kind takes no lock, so several hosts may write the shared object before one of them finds it.
  const lines = done
    .splice(0)
    .filter((line, i, all) => !/ (put|drop) pool\b/.test(line) || all.indexOf(line) === i);
  const getStep = (line: string) => line.split(" ").slice(1, 3).join(" ").replace(/-\w+$/, "");
  const steps: string[][] = [];
  const hasNeighbours = used.some((name) => name in neighbours);
  const circuits = lines
    .filter((line) => / put first/.test(line))
    .sort((a, b) => compareText(a.split(" ")[0]!, b.split(" ")[0]!));
  for (const line of policy.includes("order") || hasNeighbours
    ? []
    : lines.filter((one) => !one.includes(" drop "))) {
    if (steps.length === 0 || getStep(steps.at(-1)![0]!) !== getStep(line)) steps.push([]);
    steps.at(-1)!.push(line);
  }
  const things = Object.fromEntries(
    [...hosts].map(([name, host]) => [name, Object.fromEntries(host.things)]),
  );
  return { changes: lines.toSorted(), order: steps.map((step) => step.sort()), circuits, things };
}

/** With `-limit`, the totals omit the removed hosts and steps of unopened shards, as `docs/reference/workers.md` states. */
function withoutTotals(result: RunResult): RunResult {
  const coverage = result.plan?.coverage;
  if (coverage === undefined) return result;
  const [hosts, steps] = [
    { ...coverage.hosts, all: 0 },
    { ...coverage.steps, all: 0 },
  ];
  return { ...result, plan: { ...result.plan!, coverage: { ...coverage, hosts, steps } } };
}

/**
 * With `-limit`, an unopened shard cannot show that its `run_once` step is up to date, so a sharded run may also warn
 * where a single process does not. `docs/reference/workers.md` states this.
 */
const withoutCautiousWarnings = (sharded: RunResult, single: RunResult): RunResult => ({
  ...sharded,
  diagnostics: sharded.diagnostics.filter(
    ({ summary }) =>
      !summary.endsWith("which is not selected") || single.diagnostics.some((one) => one.summary === summary),
  ),
});

/** Returns a round that applies the whole configuration without faults. */
export const healthy = (v: Round["v"]): Round => ({
  v,
  omitted: [],
  removedHosts: [],
  faults: [],
  options: {},
});

/**
 * Asserts that shards and one process agree in each round of a story, and in a healthy round before and after them.
 * @returns the result of the single process for each of these rounds
 */
export async function compareRuns(one: Story): Promise<readonly RunResult[]> {
  const { directory, write } = memoryProject([]);
  const [single, sharded] = [memoryHosts(machines), memoryHosts(machines)];
  const data = createMemoryData();
  const results: RunResult[] = [];
  let hasRemoved = false;
  for (const [i, next] of [healthy("a"), ...one.rounds, healthy("b")].entries()) {
    write(writeCircuits(one, next));
    const configuration = await loadConfiguration(directory, { kinds: memoryKinds });
    expect(configuration.diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
    for (const hosts of [single, sharded]) injectFaults(hosts, next);
    // A run stops at its first error, and which of two unrelated errors comes first is not specified.
    const isInvalid = one.policy.includes("order") && one.used.some((name) => name.startsWith("runOnce"));
    const common = { configuration, ...next.options, ...(isInvalid && { replace: [] }) };
    const statePath = join(directory, "terraform.tfstate");
    const expected = await runUnsharded({ ...common, createProvider: single.provider, statePath });
    const actual = await runSharded({
      ...common,
      createProvider: sharded.provider,
      data,
      layout: one.layout,
    });
    hasRemoved ||= next.removedHosts.length + next.omitted.length > 0;
    const describe = (result: RunResult) =>
      describeResult(hasRemoved && next.options.selection?.limit ? withoutTotals(result) : result);
    expect(
      { ...describe(withoutCautiousWarnings(actual, expected)), ...takeChanges(sharded, one) },
      `round ${i}`,
    ).toEqual({
      ...describe(expected),
      ...takeChanges(single, one),
    });
    expect(data.reservations.size).toBe(0);
    results.push(expected);
  }
  return results;
}
