/**
 * Tests that no plan format shows the host's content of a file that is not world-readable, because plans are pasted
 * into pull requests.
 */
import { appendFileSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { renderDrift } from "../../../src/cli/render/drift.ts";
import { renderPlan } from "../../../src/cli/render/plan.ts";
import { plainStyle } from "../../../src/cli/render/report.ts";
import { createLocalCircuit } from "./local-circuit.ts";
import { step } from "./step-text.ts";

const byHand = "token = hunter2\n";
const owned = (kind: string, settings: string, more = "", mode = "0600") =>
  step("f", kind, ['path = "ROOT/f"', `mode = "${mode}"`, settings], more);
const text = 'content = "a\\n"';
const parts = 'parts = { one = "a" }';

async function editedByHand(steps: string) {
  const circuit = createLocalCircuit();
  await circuit.apply(steps);
  appendFileSync(circuit.path("f"), byHand);
  return circuit;
}

const notShown = "not shown because the file is not world-readable; see plan -show-private";

test.each([
  ["file", text, "18 bytes, 2 lines"],
  ["file", 'content = "a"', "17 bytes, 1 line"],
  ["file", 'content_base64 = "YQo="', "18 bytes, 2 lines"],
  ["fragments", parts, "18 bytes, 2 lines"],
])(
  "shows only the size of a manually edited %s with %s, and reverts the edit",
  async (kind, settings, size) => {
    const steps = owned(kind, settings);
    const circuit = await editedByHand(steps);
    const [plan, drift] = [await circuit.plan(steps), await circuit.drift(steps)];
    const wide = { ...plainStyle, width: 200 };
    expect(renderPlan(plan, { ...wide, format: "circuits" })).toContain(
      `- (${size} on the host, ${notShown})`,
    );
    expect(renderDrift(drift, wide)).toContain(`, found ${size} (${notShown})\n`);
    // The resources format shows every attribute, and all other formats are derived from those attributes.
    for (const each of [plan, await circuit.plan(steps, "destroy")])
      expect(renderPlan(each, { ...plainStyle, format: "resources" })).not.toMatch(/hunter2|YQp0/);
    await circuit.apply(steps, "refresh-only");
    expect(readFileSync(circuit.path("terraform.tfstate"), "utf8")).not.toMatch(/hunter2|YQp0/);
    await circuit.apply(steps);
    expect(readFileSync(circuit.path("f"), "utf8").trim()).toBe("a");
  },
);

test("shows a configuration edit as a line diff", async () => {
  const circuit = createLocalCircuit();
  await circuit.apply(owned("file", text));
  expect(await circuit.shown(owned("file", 'content = "b\\n"'))).toContain(
    "in the configuration\n      - a\n      + b\n",
  );
});

const resource = (mode: string) =>
  `resource "conn3x_file" "f" {\npath = "ROOT/f"\n${text}\nmode = "${mode}"\nssh = {\naddress = "h1"\ntransport = "local"\n}\nlifecycle {\nignore_changes = [content]\n}\n}\n`;

test.each<[string, (mode: string) => string]>([
  ["ignore", (mode) => owned("file", text, 'drift {\nignore = ["content"]\n}', mode)],
  ["warn", (mode) => owned("file", text, 'drift {\nmode = "warn"\n}', mode)],
  ["warn with fragments", (mode) => owned("fragments", parts, 'drift {\nmode = "warn"\n}', mode)],
  ["ignore_changes of a resource", resource],
])(
  "never writes the placeholder for hidden content to a file whose drift is tolerated: %s",
  async (_, steps) => {
    const circuit = await editedByHand(steps("0600"));
    expect(await circuit.shown(steps("0600"))).toContain("No changes.");
    expect((await circuit.apply(steps("0700"))).outcome.failed).toEqual([]);
    expect(readFileSync(circuit.path("f"), "utf8")).toBe(`a\n${byHand}`);
    expect(statSync(circuit.path("f")).mode & 0o777).toBe(0o700);
    expect(await circuit.shown(steps("0700"))).toContain("No changes.");
    expect(readFileSync(circuit.path("terraform.tfstate"), "utf8")).not.toContain("hunter2");
  },
);

test.each([
  [text, `- (16 bytes, 1 line on the host, ${notShown})\n      + a\n`],
  ['source = "ROOT/source"', "16 bytes, 1 line -> 2 bytes, 1 line\n"],
])("an import shows only sizes, like an adoption: %s", async (settings, lines) => {
  const circuit = createLocalCircuit();
  writeFileSync(circuit.path("f"), byHand, { mode: 0o600 });
  writeFileSync(circuit.path("source"), "a\n");
  const shown = await circuit.shown(
    `import {\nto = conn3x_file.c__f["h1"]\nid = "c/h1:ROOT/f"\n}\ncircuit "c" {\nhosts = { h1 = "h1" }\nssh {\ntransport = "local"\n}\n${owned("file", settings)}}\n`,
  );
  expect(shown).toContain(lines);
  expect(shown).not.toContain("hunter2");
});

describe("-show-private with secrets that also occur in plain content", () => {
  const secrets = step("s", "file", ['path = "ROOT/s"', 'content = sensitive("shopkeeper")']).concat(
    step("t", "file", ['path = "ROOT/t"', 'content = sensitive("gatekeeper")']),
  );
  const content = "listen shopkeeper\nuser shopkeeper\nport 1\n";
  const [masked, differs] = ["(sensitive value)", "(sensitive value) (a secret differs)"];
  const listChanged = (output: string) => output.match(/(?<=^ +)[-+] (listen|user|port).*/gm)?.sort();

  test.each([
    ["a drift report", "drift", `content = ${JSON.stringify(content)}`],
    ["a plan", "plan", `content = ${JSON.stringify(content)}`],
    ["the plan of an adoption", "adopt", `content = ${JSON.stringify(content)}`],
    ["a plan for a source", "plan", 'source = "ROOT/source"'],
  ])("%s shows exactly the changed lines, and masks both sides", async (_, mode, settings) => {
    const circuit = createLocalCircuit();
    const steps = secrets + owned("file", settings);
    writeFileSync(circuit.path("source"), content);
    await circuit.apply(mode === "adopt" ? secrets : steps);
    writeFileSync(circuit.path("f"), "listen shopkeeper\nuser gatekeeper\nport 2\n", { mode: 0o600 });
    const plan = await circuit.reveal(steps, await (mode === "drift" ? circuit.drift : circuit.plan)(steps));
    const output = (mode === "drift" ? renderDrift : renderPlan)(plan, { ...plainStyle, format: "circuits" });
    const [found, wanted] = mode === "drift" ? "+-" : "-+";
    expect(listChanged(output), output).toEqual(
      [`${found} user ${differs}`, `${found} port 2`, `${wanted} user ${masked}`, `${wanted} port 1`].sort(),
    );
    expect(output).not.toContain("keeper");
  });

  test("masks both sides of a value that a step edits", async () => {
    const circuit = createLocalCircuit();
    const steps =
      secrets + step("f", "ini", ['path = "ROOT/f"', 'section = "a"', 'key = "k"', 'value = "shopkeeper:1"']);
    writeFileSync(circuit.path("f"), "", { mode: 0o600 });
    await circuit.apply(steps);
    writeFileSync(circuit.path("f"), "[a]\nk = shopkeeper:2\n");
    const drift = renderDrift(await circuit.reveal(steps, await circuit.drift(steps)), plainStyle);
    const plan = renderPlan(await circuit.reveal(steps, await circuit.plan(steps)), {
      ...plainStyle,
      format: "circuits",
    });
    for (const output of [drift, plan]) {
      expect(output).toContain(`${masked}:1`);
      expect(output).toContain(`${masked}:2`);
      expect(output).not.toContain("keeper");
    }
  });
});
