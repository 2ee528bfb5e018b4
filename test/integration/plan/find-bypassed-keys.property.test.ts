/** @module Compares runs with `-limit` to the same runs without the bypass, in which every instance is loaded. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { listLeftOut, type Plan } from "../../../src/engine/plan.ts";
import type { RunOptions } from "../../../src/engine/run-options.ts";
import { memoryProject, thingStep, unitHandler } from "../../../src/engine/testing/memory-project.ts";
import { CompactEntries } from "../../../src/values/compact-entries.ts";

const machines = ["m0", "m1", "m2", "m3", "m4"];

const steps = {
  plain: thingStep("plain"),
  twin: 'step "twin" {\nthing {\nname = "plain"\ncontent = var.v\n}\n}\n',
  notifying: `${thingStep("notifying", "notify = [handler.restart]")}${unitHandler("restart", 0)}`,
  keyed: `step "keyed" {\nfor_each = toset(["x", var.v])\nthing {\nname = "keyed-\${each.key}"\ncontent = "k"\n}\n}
${thingStep("reader", "", 'join("-", [for one in step.keyed : one.name])')}`,
  once: thingStep("once", "run_once = true"),
  delegated:
    'step "delegated" {\nrun_on = "h1"\nthing {\nname = "from-${host.name}"\ncontent = var.v\n}\n}\n',
  shared: `${thingStep("member", "notify = [handler.balance]")}
handler "balance" {\nrun_on = "h1"\nservice {\nname = "unit1"\naction = "restart"\n}\n}\n`,
  conditional: thingStep("conditional", 'when = host.name != "h3"'),
};

const extras = {
  output: 'output "all" {\nvalue = { for host, one in conn3x_thing.c__first : host => one.content }\n}\n',
  follower: `circuit "d" {\nhosts = { h0 = "m0" }\n${thingStep("follower", "", 'conn3x_thing.c__first["h2"].content')}}\n`,
};

const configuration = fc.record({
  // Most hosts have their own machine. The others are absent or share the machine of h0.
  hosts: fc.array(fc.constantFrom("own", "own", "own", "own", "own", "absent", "m0"), {
    minLength: 2,
    maxLength: 2,
  }),
  steps: fc.subarray(Object.values(steps)),
  extras: fc.subarray(Object.values(extras)),
  setting: fc.constantFrom("", 'rollout {\nbatch = "25%"\n}\n', 'on_host_removed = "forget"\n'),
  v: fc.constantFrom("a", "b"),
});

type Configuration = typeof configuration extends fc.Arbitrary<infer T> ? T : never;

function format({ hosts, steps, extras, setting }: Configuration): string {
  const entries = ["own", "own", "own", ...hosts].flatMap((machine, i) =>
    machine === "absent" ? [] : `h${i} = "${machine === "own" ? `m${i}` : machine}"`,
  );
  const body = [`hosts = { ${entries.join(", ")} }\n`, setting, thingStep("first"), ...steps];
  return `circuit "c" {\n${body.join("")}}\n${extras.join("")}`;
}

const filters = fc.record(
  {
    limit: fc.constantFrom(["h0"], ["h1"], ["h4"], ["h0", "h3"], ["!h2"]),
    exclude: fc.constantFrom(['conn3x_thing.c__first["h3"]'], ["h3"], []),
    step: fc.constantFrom(["first"], [], []),
  },
  { requiredKeys: ["limit"] },
);

/** Serialises a result. Revisions are random, so each is replaced with the order of its first appearance. */
function normalize(result: unknown): string {
  const revisions = new Map<string, number>();
  const text = JSON.stringify(
    result,
    (name, value) => {
      if (["planTime", "range", "prior", "private", "lineage"].includes(name)) return undefined;
      if (name === "type" && typeof value === "object") return undefined;
      return value instanceof Map || value instanceof CompactEntries || value instanceof Set
        ? [...value]
        : value;
    },
    1,
  );
  return text.replace(/conn3x-project-\w+/g, "").replace(/\b[0-9a-f]{16}\b/g, (found) => {
    revisions.getOrInsert(found, revisions.size);
    return `revision ${revisions.get(found)}`;
  });
}

