/** Tests how plans and errors rely on the order of circuits (X13). */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { createLocalCircuit } from "./local-circuit.ts";
import { step } from "./step-text.ts";

const circuit = (name: string, body: string) =>
  `circuit "${name}" {\nhosts = { h1 = "h1", h2 = "h2" }\nssh {\ntransport = "local"\n}\n${body}}\n`;
const path = 'path = "ROOT/${host.name}"';
const base = circuit("base", step("conf", "file", [path, 'content = "a\\n"']));
const advice = 'but that circuit runs after "app". Add depends_on = [circuit.base] to circuit "app".';

test("fails the plan only if the circuit that creates a needed file runs later", async () => {
  const app = circuit("app", step("mode", "permissions", [path, 'mode = "0600"']));
  const { diagnostics } = createLocalCircuit();
  expect(await diagnostics(base + app)).toEqual([]);
  expect(await diagnostics(app + base)).toContainEqual(
    expect.objectContaining({ severity: "error", detail: expect.stringContaining(advice) }),
  );
});

test("names the later circuit that creates a file which a command misses", async () => {
  const app = circuit("app", step("show", "command", ['run = "LC_ALL=C cat ROOT/${host.name}"']));
  const { outcome } = await createLocalCircuit().apply(app + base);
  expect(outcome.diagnostics[0]!.detail).toContain(advice);
});

test("reads a path after the earlier circuit has created it", async () => {
  const copy = step("copy", "file", [
    'path = "ROOT/${host.name}.seen"',
    "content = tostring(step.found.exists)",
  ]);
  const local = createLocalCircuit();
  await local.apply(base + circuit("app", step("found", "stat", [path]) + copy));
  expect(readFileSync(local.path("h1.seen"), "utf8")).toBe("true");
});

test("does not mistake the changes of an earlier circuit for drift in a later batch", async () => {
  const install = circuit("base", step("install", "command", ['run = "echo old >ROOT/${host.name}"']));
  const app = circuit("app", `rollout {\nbatch = 1\n}\n${step("conf", "file", [path, 'content = "new"'])}`);
  const local = createLocalCircuit();
  await local.apply(install + app);
  expect(readFileSync(local.path("h2"), "utf8")).toBe("new");
});

test("prints a circuit in its turn although its deletions run first", async () => {
  const file = (name: string) => step(name, "file", [`path = "ROOT/\${host.name}.${name}"`, 'content = ""']);
  const { apply, shown } = createLocalCircuit();
  await apply(circuit("base", file("a")) + circuit("app", file("b") + file("c")));
  const text = await shown(circuit("base", file("a") + file("d")) + circuit("app", file("b")));
  expect(text.match(/^(?:base|app)\b/gm)).toEqual(["base", "app"]);
});
