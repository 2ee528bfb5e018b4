/** @module Checks the order of circuits on in-memory hosts (X13). */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { loadConfiguration } from "../../../src/compiler/index.ts";
import { validateHosts } from "../../../src/engine/index.ts";
import { memoryKinds } from "../../../src/engine/testing/memory-hosts.ts";
import { memoryProject, thingStep } from "../../../src/engine/testing/memory-project.ts";

const all = ["h1", "h2", "h3"];

/** Returns a circuit with two steps, whose objects are `NAME1` and `NAME2`. */
const circuit = (name: string, more = "", hosts = ["h1", "h2"]): string =>
  `circuit "${name}" {\nhosts = { ${hosts.map((host) => `${host} = "${host}"`).join(", ")} }\n${thingStep(`${name}1`)}${thingStep(`${name}2`)}${more}\n}\n`;

const rollout = "rollout {\nbatch = 1\nmax_failures = 1\n}\n";
const action = (unit: number) => `{\nservice {\nname = "unit${unit}"\naction = "restart"\n}\n}\n`;
const drain = (unit: number) =>
  `${rollout}maintenance "drain" {\nbefore "out" ${action(unit)}after "in" ${action(unit + 1)}}\n`;
const schedules = ["", rollout, 'order = "host"', `${rollout}order = "host"`];

test.each(schedules.flatMap((first) => schedules.map((second) => [first, second])))(
  "applies circuits in order and destroys them in reverse, with %j and %j",
  async (first, second) => {
    const { write, apply } = memoryProject(all);
    write(circuit("z", first) + circuit("m", "", ["h2", "h3"]) + circuit("a", second, ["h2", "h1"]));
    const created = await apply("x");
    expect(all.map(created.on)).toEqual(["z1 z2 a1 a2", "z1 z2 m1 m2 a1 a2", "m1 m2"]);
    const destroyed = await apply("x", { mode: "destroy" });
    expect(all.map(destroyed.on)).toEqual(["a2 a1 z2 z1", "a2 a1 m2 m1 z2 z1", "m2 m1"]);
  },
);

test("sorts by dependencies, then by file name, and stores only the dependencies", async () => {
  const { write, apply, directory } = memoryProject(all);
  write(circuit("a", "depends_on = [circuit.d]"), "a.circuit.hcl");
  write('module "b" {\nsource = "./b"\n}\n', "b.tf");
  write(circuit("b").replaceAll("var.v", '"x"'), "b/main.circuit.hcl");
  write(circuit("c", thingStep("c3", "", 'conn3x_thing.e__e1["h1"].content')), "c.circuit.hcl");
  write(circuit("d") + circuit("e"), "d.circuit.hcl");
  const { on, plan } = await apply("x");
  expect(on("h1")).toBe("b1 b2 d1 d2 a1 a2 e1 e2 c1 c2 c3");
  expect([...new Set(plan!.changes.map((one) => one.circuit))]).toEqual(["module.b.b", "d", "a", "e", "c"]);
  const { resources } = JSON.parse(readFileSync(join(directory, "terraform.tfstate"), "utf8"));
  const [stored] = resources.find(({ name }: { name: string }) => name === "e__e2").instances;
  expect(stored.dependencies).toEqual(["conn3x_thing.e__e1"]);
});

test("keeps a circuit first if it only reads the facts of a later one", async () => {
  const { write, apply } = memoryProject(all);
  write(circuit("a", thingStep("a3", "", "circuit.b.hosts.h2.facts.hostname")) + circuit("b", rollout));
  expect((await apply("x")).on("h1")).toBe("a1 a2 a3 b1 b2");
});

test("interleaves only the circuits that refer to each other", async () => {
  const { write, apply } = memoryProject(all);
  const reads = (name: string, other: string) => thingStep(name, "", `conn3x_thing.${other}["h1"].content`);
  write(circuit("a", reads("a3", "b__b2")) + circuit("b", reads("b3", "a__a3")) + circuit("c"));
  expect((await apply("x")).on("h1")).toMatch(/^([ab][12] ){4}a3 b3 c1 c2$/);
});

