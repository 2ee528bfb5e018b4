/**
 * Tests handlers whose notifying steps are added, removed, failing or limited to some hosts. The circuits are compiled
 * and applied to in-memory hosts.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { compileFiles } from "../../compiler/testing/compile-files.ts";
import { SourceFile } from "../../diagnostics/source.ts";
import { startRun } from "../embedded/run.ts";
import { summarizeActions } from "../testing/engine.ts";
import { type MemoryHosts, memoryHosts, memoryKinds } from "../testing/memory-hosts.ts";

let fleet: MemoryHosts;
let folder: string;
beforeEach(() => {
  fleet = memoryHosts(["h0", "h1"]);
  folder = mkdtempSync(join(tmpdir(), "conn3x-notified-"));
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Returns a circuit with one handler. `steps` maps each step name to the body of its block. */
const circuit = (steps: Readonly<Record<string, string>>, more = ""): string => `circuit "c" {
  hosts = { h0 = "h0", h1 = "h1" }
${Object.entries(steps)
  .map(([name, text]) => `  step "${name}" {\n${text}\n  }\n`)
  .join("")}${more}
  handler "h" {
    service {
      name   = "unit0"
      action = "restart"
    }
  }
}
`;
const notify = "notify = [handler.h]";
const thing = (name: string, content = "x"): string =>
  `thing {\n name = "${name}"\n content = "${content}"\n }\n on_remove = "delete"\n ${notify}`;

/**
 * Applies a circuit. Returns the hosts on which the handler ran, whether the run failed, and the handler's planned
 * actions.
 */
async function apply(text: string) {
  fleet.done.length = 0;
  const run = await startRun({
    configuration: compileFiles([new SourceFile("main.circuit.hcl", text)], {
      directory: ".",
      kinds: memoryKinds,
    }),
    provider: fleet.provider(),
    variables: [],
    statePath: join(folder, "terraform.tfstate"),
    mode: "normal",
    refresh: true,
    lockTimeout: 0,
    events: () => undefined,
    parallelism: 4,
  });
  expect(run.diagnostics).toEqual([]);
  const { failed } = await run.apply();
  await run.close();
  const planned = Object.entries(summarizeActions(run.plan!)).filter(([address]) =>
    address.includes("_action."),
  );
  const ran = fleet.done.filter((line) => line.includes("service")).map((line) => line.slice(0, 2));
  // Handlers must run after all steps.
  expect(fleet.done.slice(fleet.done.length - ran.length).every((line) => line.includes("service"))).toBe(
    true,
  );
  return { ran: ran.sort(), failed: failed.length > 0, planned: planned.map(([, action]) => action) };
}

describe("a handler runs only on hosts that have a notifying step", () => {
  test.each<[string, Readonly<Record<string, string>>, readonly string[]]>([
    ["with run_once", { a: `run_once = true\n${thing("a")}` }, ["h0"]],
    ["with an empty for_each", { a: `for_each = toset([])\n${thing("a")}` }, []],
    [
      "with for_each keys on one host only",
      { a: `for_each = host.name == "h1" ? toset(["k"]) : toset([])\n${thing("${each.key}")}` },
      ["h1"],
    ],
    ["with a when condition", { a: `when = host.name == "h1"\n${thing("a")}` }, ["h1"]],
    [
      "with run_once and a disabled step",
      { a: `run_once = true\n${thing("a")}`, b: `when = false\n${thing("b")}` },
      ["h0"],
    ],
    ["with run_once and for_each", { a: `run_once = true\nfor_each = toset(["k"])\n${thing("a")}` }, ["h0"]],
    [
      "with run_once and another step on all hosts",
      { a: `run_once = true\n${thing("a")}`, b: thing("b") },
      ["h0", "h1"],
    ],
    ["without any notifying step", { a: 'thing {\n name = "a"\n content = "x"\n }' }, []],
  ])("%s", async (_, steps, expected) => {
    expect(await apply(circuit(steps))).toMatchObject({ ran: expected, failed: false });
    expect(new Set((await apply(circuit(steps))).planned)).toEqual(new Set(["none"]));
  });
});

