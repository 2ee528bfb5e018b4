/** Tests that instances which could not be refreshed during the plan are read again after the apply. */
import { afterEach, beforeEach, expect, test } from "vitest";
import { type TestEngine, testEngine } from "../testing/engine.ts";

const file = (name: string) => `resource "test_file" "${name}" {\npath = "/${name}"\ncontent = "x"\n}\n`;
const stored = file("same") + file("edited") + file("gone");
const start = 'resource "test_file" "start" {\npath = "/start"\ncontent = "x"\nssh = { address = "up" }\n}\n';

let engine: TestEngine;
beforeEach(async () => {
  engine = testEngine();
  await engine.apply(stored);
  engine.hosts.down.add("here");
});
afterEach(() => engine.remove());

test("confirms instances that match the state, and reports the others without changing them", async () => {
  const { hosts } = engine;
  hosts.files.set("here:/edited", "by hand").delete("here:/gone");
  hosts.beforeApply = () => hosts.down.clear();
  const { confirmed, diagnostics } = await engine.apply(stored + start);
  expect(confirmed).toEqual(new Set(["test_file.same"]));
  expect(diagnostics.map(({ detail }) => detail.split(" ")[0])).toEqual([
    "test_file.edited",
    "test_file.gone",
  ]);
  expect(hosts.files.get("here:/edited")).toBe("by hand");
});

test("does not confirm instances whose host is still unreachable", async () => {
  expect((await engine.apply(stored + start)).confirmed).toEqual(new Set());
});

test("does not read the instances again if the apply changed nothing", async () => {
  engine.hosts.logins.length = 0;
  await engine.apply(stored);
  expect(engine.hosts.logins).toHaveLength(3);
});
