/** Tests that a value which an edit reads from a private file is treated like the content of that file. */
import { chmodSync, readFileSync, writeFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { renderDrift } from "../../../src/cli/render/drift.ts";
import { renderPlan } from "../../../src/cli/render/plan.ts";
import { plainStyle } from "../../../src/cli/render/report.ts";
import { createLocalCircuit } from "./local-circuit.ts";
import { step } from "./step-text.ts";

/** Creates a private file that has the configured value, applies the steps, and then changes the value by hand. */
async function editedByHand(steps: string, content: string, mode = 0o600) {
  const circuit = createLocalCircuit();
  writeFileSync(circuit.path("f"), content.replace("@", "ours"), { mode });
  await circuit.apply(steps);
  writeFileSync(circuit.path("f"), content.replace("@", "hunter2"));
  return { ...circuit, read: (name: string) => readFileSync(circuit.path(name), "utf8") };
}

const render = (plan: Parameters<typeof renderPlan>[0]) =>
  (["circuits", "resources"] as const).map((format) => renderPlan(plan, { ...plainStyle, format })).join("");

describe.each([
  ["ini", "value", ['key = "pw"', 'value = "ours"'], "pw = @\n"],
  ["ini", "values", ['key = "pw"', 'values = ["a", "ours"]'], "pw = a\npw = @\n"],
  ["line", "line", ['regexp = "^pw="', 'line = "pw=ours"'], "pw=@\n"],
  [
    "block",
    "content",
    ['name = "b"', 'marker = "# {mark} {name}"', 'content = "ours"'],
    "# BEGIN b\n@\n# END b\n",
  ],
  ["json_value", "value", ['key = ["db"]', 'value = { pw = "ours" }'], '{ "db": { "pw": "@" } }\n'],
])("%s with %s", (kind, name, own, content) => {
  const settings = ['path = "ROOT/f"', ...own];
  const steps = step("f", kind, settings);

  test("neither shows nor stores a changed value, and reverts it", async () => {
    const circuit = await editedByHand(steps, content);
    const drift = renderDrift(await circuit.drift(steps), plainStyle);
    expect(drift).toContain(name);
    expect(drift).not.toContain("expected 0 bytes");
    expect(drift + render(await circuit.plan(steps))).not.toContain("hunter2");
    await circuit.apply(steps, "refresh-only");
    expect(circuit.read("terraform.tfstate")).not.toContain("hunter2");
    expect((await circuit.apply(steps)).outcome.failed).toEqual([]);
    expect(circuit.read("f")).toContain("ours");
  });

  test("does not show the value that it adopts", async () => {
    const circuit = createLocalCircuit();
    writeFileSync(circuit.path("f"), content.replace("@", "hunter2"), { mode: 0o600 });
    const plan = await circuit.plan(steps);
    expect(render(plan) + JSON.stringify(plan.changes[0]!.decision, spreadMaps)).not.toContain("hunter2");
  });

  test.each<[string, (more: string) => string]>([
    ["ignore", (more) => step("f", kind, [...settings, more], `drift {\nignore = ["${name}"]\n}`)],
    ["warn", (more) => step("f", kind, [...settings, more], 'drift {\nmode = "warn"\n}')],
    [
      "ignore_changes",
      (more) =>
        `resource "conn3x_${kind}" "f" {\n${[...settings, more].join("\n")}\nssh = {\naddress = "h1"\ntransport = "local"\n}\nlifecycle {\nignore_changes = [${name}]\n}\n}\n`,
    ],
  ])("keeps a tolerated value through an update: %s", async (_, tolerant) => {
    const circuit = await editedByHand(tolerant(""), content);
    expect(await circuit.shown(tolerant(""))).toContain("No changes.");
    await circuit.drift(tolerant(""));
    const updated = tolerant("follow = true");
    expect((await circuit.plan(updated)).changes[0]!.decision.fileDiffs ?? []).toEqual([]);
    expect((await circuit.apply(updated)).outcome.failed).toEqual([]);
    expect(circuit.read("f")).toBe(content.replace("@", "hunter2"));
    expect(await circuit.shown(updated)).toContain("No changes.");
    expect(circuit.read("terraform.tfstate")).not.toContain("hunter2");
  });
});

const spreadMaps = (_: string, value: unknown) =>
  typeof value === "object" && value !== null && Symbol.iterator in value
    ? [...(value as Iterable<unknown>)]
    : value;

const ini = (value: string) => step("f", "ini", ['path = "ROOT/f"', 'key = "pw"', `value = "${value}"`]);

test("shows the value of a world-readable file", async () => {
  const circuit = await editedByHand(ini("ours"), "pw = @\n");
  chmodSync(circuit.path("f"), 0o644);
  expect(renderDrift(await circuit.drift(ini("ours")), plainStyle)).toContain("hunter2");
});

test("reports the expected value, but not the length of a hidden one", async () => {
  const circuit = await editedByHand(ini("ours"), "pw = @\n");
  const drift = renderDrift(await circuit.drift(ini("ours")), plainStyle);
  expect(drift).toContain('value: expected "ours", found another value (not shown');
  expect(await circuit.shown(ini("ours"))).toContain("- (another value on the host, not shown");
});

test("hides an imported value", async () => {
  const circuit = createLocalCircuit();
  writeFileSync(circuit.path("f"), "pw = hunter2\n", { mode: 0o600 });
  const steps = `import {\nto = conn3x_ini.c__f["h1"]\nid = "c/h1:ROOT/f:pw"\n}\ncircuit "c" {\nhosts = { h1 = "h1" }\nssh {\ntransport = "local"\n}\n${ini("ours")}}\n`;
  expect(render(await circuit.plan(steps))).not.toContain("hunter2");
});
