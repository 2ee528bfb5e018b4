/** @module Compares runs in which instances share their results to runs that compute everything for each instance. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { loadConfiguration } from "../../../src/compiler/source/load-configuration.ts";
import { describeRun, readStateText } from "../../../src/engine/testing/describe-run.ts";
import { memoryKinds } from "../../../src/engine/testing/memory-hosts.ts";
import { memoryProject, thingStep, unitHandler } from "../../../src/engine/testing/memory-project.ts";
import { withoutCaching } from "../../../src/values/caching/caching-switch.ts";

const machines = ["m0", "m1", "m2", "m3"];

/** A small fleet is evaluated before the refresh, so only the steps that refer to `source` use the shared evaluator. */
const steps = {
  uniform: thingStep("uniform"),
  twin: 'step "twin" {\nthing {\nname = "uniform"\ncontent = var.v\n}\n}\n',
  named: thingStep("named", "", '"${var.v}-${host.name}"'),
  zoned: thingStep("zoned", "", "try(host.vars.zone, step.source.content)"),
  secret: thingStep("secret", "", 'host.name == "h1" ? sensitive(step.source.content) : var.v'),
  notifying: `${thingStep("notifying", "notify = [handler.restart]")}${unitHandler("restart", 0)}`,
  reader: thingStep("reader", "", '"r${substr(step.source.revision, 0, 0)}"'),
  released:
    'step "released" {\nthing {\nname = "released"\ncontent = "r"\non_remove = var.v == "a" ? "delete" : "keep"\n}\n}\n',
  keyed:
    'step "keyed" {\nfor_each = toset(["x", var.v])\nthing {\nname = "k-${each.key}"\ncontent = "k"\n}\n}\n',
  conditional: thingStep("conditional", 'when = host.name != "h2" || var.v == "a"'),
  tolerant: thingStep("tolerant", 'drift {\nmode = host.name == "h0" ? "enabled" : "warn"\n}'),
  privileged: thingStep("privileged", "ssh {\nbecome = true\n}", "step.source.content"),
  impure: thingStep("impure", "", '"${var.v}${substr(uuid(), 0, 0)}"'),
  runner: 'step "runner" {\nrunner {\nname = "runner"\ntriggers = { v = var.v }\n}\n}\n',
};

/** Steps that fail on some of the hosts. */
const mistakes = [
  thingStep("null", "", 'host.name == "h2" ? null : "x"'),
  thingStep("nul", "", 'host.name == "h3" ? "\\u0000" : "x"'),
  'step "rival" {\nthing {\nname = "uniform"\ncontent = host.name == "h2" ? "other" : step.source.content\n}\n}\n',
];

const mostly = <T>(usual: T, ...others: readonly T[]) =>
  fc.constantFrom(usual, usual, usual, usual, ...others);

const round = fc.record({
  v: mostly("a", "b", "b"),
  omitted: fc.subarray(Object.keys(steps), { maxLength: 2 }),
  mistake: mostly("", "", "", "", "", ...mistakes),
  lastHost: mostly('h3 = "m3"', "", 'h3 = "m0"', 'h3 = { address = "m3", user = "deploy" }'),
  zone: mostly("east", "west"),
  events: fc.array(
    fc.record({
      machine: fc.constantFrom(...machines),
      thing: fc.constantFrom("uniform", "named", "notifying", "tolerant", "source", "secret"),
      change: fc.constantFrom("edit", "edit", "edit", "revert", "delete", "down", "reinstall", "reinstall"),
    }),
    { minLength: 1, maxLength: 4 },
  ),
  options: mostly<object>({}, {}, { refresh: false }, { limit: ["h1", "h2"] }, { mode: "destroy" }),
});

type Round = typeof round extends fc.Arbitrary<infer T> ? T : never;

/** The first round of every story, which gives the later rounds a state. */
const firstRound: Round = {
  v: "a",
  omitted: ["twin"],
  mistake: "",
  lastHost: 'h3 = "m3"',
  zone: "east",
  events: [],
  options: {},
};

type Project = ReturnType<typeof memoryProject>;

function prepare({ write, hosts }: Project, { v, omitted, mistake, lastHost, zone, events }: Round): void {
  const blocks = Object.entries(steps).flatMap(([name, text]) => (omitted.includes(name) ? [] : text));
  write(`variable "v" {\ndefault = "${v}"\n}\n`, "variables.tf");
  write(`circuit "c" {
hosts = {\nh0 = "m0"\nh1 = { address = "m1", vars = { zone = "${zone}" } }\nh2 = "m2"\n${lastHost}\n}
${thingStep("source")}${blocks.join("")}${mistake}}\n`);
  for (const host of hosts.values()) host.isDown = false;
  for (const { machine, thing, change } of events) {
    const host = hosts.get(machine)!;
    if (change === "down") host.isDown = true;
    else if (change === "reinstall")
      host.machineId = `f${host.machineId ?? machine.slice(1).repeat(32)}`.slice(0, 32);
    else if (change === "delete") host.things.delete(thing);
    else host.things.set(thing, change === "edit" ? "edited" : "a");
  }
}

/** Runs the engine with and without sharing from the same starting point, and returns the planned actions. */
async function compareRuns({ directory, hosts, provider }: Project, { options }: Round) {
  const statePath = join(directory, "terraform.tfstate");
  const state = readStateText(statePath);
  const things = [...hosts.values()].map((host) => [host, new Map(host.things)] as const);
  const configuration = await loadConfiguration(directory, { kinds: memoryKinds });
  expect(configuration.diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  const run = async () => {
    writeFileSync(statePath, state);
    for (const [host, before] of things) {
      host.things.clear();
      for (const [name, content] of before) host.things.set(name, content);
    }
    const result = await describeRun({ configuration, provider: provider(), statePath, ...options });
    return { ...result, hosts: things.map(([host]) => Object.fromEntries(host.things)) };
  };
  const expected = await withoutCaching(run);
  expect(await run()).toEqual(expected);
  if (state === "") expect(expected.diagnostics).toEqual([[], []]);
  return expected.actions ?? ["error"];
}

test("gives the same plans, diagnostics, states and hosts with and without shared results", {
  timeout: 600_000,
}, async () => {
  const seen = new Set<string>();
  const property = fc.asyncProperty(fc.array(round, { minLength: 3, maxLength: 3 }), async (rounds) => {
    const project = memoryProject(machines);
    // The other machines get an ID when they are reinstalled.
    for (const i of ["0", "1"]) project.hosts.get(`m${i}`)!.machineId = i.repeat(32);
    for (const one of [firstRound, ...rounds]) {
      prepare(project, one);
      for (const action of await compareRuns(project, one)) seen.add(action);
    }
  });
  const examples: [Round[]][] = [[mistakes.map((mistake) => ({ ...firstRound, mistake }))]];
  await fc.assert(property, { numRuns: 12, examples, endOnFailure: true });
  expect([...seen].sort()).toEqual(["create", "delete", "error", "none", "replace", "update"]);
});