const withAllLeftOut = (plan: Plan) => ({
  ...plan,
  leftOut: listLeftOut(plan).toSorted((a, b) => a.address.localeCompare(b.address)),
});

/** Applies one configuration to some hosts, and then another one with the filters. */
async function run(
  before: Configuration,
  applied: readonly string[],
  after: Configuration,
  names: Partial<RunOptions>,
) {
  const project = memoryProject(machines);
  project.write(format(before));
  const first = await project.apply(before.v, { limit: applied, parallelism: 1 });
  project.write(format(after));
  const { plan, outcome, problems } = await project.apply(after.v, { ...names, parallelism: 1 });
  const state = first.plan && JSON.parse(readFileSync(join(project.directory, "terraform.tfstate"), "utf8"));
  const things = [...project.hosts.values()].map((host) => [...host.things].sort());
  return { state, plan: plan && withAllLeftOut(plan), outcome, problems, things };
}

test("plans and applies the same changes with and without the bypass", { timeout: 600_000 }, async () => {
  let bypassing = 0;
  const applied = fc.constantFrom([], [], ["h0", "h1", "h2"]);
  await fc.assert(
    fc.asyncProperty(configuration, applied, configuration, filters, async (before, hosts, after, names) => {
      const expected = await run(before, hosts, after, { ...names, loadsAllHosts: true });
      const actual = await run(before, hosts, after, names);
      expect(expected.plan?.listBypassed).toBeUndefined();
      if (actual.plan?.listBypassed !== undefined) bypassing++;
      expect(normalize(actual)).toBe(normalize(expected));
    }),
    { numRuns: 40 },
  );
  expect(bypassing).toBeGreaterThan(0);
});

test("bypasses every instance of the other hosts, whether or not they have been applied", async () => {
  const project = memoryProject(machines);
  project.write(format({ hosts: ["own", "own"], steps: [steps.notifying], extras: [], setting: "", v: "a" }));
  for (const [limit, stored] of [
    ["h0", 0],
    ["h1", 3],
    ["h2", 6],
  ] as const) {
    const { plan, problems } = await project.apply("a", { limit: [limit] });
    expect(problems).toEqual([]);
    expect([plan!.listBypassed!().length, plan!.leftOut, plan!.coverage!.hosts]).toEqual([
      stored,
      [],
      { chosen: 1, all: 5 },
    ]);
  }
});

test("bypasses the steps of a module, which store their login in another attribute", async () => {
  const project = memoryProject(machines);
  project.write(`circuit "inner" {\n${thingStep("a", "", '"x"')}}\n`, "inner/main.circuit.hcl");
  const steps = ['module "inner" {\nsource = "./inner"\n}\n'];
  project.write(format({ hosts: ["own", "own"], steps, extras: [], setting: "", v: "a" }));
  expect((await project.apply("a")).problems).toEqual([]);
  const { plan, hosts } = await project.apply("b", { limit: ["h0"] });
  expect(new Set(hosts)).toEqual(new Set(["m0"]));
  const bypassed = plan!.listBypassed!().filter(({ host }) => host === "h4");
  expect(bypassed.map(({ member }) => member).sort()).toEqual(["first", "inner/a"]);
});

test("preserves an invalid object of a bypassed host, which a full run reports", async () => {
  const project = memoryProject(machines);
  project.write(format({ hosts: ["own", "own"], steps: [], extras: [], setting: "", v: "a" }));
  await project.apply("a");
  const path = join(project.directory, "terraform.tfstate");
  const findLine = () => readFileSync(path, "utf8").match(/.*"index_key":"h4".*/)![0];
  const invalid = findLine().replace('"content":"a"', '"content":[]');
  writeFileSync(path, readFileSync(path, "utf8").replace(findLine(), invalid));
  const limited = await project.apply("b", { limit: ["h0"] });
  expect([limited.hosts, findLine()]).toEqual([["m0"], invalid]);
  expect(() => listLeftOut(limited.plan!)).toThrow("cannot be loaded");
  expect((await project.apply("b")).problems.join()).toContain("Invalid resource in the state");
});
