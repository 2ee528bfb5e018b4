/** Tests steps that depend on a handler, and the hint for steps that lack such a dependency. */
import { expect, test } from "vitest";
import type { Event } from "../event.ts";
import { memoryProject, thingStep, unitHandler } from "../testing/memory-project.ts";

const dependsOnReload = "depends_on = [handler.reload]";
const circuit = (inCheck: string): string => `circuit "c" {
  hosts = { h1 = "h1", h2 = "h2" }
  rollout {
    batch = 1
  }
  ${thingStep("config", "notify = [handler.reload]")}${thingStep("check", inCheck)}
  ${thingStep("last", "notify = [handler.purge]")}${unitHandler("purge", 1)}${unitHandler("reload", 0)}
}
`;
const allChanges = "config unit0 check last unit1";

async function createAppliedProject(inCheck: string) {
  const project = memoryProject(["h1", "h2"]);
  project.write(circuit(inCheck));
  await project.apply("one");
  return project;
}

test.each(["config", "reload", "check", "last"])(
  "applies every change exactly once when the run is interrupted after %s",
  async (member) => {
    const project = await createAppliedProject(dependsOnReload);
    const stop = new AbortController();
    const events = (event: Event): void => {
      if (event.kind === "apply_complete" && event.action !== "delete" && event.subject.member === member)
        stop.abort();
    };
    const first = await project.apply("two", { events, signal: stop.signal });
    const second = await project.apply("two");
    expect([`${first.on("h1")} ${second.on("h1")}`, second.on("h2")]).toEqual([allChanges, allChanges]);
  },
);

test("skips a step when the handler that it depends on fails", async () => {
  const project = await createAppliedProject(dependsOnReload);
  project.hosts.get("h1")!.fails = "service unit0";
  expect((await project.apply("two")).hosts).toEqual(["h1"]);
  delete project.hosts.get("h1")!.fails;
  expect((await project.apply("two")).on("h1")).toBe("unit0 check last unit1");
});

test("reports the pending handler in every failed run until the failing step depends on it", async () => {
  const project = await createAppliedProject("");
  project.hosts.get("h1")!.fails = "put check";
  const pending = [{ step: 'conn3x_thing.c__check["h1"]', handler: 'conn3x_service_action.c__reload["h1"]' }];
  expect((await project.apply("two")).outcome?.pendingHandlers).toEqual(pending);
  expect((await project.apply("two")).outcome?.pendingHandlers).toEqual(pending);
  project.write(circuit(dependsOnReload));
  const { outcome, on } = await project.apply("two");
  expect([on("h1"), outcome?.pendingHandlers]).toEqual(["unit0", undefined]);
});

test.each([
  ["", 1],
  [dependsOnReload, 0],
  // A module cannot depend on a handler that it notifies.
  ["notify = [handler.reload]", 0],
])(
  "when a step fails in a module call with %j, reports %i pending handlers of the caller",
  async (inCall, count) => {
    const project = memoryProject(["h1"]);
    project.write(`circuit "health" {\n${thingStep("check", "", '"x"')}}\n`, "health/main.circuit.hcl");
    const call = `module "health" {\nsource = "./health"\n${inCall}\n}\n`;
    const members = thingStep("config", "notify = [handler.reload]") + call + unitHandler("reload", 0);
    project.write(`circuit "c" {\nhosts = { h1 = "h1" }\n${members}}\n`);
    project.hosts.get("h1")!.fails = "put check";
    const { outcome } = await project.apply("one");
    expect([outcome?.failed.length, outcome?.pendingHandlers?.length ?? 0]).toEqual([1, count]);
  },
);

test("does not run a reordered handler, and can still destroy from a state with the old order", async () => {
  const project = await createAppliedProject("");
  project.write(circuit(dependsOnReload));
  expect(await project.apply("one")).toMatchObject({ hosts: [], problems: [] });
  project.write(circuit(""));
  expect((await project.apply("one", { mode: "destroy" })).on("h1")).toBe("last check config");
});