describe("removing an object notifies the handler", () => {
  const plain = { z: 'thing {\n name = "z"\n content = "x"\n }' };
  test.each<[string, Readonly<Record<string, string>>, Readonly<Record<string, string>>, readonly string[]]>([
    [
      "when the step's condition becomes false",
      { a: `when = true\n${thing("a")}` },
      { a: `when = false\n${thing("a")}` },
      ["h0", "h1"],
    ],
    [
      "when the step's condition becomes false on one host",
      { a: `when = true\n${thing("a")}` },
      { a: `when = host.name == "h0"\n${thing("a")}` },
      ["h1"],
    ],
    [
      "when the last for_each key is removed",
      { a: `for_each = toset(["k"])\n${thing("a")}` },
      { a: `for_each = toset([])\n${thing("a")}` },
      ["h0", "h1"],
    ],
    [
      "when the last for_each key is removed and another step is disabled",
      { a: `for_each = toset(["k"])\n${thing("a")}`, b: `when = false\n${thing("b")}` },
      { a: `for_each = toset([])\n${thing("a")}`, b: `when = false\n${thing("b")}` },
      ["h0", "h1"],
    ],
    ["when the step is removed", { ...plain, a: thing("a") }, plain, ["h0", "h1"]],
    ["when one of two steps is removed", { a: thing("a"), b: thing("b") }, { a: thing("a") }, ["h0", "h1"]],
    [
      "when one of two for_each keys is removed",
      { a: `for_each = toset(["k", "l"])\n${thing("a${each.key}")}` },
      { a: `for_each = toset(["k"])\n${thing("a${each.key}")}` },
      ["h0", "h1"],
    ],
    ["when the object is renamed", { a: thing("a") }, { a: thing("b") }, ["h0", "h1"]],
    ["unless the removed step was always disabled", { a: `when = false\n${thing("a")}` }, plain, []],
  ])("%s", async (_, before, after, expected) => {
    await apply(circuit(before));
    // A handler that fails stays pending for the next run.
    for (const host of fleet.hosts.values()) host.fails = "service";
    expect(await apply(circuit(after))).toMatchObject({ ran: [], failed: expected.length > 0 });
    for (const host of fleet.hosts.values()) host.fails = "none";
    expect(await apply(circuit(after))).toMatchObject({ ran: expected, failed: false });
    expect((await apply(circuit(after))).ran).toEqual([]);
    // Adding the object back and removing it again must each notify the handler.
    if (expected.length === 0) return;
    expect((await apply(circuit(before))).ran).toEqual(expected);
    expect((await apply(circuit(after))).ran).toEqual(expected);
  });
});

describe("a failing step with ignore_errors", () => {
  const steps = (good: string) => ({
    bad: `ignore_errors = true\n${thing("bad", good)}`,
    good: thing("good", good),
  });
  test("lets the handler run for other steps, and notifies it after succeeding", async () => {
    for (const host of fleet.hosts.values()) host.fails = "put bad";
    // The create fails.
    expect(await apply(circuit(steps("one")))).toMatchObject({ ran: ["h0", "h1"], failed: false });
    expect(await apply(circuit(steps("one")))).toMatchObject({ ran: [], failed: false });
    expect((await apply(circuit(steps("two")))).ran).toEqual(["h0", "h1"]);
    for (const host of fleet.hosts.values()) host.fails = "none";
    expect((await apply(circuit(steps("two")))).ran).toEqual(["h0", "h1"]);
    // The object now exists, and its update fails.
    for (const host of fleet.hosts.values()) host.fails = "put bad";
    expect((await apply(circuit(steps("three")))).ran).toEqual(["h0", "h1"]);
    expect((await apply(circuit(steps("three")))).ran).toEqual([]);
    for (const host of fleet.hosts.values()) host.fails = "none";
    expect((await apply(circuit(steps("three")))).ran).toEqual(["h0", "h1"]);
    expect((await apply(circuit(steps("three")))).planned).toEqual(["none", "none"]);
  });
});

test('runs the handler of a for_each step on each host with order = "host"', async () => {
  const step = { a: `for_each = toset(["x", "y"])\n${thing("${each.key}")}` };
  const text = circuit(step).replace('"h1" }', '"h1" }\n  order = "host"');
  const { ran } = await apply(text);
  expect([...ran].sort()).toEqual(["h0", "h1"]);
});
