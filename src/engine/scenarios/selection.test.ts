/** Tests targeted runs. Instances outside the selection are neither read nor changed, and remain in the state. */
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { Plan } from "../plan.ts";
import { summarizeActions, type TestEngine, testEngine } from "../testing/engine.ts";

let engine: TestEngine;
beforeEach(() => {
  engine = testEngine();
});
afterEach(() => engine.remove());

/** Returns three steps and a handler for the second step on hosts h1 and h2, plus one resource outside the circuit. */
const circuit = (content = "one") => `
locals {
  hosts = { h1 = "h1", h2 = "h2" }
}
${["a", "b", "c"]
  .map(
    (name, i, all) => `
resource "test_file" "web__${name}" {
  for_each   = local.hosts
  path       = "/${name}"
  content    = "${content}"
  depends_on = [${i === 0 ? "" : `test_file.web__${all[i - 1]}`}]
  ssh = {
    address = each.value
  }
}`,
  )
  .join("\n")}
resource "test_action" "web__reload" {
  for_each   = local.hosts
  name       = "nginx"
  triggers   = [test_file.web__b[each.key].revision]
  depends_on = [test_file.web__c]
  ssh = {
    address = each.value
  }
}
resource "test_file" "alone" {
  path    = "/alone"
  content = "${content}"
}
output "b" {
  value = test_file.web__b["h1"].content
}
`;

/** Lists the addresses that the plan changes, without the resource type and circuit prefix. */
const listChangedAddresses = (plan: Plan): readonly string[] =>
  Object.entries(summarizeActions(plan))
    .filter(([, action]) => action !== "none")
    .map(([address]) => address.replace(/^test_\w+\.(web__)?/, ""))
    .sort();

const addressesByHost = { h1: ['a["h1"]', 'b["h1"]', 'c["h1"]', 'reload["h1"]'] };

test.each([
  ["a step and its handler", { step: ["b"] }, ['b["h1"]', 'b["h2"]', 'reload["h1"]', 'reload["h2"]']],
  [
    "an instance and the preceding steps on its host",
    { target: ['test_file.web__b["h1"]'] },
    ['a["h1"]', 'b["h1"]'],
  ],
  ["a resource", { target: ["test_file.alone"] }, ["alone"]],
  ["a host", { limit: ["h1"] }, addressesByHost.h1],
  ["the hosts that match a pattern", { limit: ["?1"] }, addressesByHost.h1],
  ["a circuit on a host", { circuit: ["web"], limit: ["h1"] }, addressesByHost.h1],
  ["a step on a host", { step: ["a"], limit: ["h*1"] }, ['a["h1"]']],
] as const)("selects %s", async (_, names, expected) => {
  await engine.apply(circuit());
  expect(listChangedAddresses(await engine.plan(circuit("two"), names))).toEqual(expected);
});

test("skips unselected instances and plans them in the next full run", async () => {
  await engine.apply(circuit());
  engine.hosts.down.add("h2");
  const planned = await engine.plan(circuit("two"), { limit: ["h1"] });
  expect(planned.diagnostics).toEqual([]);
  expect(planned).toMatchObject({ isPartial: true, outputs: [{ name: "b" }] });
  expect(await engine.apply(circuit("two"), { limit: ["h1"] })).toMatchObject({ updated: 3, replaced: 1 });
  engine.hosts.down.clear();
  expect(listChangedAddresses(await engine.plan(circuit("two")))).toEqual([
    'a["h2"]',
    "alone",
    'b["h2"]',
    'c["h2"]',
    'reload["h2"]',
  ]);
});

test("runs an unselected pending handler in the next full run", async () => {
  await engine.apply(circuit());
  await engine.apply(circuit("two"), { target: ["test_file.web__b"] });
  expect(engine.hosts.log).not.toContain("run h1:nginx");
  await engine.apply(circuit("two"));
  expect(engine.hosts.log).toContain("run h1:nginx");
});

describe("a targeted destroy", () => {
  test("also destroys dependents, and keeps the outputs", async () => {
    await engine.apply(circuit());
    const plan = await engine.plan(circuit(), { mode: "destroy", target: ['test_file.web__b["h1"]'] });
    expect(listChangedAddresses(plan)).toEqual(['b["h1"]', 'c["h1"]', 'reload["h1"]']);
    await engine.apply(circuit(), { mode: "destroy", target: ['test_file.web__b["h1"]'] });
    expect(engine.state().outputs).toHaveProperty("b");
    expect(engine.hosts.files.has("h2:/b")).toBe(true);
  });

  test("destroys only the instances on the selected host", async () => {
    await engine.apply(circuit());
    await engine.apply(circuit(), { mode: "destroy", limit: ["h2"] });
    expect([...engine.hosts.files.keys()].sort()).toEqual(["h1:/a", "h1:/b", "h1:/c", "here:/alone"]);
  });
});

test.each([
  [{ target: ["test_file.web__d"] }, "Unknown address test_file.web__d: Did you mean test_file.web__"],
  [{ circuit: ["wep"] }, "Unknown circuit wep: Did you mean web?"],
  [{ step: ["relaod"] }, "Unknown step or handler relaod: Did you mean reload?"],
  [
    { limit: ["db*"] },
    "Unknown host db*: This name was not found in the configuration or the state. Valid names: h1, h2.",
  ],
] as const)("rejects %o and suggests valid names", async (names, expected) => {
  await engine.apply(circuit());
  expect(await engine.problems(circuit(), names)).toEqual([expect.stringContaining(expected)]);
});
