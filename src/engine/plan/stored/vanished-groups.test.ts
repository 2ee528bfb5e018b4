import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { memoryProject, thingStep, unitHandler } from "../../testing/memory-project.ts";

const inventory = (web: string, more = "") =>
  `[${web}]\na ansible_host=m1\n[database]\nb ansible_host=m2\n${more}`;

const filter = '{ for name, host in local.all : name => host if contains(host.groups, "web") }';
const inWeb = 'when = length(setintersection(host.groups, ["web"])) > 0';
const circuit = (hosts: string, body: string) => `circuit "c" {\nhosts = ${hosts}\n${body}}\n`;
const call = (name: string, inputs = "") => `module "m" {\nsource = "./${name}"\n${inputs}\n}\n`;

const uses = {
  hosts: circuit(filter, thingStep("one")),
  "hosts that omit their groups": circuit(filter.replace("=> host", "=> host.address"), thingStep("one")),
  when: circuit("local.all", thingStep("one", inWeb)),
  for_each: circuit("local.all", thingStep("one", 'for_each = setintersection(host.groups, ["web"])')),
  "a called module": circuit("local.all", call("role")),
  "a module with its own hosts": call("site", "hosts = local.all"),
  "the hosts of a module call": call("site", `hosts = ${filter}`),
  "the hosts of a plain module call": call("role", `hosts = ${filter}`),
};

/** Applies a configuration to an inventory whose host `a` is in the group `web`. */
async function setUp(text: string) {
  const project = memoryProject(["m1", "m2"]);
  const { write, apply } = project;
  const step = thingStep("one", inWeb, '"1"');
  write(`circuit "role" {\n${step}}\n`, "role/main.circuit.hcl");
  write(`variable "hosts" {}\n${circuit("var.hosts", step)}`, "site/main.circuit.hcl");
  write('locals {\nall = provider::conn3x::ansible_inventory("hosts")\n}\n', "inventory.circuit.hcl");
  write(inventory("web"), "hosts");
  write(text);
  const first = await apply("1");
  expect([first.problems, first.on("m1")]).toEqual([[], "one"]);
  return project;
}

const refusal = [expect.stringMatching(/^Group "web" is not in the inventory: .* Did you mean "webs"\?/)];

test.each(Object.entries(uses))("refuses the removals of a renamed group in %s", async (_, text) => {
  const { write, apply } = await setUp(text);
  write(inventory("webs"), "hosts");
  expect(await apply("1")).toMatchObject({ problems: refusal, hosts: [] });
  expect(await apply("1", { refresh: false })).toMatchObject({ problems: refusal, hosts: [] });
  await apply("1", { mode: "refresh-only" });
  expect(await apply("1")).toMatchObject({ problems: refusal, hosts: [] });
  expect((await apply("1", { mode: "destroy" })).on("m1")).toBe("one");
});

test.each([uses.hosts, uses.when])("refuses them if the host is renamed too: %#", async (text) => {
  const { write, apply } = await setUp(text);
  write(inventory("webs").replace("\na ", "\nwww "), "hosts");
  expect(await apply("1")).toMatchObject({ problems: refusal, hosts: [] });
});

test("refuses the removals of a group that is misspelled in hosts", async () => {
  const { write, apply } = await setUp(uses.hosts);
  write(inventory("web", "[unused]\n"), "hosts");
  write(uses.hosts.replace('"web"', '"wbe"'));
  const problems = [expect.stringMatching(/^Circuit "c" no longer selects any host/)];
  expect(await apply("1")).toMatchObject({ problems, hosts: [] });
  write(circuit("{}", thingStep("one")));
  expect((await apply("1")).on("m1")).toBe("one");
});

test("refuses a removal on another host, even if the members are not selected", async () => {
  const members = 'for_each = toset([for name, one in local.all : name if contains(one.groups, "web")])';
  const steps = thingStep("one", 'when = host.name == "a"');
  const pool = thingStep("pool", `when = host.name == "b"\n${members}`);
  const { write, apply } = await setUp(circuit("local.all", steps + pool));
  write(inventory("webs"), "hosts");
  expect(await apply("1", { limit: ["b"] })).toMatchObject({ problems: refusal, hosts: [] });
});

test.each([
  ["is declared without hosts", inventory("webs", "[web]\n"), ""],
  ["has another host", inventory("webs", "[web]\nb\n"), ""],
  ["is removed with its last host", "[database]\nb ansible_host=m2\n", ""],
  ["is forgotten", inventory("webs"), 'provider "conn3x" {\nforget_groups = ["web"]\n}\n'],
])("allows the removals if the group %s", async (_, hosts, provider) => {
  for (const text of [uses.hosts, uses.when]) {
    const { write, apply } = await setUp(text);
    write(hosts, "hosts");
    write(provider + text);
    expect((await apply("1")).on("m1")).toBe("one");
  }
});

test("forgets a renamed group in an apply that removes nothing", async () => {
  const { write, apply } = await setUp(uses.when);
  write(inventory("webs"), "hosts");
  write(uses.when.replace('"web"', '"webs"'));
  expect(await apply("1")).toMatchObject({ problems: [], hosts: [] });
  write(circuit("local.all", ""));
  expect((await apply("1")).on("m1")).toBe("one");
});

test("records the groups of an older state without a change", async () => {
  const steps = thingStep("one", `${inWeb}\nnotify = [handler.restart]`) + unitHandler("restart", 1);
  const { write, apply, directory } = await setUp(uses.when);
  write(circuit("local.all", steps));
  await apply("1");
  const path = join(directory, "terraform.tfstate");
  const state = JSON.parse(readFileSync(path, "utf8"), (key, value) => {
    if (key !== "private") return value;
    const { groups: _, ...older } = JSON.parse(atob(value));
    return btoa(JSON.stringify(older));
  });
  writeFileSync(path, JSON.stringify(state));

  const { plan, hosts, problems } = await apply("1");
  expect([hosts, problems]).toEqual([[], []]);
  expect(plan!.changes.filter(({ decision }) => decision.action !== "none")).toEqual([]);
  write(inventory("webs"), "hosts");
  expect((await apply("1")).problems).toEqual(refusal);
});
