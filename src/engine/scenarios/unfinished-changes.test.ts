/**
 * Tests recovery after a run is killed during a create or update. Later runs must treat the object as managed, whether
 * they complete the change or delete the object.
 */

import { existsSync } from "node:fs";
import { afterEach, beforeEach, expect, test } from "vitest";
import { journalPath } from "../../platform/files/state-paths.ts";
import { parseTestConfiguration } from "../testing/configuration.ts";
import { summarizeActions, type TestEngine, testEngine } from "../testing/engine.ts";
import { memoryProject, thingStep } from "../testing/memory-project.ts";

let engine: TestEngine;
beforeEach(() => {
  engine = testEngine();
});
afterEach(() => engine.remove());

const steps = `
resource "test_file" "first" {
  path    = "/first"
  content = "one"
}
resource "test_file" "second" {
  path       = "/second"
  content    = "two"
  depends_on = [test_file.first]
}
`;

/** Simulates an apply that is killed after the second step has changed the host but before the result is recorded. */
async function killDuringSecondStep(text = steps): Promise<void> {
  const run = await engine.start(text);
  await new Promise<void>((resolve) => {
    engine.hosts.beforeApply = (target) => {
      if (!target.endsWith("/second")) return undefined;
      engine.hosts.files.set(target, "two");
      resolve();
      return new Promise(() => undefined);
    };
    void run.apply();
  });
  engine.hosts.beforeApply = () => undefined;
  // Like a kill, this releases the lock without saving the state.
  await run.close();
}

test("passes the killed run's private data to every plan until the create completes", async () => {
  await killDuringSecondStep();
  for (const _ of [1, 2]) {
    engine.hosts.priorPrivate.clear();
    expect(summarizeActions(await engine.plan(steps))).toEqual({
      "test_file.first": "none",
      "test_file.second": "create create",
    });
    expect(engine.hosts.priorPrivate).toEqual(new Map([["/second", "plan of /second"]]));
  }
  await engine.apply(steps);
  expect(existsSync(journalPath(engine.statePath))).toBe(false);
  expect(summarizeActions(await engine.plan(steps))["test_file.second"]).toBe("none");
});

test.each([
  ["on destroy", steps, "destroy"],
  ["when its step is removed", "", "normal"],
] as const)("deletes the object of an unfinished create %s", async (_, text, mode) => {
  await killDuringSecondStep();
  const { deleted } = await engine.apply(text, { mode });
  expect(deleted).toBe(2);
  expect(engine.hosts.files).toEqual(new Map());
  expect(existsSync(journalPath(engine.statePath))).toBe(false);
});

test("plans an unfinished update again until it completes, even after a move", async () => {
  await engine.apply(steps);
  await killDuringSecondStep(steps.replace('"two"', '"three"'));
  const renamed = steps.replace('"second"', '"third"');
  const configuration = parseTestConfiguration(renamed);
  const at = (name: string) => ({
    modules: [],
    resource: { type: "test_file", name, key: undefined },
  });
  const range = { file: configuration.files[0]!, start: 0, end: 0 };
  const moved = [{ from: at("second"), to: at("third"), range }];
  const again = { configuration: { ...configuration, moved } };
  for (const _ of [1, 2]) {
    expect(summarizeActions(await engine.plan("", again))).toEqual({
      "test_file.first": "none",
      "test_file.third": "update last_apply_failed",
    });
  }
  // The update stays unfinished if a run moves the instance but is interrupted before applying it.
  const run = await engine.start("", { ...again, signal: AbortSignal.abort() });
  await run.apply();
  await run.close();
  expect(summarizeActions(await engine.plan(renamed))["test_file.third"]).toBe("update last_apply_failed");
  expect((await engine.apply(renamed)).failed).toEqual([]);
  expect(existsSync(journalPath(engine.statePath))).toBe(false);
  expect(summarizeActions(await engine.plan(renamed))["test_file.third"]).toBe("none");
});

test("discards an unfinished create if the object does not exist on the host", async () => {
  await killDuringSecondStep();
  engine.hosts.files.delete("here:/second");
  expect(summarizeActions(await engine.plan("", { mode: "destroy" }))).toEqual({
    "test_file.first": "delete destroy",
  });
  engine.hosts.priorPrivate.clear();
  await engine.apply(steps);
  expect(engine.hosts.priorPrivate.get("/second")).toBe("");
});

test("leaves no journal after a create fails without changing the host", async () => {
  engine.hosts.failing.set("here:/second", "wholly");
  expect((await engine.apply(steps)).failed).toHaveLength(1);
  expect(existsSync(journalPath(engine.statePath))).toBe(false);
});

test("keeps the order of removals on a host that a failed rollout has not reached", async () => {
  const { hosts, write, apply } = memoryProject(["h0", "h1"]);
  const circuit = (steps: string) =>
    `circuit "c" {\nhosts = { h0 = "h0", h1 = "h1" }\nrollout {\nbatch = 1\n}\n${steps}}\n`;
  write(circuit(thingStep("first") + thingStep("second")));
  await apply("1");
  write(circuit(thingStep("second", "when = false")));
  hosts.get("h0")!.fails = "drop second";
  expect((await apply("1")).hosts).toEqual([]);
  expect((await apply("1", { limit: ["h1"] })).on("h1")).toBe("second first");
});
