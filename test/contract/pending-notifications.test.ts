/** Tests that a handler still runs if an earlier run changed the host but ended before the handler (rule C15). */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { classifyEffect } from "../../src/engine/json/index.ts";
import { createEmbeddedFixture, type EmbeddedFixture } from "./embedded-fixture.ts";

let embedded: EmbeddedFixture;
const inRoot = (name: string) => join(embedded.host.root, name);
beforeEach(async () => {
  embedded = await createEmbeddedFixture();
  writeFileSync(inRoot("conf"), "k=1\n");
});
afterEach(() => embedded.remove());

/** The bodies of the steps, by name. Each of them notifies the handler. */
type Steps = Readonly<Record<string, string>>;

const file = (name: string, content = "x") => `file {\npath = "ROOT/${name}"\ncontent = "${content}"\n}`;
const absent = (name: string) => `absent { path = "ROOT/${name}" }`;
const line = 'line {\npath = "ROOT/conf"\nline = "k=2"\n}';

const toCircuit = (steps: Steps): string =>
  `${Object.entries({ base: file("base"), ...steps })
    .map(([name, body]) => `step "${name}" {\n${body}\nnotify = [handler.count]\n}`)
    .join("\n")}
  handler "count" {
    command { run = "echo run >>'ROOT/runs'" }
  }`.replaceAll("ROOT", embedded.host.root);

/** A run that includes the handler removes it from the state first, so only its exclusion leaves stale triggers. */
const postponed = { selection: { exclude: ["count"] } };

/** Applies the steps, and returns the number of handler runs so far. */
async function apply(steps: Steps): Promise<number> {
  expect((await embedded.apply(toCircuit(steps))).failed).toEqual([]);
  return readFileSync(inRoot("runs"), "utf8").split("\n").length - 1;
}

test.each([
  ["a new file", file("one"), "adopted"],
  ["an overwritten file", file("conf"), "adopted"],
  ["a line", line, "adopted"],
  ["a deletion", absent("conf"), "recorded"],
])("runs only the handler after a run was killed while creating %s", async (_, a, effect) => {
  await apply({});
  await embedded.killAfter(toCircuit({ a }), /_a\[/, postponed);
  const { changes } = await embedded.plan(toCircuit({ a }));
  expect(changes.filter(({ member }) => member === "a").map(classifyEffect)).toEqual([effect]);
  expect(await apply({ a })).toBe(2);
  expect(await apply({ a })).toBe(2);
});

test("runs the handler after a killed create whose first retry fails", async () => {
  await apply({});
  const steps = { a: file("conf") };
  await embedded.killAfter(toCircuit(steps), /_a\[/, postponed);
  const between = () => writeFileSync(inRoot("conf"), "edited");
  expect((await embedded.apply(toCircuit(steps), { ...postponed, between })).failed).toHaveLength(1);
  writeFileSync(inRoot("conf"), "x");
  expect(await apply(steps)).toBe(2);
});

test("runs the handler after a create has overwritten a file and lost the connection", async () => {
  await apply({});
  // This `mv` waits after it has moved the file.
  writeFileSync(inRoot("bin/mv"), '#!/bin/sh\n/bin/mv "$@"\nexec sleep 30', { mode: 0o755 });
  const steps = { a: file("conf") };
  const applying = embedded.apply(toCircuit(steps), postponed);
  await expect.poll(() => readFileSync(inRoot("conf"), "utf8"), { timeout: 20_000 }).toBe("x");
  rmSync(inRoot("bin/mv"));
  embedded.host.drop();
  expect((await applying).failed).toHaveLength(1);
  expect(await apply(steps)).toBe(2);
});

test.each<[string, Steps, Steps, Steps]>([
  ["a new step is renamed", {}, { a: file("one") }, { b: file("one") }],
  ["a new step is removed and its file is kept", {}, { a: file("conf") }, {}],
  ["a new line is renamed", {}, { a: line }, { b: line }],
  ["a new step is edited without an operation", {}, { a: absent("conf") }, { a: absent("none") }],
  ["an updated step is renamed", { a: file("one") }, { a: file("one", "y") }, { b: file("one", "y") }],
  ["a removal is followed by an idle step", { a: file("one") }, {}, { a: absent("one") }],
  ["a disabled step is removed", { a: file("one") }, { a: `${file("one")}\nwhen = false` }, {}],
])("runs a postponed handler if %s", async (_, first, second, third) => {
  await apply(first);
  expect((await embedded.apply(toCircuit(second), postponed)).failed).toEqual([]);
  expect(await apply(third)).toBe(2);
  expect(await apply(third)).toBe(2);
});

test.each<[string, Steps, Steps, Steps]>([
  ["create and a rename", {}, { a: file("one") }, { b: file("one") }],
  ["update and a rename", { a: file("one") }, { a: file("one", "y") }, { b: file("one", "y") }],
  ["removal of a file", { a: file("one") }, {}, {}],
  ["removal of a line", { a: line }, {}, {}],
  ["removal of an unwatched line", { a: `${line}\ndrift { mode = "disabled" }` }, {}, {}],
  ["disabling of a line", { a: line }, { a: `${line}\nwhen = false` }, { a: `${line}\nwhen = false` }],
])("runs the handler after a killed %s", async (_, first, second, third) => {
  await apply(first);
  await embedded.killAfter(toCircuit(second), /_a\[/, postponed);
  expect(await apply(third)).toBe(2);
});

/** Returns a circuit in which only the given steps notify the handler. */
const withoutBase = (steps: Steps) => toCircuit(steps).replace("notify = [handler.count]\n", "");

test("does not report a run of a handler whose last notifying step leaves its object on the host", async () => {
  await embedded.apply(withoutBase({ a: file("conf") }));
  await embedded.apply(withoutBase({}));
  const completed = embedded.events.findLast(({ kind }) => kind === "apply_complete");
  expect(completed).toMatchObject({ subject: { member: "count" }, runs: false });
  expect(readFileSync(inRoot("runs"), "utf8")).toBe("run\n");
});

test("runs a postponed handler that has never run if its only notifying step is removed", async () => {
  await embedded.apply(withoutBase({}));
  await embedded.apply(withoutBase({ a: file("conf") }), postponed);
  await embedded.apply(withoutBase({}));
  await embedded.apply(withoutBase({}));
  expect(readFileSync(inRoot("runs"), "utf8")).toBe("run\n");
});
