/** Tests whether an update that needs no operation runs the step's handler (rule C5). */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { createEmbeddedFixture, type EmbeddedFixture } from "./embedded-fixture.ts";

let embedded: EmbeddedFixture;
const inRoot = (name: string) => join(embedded.host.root, name);
beforeEach(async () => {
  embedded = await createEmbeddedFixture();
  mkdirSync(inRoot("dir"));
  writeFileSync(inRoot("dir/a"), "");
  writeFileSync(inRoot("conf"), "k=1\n", { mode: 0o600 });
});
afterEach(() => embedded.remove());

/** Applies a step that notifies a handler, and returns how often the handler has run so far. */
async function applyAndCount(step: string, earlier = ""): Promise<number> {
  const circuit = `
    ${earlier && `step "earlier" {\n${earlier}\n}`}
    step "subject" {
      ${step}
      notify = [handler.count]
    }
    handler "count" {
      command { run = "echo run >>'ROOT/runs'" }
    }`.replaceAll("ROOT", embedded.host.root);
  expect((await embedded.apply(circuit)).failed).toEqual([]);
  const { changes } = await embedded.plan(circuit);
  expect(changes.filter(({ decision }) => decision.action !== "none")).toEqual([]);
  return readFileSync(inRoot("runs"), "utf8").split("\n").length - 1;
}

const directory = (keep: string) => `directory {\npath = "ROOT/dir"\npurge = true\nkeep = ${keep}\n}`;
const line = (regexp: string) => `line {\npath = "ROOT/conf"\nline = "k=1"\nregexp = "${regexp}"\n}`;
const permissions = (mode: string) => `permissions {\npath = "ROOT/conf"\nmode = "${mode}"\n}`;
const file = (content: string) => `file {\npath = "ROOT/conf"\ncontent = "${content}"\n}`;

test.each([
  ["a new entry in keep", directory('["a"]'), directory('["a", "b"]')],
  ["the removal of an unused entry from keep", directory('["a", "b"]'), directory('["a"]')],
  [
    "a deleted mode",
    `permissions {\npath = "ROOT/conf"\nmode = "0600"\nowner = "${process.getuid!()}"\n}`,
    `permissions {\npath = "ROOT/conf"\nowner = "${process.getuid!()}"\n}`,
  ],
  ["another regexp for the same line", line("^k="), line("^k *=")],
  ["another mode that the file already satisfies", permissions("go-w"), permissions("o-r")],
])("does not run the handler for %s", async (_, before, after) => {
  expect([await applyAndCount(before), await applyAndCount(after)]).toEqual([1, 1]);
});

test("does not run the handler if a stray file is added to keep", async () => {
  await applyAndCount(directory('["a"]'));
  writeFileSync(inRoot("dir/b"), "");
  expect(await applyAndCount(directory('["a", "b"]'))).toBe(1);
});

test("does not run the handler because an unrelated step changes the host", async () => {
  await applyAndCount(directory('["a", "b"]'), file("one"));
  expect(await applyAndCount(directory('["a"]'), file("two"))).toBe(1);
});

test("runs the handler if an edit of keep purges a file", async () => {
  await applyAndCount(directory('["a"]'));
  expect(await applyAndCount(directory('["b"]'))).toBe(2);
});

test("runs the handler if the configuration adopts a manual edit", async () => {
  await applyAndCount(file("one"));
  writeFileSync(inRoot("conf"), "two");
  expect(await applyAndCount(file("two"))).toBe(2);
});

test("runs the handler if an earlier step makes the same change", async () => {
  await applyAndCount(permissions("0600"), permissions("0600"));
  expect(await applyAndCount(permissions("0640"), permissions("0640"))).toBe(2);
});
