/** Tests that a change without any operation is not shown as a change to the host and runs no handler (rules P6, C15). */
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { ApplyEventRecorder, classifyEffect } from "../../src/engine/json/index.ts";
import { createEmbeddedFixture, type EmbeddedFixture } from "./embedded-fixture.ts";

let embedded: EmbeddedFixture;
const inRoot = (name: string) => join(embedded.host.root, name);
beforeEach(async () => {
  embedded = await createEmbeddedFixture();
  writeFileSync(inRoot("conf"), "k=1\n");
  writeFileSync(inRoot("data.json"), "{}\n");
});
afterEach(() => embedded.remove());

/** The bodies of the steps, by name. A step notifies the handler unless its name is `earlier`. */
type Steps = Readonly<Record<string, string>>;

/** Applies the steps, and returns the planned effects on the host and the number of handler runs so far. */
async function apply(steps: Steps) {
  const blocks = Object.entries(steps).map(
    ([name, body]) => `step "${name}" {\n${body}\n${name === "earlier" ? "" : "notify = [handler.count]"}\n}`,
  );
  const circuit = `${blocks.join("\n")}
    handler "count" {
      command { run = "echo run >>'ROOT/runs'" }
    }`.replaceAll("ROOT", embedded.host.root);
  const { failed, plan } = await embedded.apply(circuit);
  expect(failed).toEqual([]);
  const { changes } = await embedded.plan(circuit);
  expect(changes.filter(({ decision }) => decision.action !== "none")).toEqual([]);
  return {
    effects: plan.changes
      .map((change) => `${change.member} ${classifyEffect(change)}`)
      .filter((effect) => / (new|taken_over|updated|replaced|removed|runs)$/.test(effect)),
    runs: readFileSync(inRoot("runs"), "utf8").split("\n").length - 1,
  };
}

const file = (name: string, content = "x") => `file {\npath = "ROOT/${name}"\ncontent = "${content}"\n}`;
const absent = (name: string) => `absent { path = "ROOT/${name}" }`;
const replace = (regexp: string) =>
  `replace {\npath = "ROOT/conf"\nregexp = "${regexp}"\nreplacement = "k=1"\n}`;
const noKey = (key: string) =>
  `json_value {\npath = "ROOT/data.json"\nkey = ["${key}"]\nstate = "absent"\non_remove = "delete"\n}`;
const base = { base: file("base") };

test.each<[string, Steps, Steps]>([
  ["a new absent step without a file", base, { ...base, a: absent("none") }],
  ["another missing path of an absent step", { a: absent("one") }, { a: absent("two") }],
  ["another pattern that matches nothing", { a: replace("k=2") }, { a: replace("k=3") }],
  ["another missing key of an absent value", { a: noKey("one") }, { a: noKey("two") }],
  ["the removal of an absent value", { ...base, a: noKey("one") }, base],
  ["the removal of the last notifying step", { a: absent("one") }, {}],
  ["a renamed step", { a: file("one") }, { b: file("one") }],
  ["reordered steps", { a: file("one"), b: file("two") }, { b: file("two"), a: file("one") }],
  [
    "steps that exchange their objects",
    { a: file("one"), b: file("two") },
    { a: file("two"), b: file("one") },
  ],
  ["an adopted file that is up to date", base, { ...base, a: file("conf", "k=1\\n") }],
  ["a new step that is skipped", base, { ...base, a: `${file("one")}\nwhen = false` }],
  ["a disabled step that keeps its file", { a: file("conf") }, { a: `${file("conf")}\nwhen = false` }],
  [
    "an enabled step with nothing to do",
    { ...base, a: `${absent("one")}\nwhen = false` },
    { ...base, a: absent("one") },
  ],
])("shows no change and runs no handler for %s", async (_, before, after) => {
  await apply(before);
  expect(await apply(after)).toEqual({ effects: [], runs: 1 });
});

test("does not report a run of a command that is disabled", async () => {
  const step = (when: boolean) => `step "a" {\nwhen = ${when}\ncommand { run = "true" }\n}`;
  await embedded.apply(step(true));
  const outcome = await embedded.apply(step(false));
  const recorder = new ApplyEventRecorder();
  for (const event of embedded.events) recorder.event(event);
  expect(recorder.results(outcome.plan, outcome).map(({ effect }) => effect)).toEqual(["forgotten"]);
});

test("shows only the earlier step if it changes another path", async () => {
  await apply(base);
  const result = await apply({ earlier: file("other"), ...base, a: absent("none") });
  expect(result).toEqual({ effects: ["earlier new"], runs: 1 });
});

test("shows a deletion and runs the handler if an earlier command may create the file", async () => {
  await apply(base);
  const result = await apply({ earlier: 'command { run = "touch ROOT/one" }', ...base, a: absent("one") });
  expect(result).toEqual({ effects: ["earlier runs", "a removed", "count runs"], runs: 2 });
  expect(existsSync(inRoot("one"))).toBe(false);
});

test("runs the handler if one of two new steps changes the host", async () => {
  await apply(base);
  const result = await apply({ ...base, a: absent("none"), b: absent("conf") });
  expect(result).toEqual({ effects: ["b removed", "count runs"], runs: 2 });
});

test("runs the handler if a replacement deletes the old object and adopts the new one", async () => {
  await apply({ a: file("one", "k=1\\n") });
  expect(await apply({ a: file("conf", "k=1\\n") })).toEqual({
    effects: ["a replaced", "count runs"],
    runs: 2,
  });
});

test("shows a removal that only deletes the directory that the step created", async () => {
  const line = 'line {\npath = "ROOT/new/conf"\nline = "k=1"\ncreate = true\n}\ndrift { mode = "disabled" }';
  await apply({ ...base, a: line });
  rmSync(inRoot("new/conf"));
  expect((await apply(base)).effects).toContain("a removed");
  expect(existsSync(inRoot("new"))).toBe(false);
});