test("selects no earlier circuit", async () => {
  const { write, apply } = memoryProject(all);
  write(circuit("a") + circuit("b"));
  expect((await apply("x", { circuit: ["b"] })).on("h1")).toBe("b1 b2");
});

test("deletes the objects of a deleted circuit first", async () => {
  const { write, apply } = memoryProject(all);
  write(circuit("z", thingStep("z3")) + circuit("a"));
  await apply("x");
  write(circuit("z"));
  expect((await apply("x")).on("h1")).toBe("a2 a1 z3");
});

test("drains a host for a circuit only after the earlier circuit has finished everywhere", async () => {
  const { write, apply } = memoryProject(all);
  write(circuit("a", drain(0)) + circuit("b", drain(2)));
  await apply("x");
  const { on, hosts } = await apply("y");
  expect(on("h1")).toBe("unit0 a1 a2 unit1 unit2 b1 b2 unit3");
  expect(hosts.join("")).toBe(["h1", "h2", "h1", "h2"].map((host) => host.repeat(4)).join(""));
});

describe("a failure", () => {
  test("stops only the later circuits of its host", async () => {
    const { write, apply, hosts } = memoryProject(all);
    write(circuit("a") + circuit("b", "", all) + circuit("c"));
    hosts.get("h1")!.fails = "put b2";
    hosts.get("h3")!.fails = "put b1";
    expect(all.map((await apply("x")).on)).toEqual(["a1 a2 b1", "a1 a2 b1 b2 c1 c2", ""]);
  });

  test("of a delegated step stops the step's own host, not its target", async () => {
    const { write, apply, hosts } = memoryProject(all);
    write(circuit("a", thingStep("a3", 'run_on = "h2"'), ["h1"]) + circuit("b"));
    hosts.get("h2")!.fails = "put a3";
    expect(all.map((await apply("x")).on)).toEqual(["a1 a2", "b1 b2", ""]);
  });

  test("of a deletion keeps the objects of the earlier circuits on its host", async () => {
    const { write, apply, hosts } = memoryProject(all);
    write(circuit("a") + circuit("b"));
    await apply("x");
    hosts.get("h1")!.fails = "drop b1";
    expect(all.map((await apply("x", { mode: "destroy" })).on)).toEqual(["b2", "b2 b1 a2 a1", ""]);
  });

  test("of an unreachable host names the circuits that it blocks elsewhere", async () => {
    const { write, apply, hosts } = memoryProject(all);
    write(
      circuit("a") +
        circuit("b", "depends_on = [circuit.a]", ["h1"]) +
        circuit("c", "depends_on = [circuit.a]"),
    );
    hosts.get("h2")!.isDown = true;
    expect((await apply("x")).problems.join("\n")).toContain(
      `This also blocks "b" on all hosts, because of the dependency on "a". To continue without this host, add -limit '!h2'.`,
    );
    expect((await apply("x", { limit: ["!h2"] })).on("h1")).toContain("b1 b2");
  });
});

test("suggests the dependencies that give external engines the same order", async () => {
  const { write, directory, provider } = memoryProject(all);
  const unknown = (name: string) => circuit(name).replace(/hosts = .*/, "hosts = var.hosts");
  write('variable "v" {}\nvariable "hosts" {}\n', "variables.tf");
  write(
    circuit("a", "", ["h1"]) +
      circuit("b", "", ["h2"]) +
      circuit("c") +
      circuit("d", "depends_on = [circuit.c]") +
      unknown("e") +
      unknown("f"),
  );
  const configuration = await loadConfiguration(directory, { kinds: memoryKinds });
  const errors = validateHosts({ configuration, provider: provider(), variables: [] }, { checksOrder: true });
  expect(errors.map(({ detail }) => detail.split(". ").at(-2))).toEqual([
    'Add depends_on = [circuit.a, circuit.b] to circuit "c"',
    'Add depends_on = [circuit.e] to circuit "f"',
  ]);
});
