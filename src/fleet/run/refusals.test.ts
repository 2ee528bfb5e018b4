/** @module Checks that a sharded run refuses invalid work before it changes a host. */

import { describe, expect, test } from "vitest";
import { loadConfiguration } from "../../compiler/source/load-configuration.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { validateConfiguration } from "../../engine/inspect/validate.ts";
import { memoryHosts, memoryKinds } from "../../engine/testing/memory-hosts.ts";
import { memoryProject, thingStep } from "../../engine/testing/memory-project.ts";
import { createSessionPool } from "../../host/ssh/session-pool.ts";
import { connectMemoryStorage, createMemoryData, type MemoryData } from "../testing/memory-storage.ts";
import { runSharded, type ShardedTestRun } from "../testing/sharded-run.ts";
import { createRunActivities } from "./create-run-activities.ts";
import { RunRecords } from "./run-records.ts";

const settings = 'terraform {\nbackend "pg" {}\n}\nfleet {}\n';
const circuit = (body: string, more = "") =>
  `circuit "web" {\nhosts = { h0 = "h0", h1 = { address = "h1"${more} } }\n${body}}\n`;
const runner = (name: string) => `step "${name}" {\nrunner {\nname = "${name}"\n}\n}\n`;
const thing = thingStep("config", "", '"approved"');

/** Applies a configuration with one shard for each of the hosts `h0` and `h1`. */
async function prepare(text: string, files: Readonly<Record<string, string>> = {}) {
  const { directory, write } = memoryProject([]);
  write(text);
  for (const [name, content] of Object.entries(files)) write(content, name);
  const configuration = await loadConfiguration(directory, { kinds: memoryKinds });
  expect(configuration.diagnostics).toEqual([]);
  const { provider, done, reads, hosts } = memoryHosts(["h0", "h1", "lb"]);
  const data = createMemoryData();
  const apply = async (more: Partial<ShardedTestRun> = {}) => {
    const layout = [["h0"], ["h1"]];
    const result = await runSharded({ configuration, createProvider: provider, data, layout, ...more });
    expect(data.reservations.size).toBe(0);
    return result.diagnostics.filter(({ severity }) => severity === "error");
  };
  const validate = () => validateConfiguration({ configuration, provider: provider(), variables: [] });
  return { configuration, provider, data, done, reads, hosts, apply, validate };
}

const listCodes = (diagnostics: readonly Diagnostic[]) => [...new Set(diagnostics.map(({ code }) => code))];

/** Runs one activity on a worker that serves only the given zones. */
const onWorker =
  (
    data: MemoryData,
    activity: "planShard" | "applyStage",
    zones: readonly string[],
  ): NonNullable<ShardedTestRun["wrap"]> =>
  (activities, createWorker) => ({
    ...activities,
    [activity]: createWorker(connectMemoryStorage(data), zones)[activity],
  });

describe.each(["planShard", "applyStage"] as const)("%s on a worker", (activity) => {
  const balancer = 'circuit "lb" {\nhosts = { lb = { address = "lb", zone = "dmz" } }\n}\n';
  const delegate = (target: string) => circuit(thingStep("pool", `run_on = ${target}`, '"x"')) + balancer;

  test.each([
    ["a shard of another zone", circuit(thing), "dmz", "default-1"],
    ["a host of another zone in its shard", circuit(thing, ', zone = "dmz"'), "default", "h1"],
    ["run_on with the name of a host of another zone", delegate('"lb"'), "default", "lb"],
    ["run_on with the address of such a host", delegate('{ address = "lb" }'), "default", "lb"],
  ])("refuses %s", async (_title, text, zone, name) => {
    const { data, done, reads, apply } = await prepare(settings + text);
    const errors = await apply({ wrap: onWorker(data, activity, [zone]) });
    expect(listCodes(errors)).toEqual(["host-outside-zone"]);
    expect(errors.map(({ detail }) => detail).join()).toContain(`${name} is in zone`);
    const contacts = activity === "planShard" ? [...reads, ...done] : done;
    expect(contacts.filter((line) => !(name === "h1" && line.startsWith("h0 ")))).toEqual([]);
  });

  test("accepts run_on if it serves both zones", async () => {
    const { data, done, apply } = await prepare(settings + delegate('"lb"'));
    expect(await apply({ wrap: onWorker(data, activity, ["default", "dmz"]) })).toEqual([]);
    expect(done.join()).toContain("lb put pool");
  });
});

describe("an apply", () => {
  test.each(["fleet plan", "plan", "recording"] as const)("refuses a modified %s", async (part) => {
    const { configuration, data, done, apply } = await prepare(circuit(thing));
    const errors = await apply({
      wrap: (activities) => ({
        ...activities,
        async applyStage(task) {
          const records = new RunRecords(connectMemoryStorage(data).objects, task.run.id, configuration);
          const key =
            part === "fleet plan"
              ? `${records.prefix}plans/${task.approval.plan}`
              : (await records.readPlan(task.approval.plan)).shards.get(task.shard)![part]!.key;
          data.objects.get(key)!.text += " ";
          return activities.applyStage(task);
        },
      }),
    });
    expect(listCodes(errors)).toEqual(["stored-plan-invalid"]);
    expect(done).toEqual([]);
  });

  test("refuses a recording that was modified before the approval, so that it differs from the plan", async () => {
    const { configuration, data, done, apply } = await prepare(circuit(thing));
    const errors = await apply({
      wrap: (activities) => ({
        ...activities,
        async combinePlans(task) {
          const records = new RunRecords(connectMemoryStorage(data).objects, task.run.id, configuration);
          for (const shard of ["default-1", "default-2"]) {
            const { record } = (await records.read("planned", shard))!;
            const forged = data.objects.get(record.recording!.key)!.text.replace('"approved"', '"forged"');
            const recording = await records.writeBlob(records.decode<never>(forged));
            await records.write("planned", shard, { ...record, recording });
          }
          return activities.combinePlans(task);
        },
      }),
    });
    expect(errors.map(({ detail }) => detail).join()).toContain("do not lead to the approved plan");
    expect(done).toEqual([]);
  });

  test("runs no later stage after one that was skipped by a cancellation", async () => {
    const { done, apply } = await prepare(circuit(runner("a") + runner("b")));
    await apply({
      wrap: (activities) => ({
        ...activities,
        applyStage: (task) => activities.applyStage(task.stage === 0 ? { ...task, isCancelled: true } : task),
      }),
    });
    expect(done).toEqual([]);
  });

  test("skips no canary by a cancellation, whichever record of the run is deleted afterwards", async () => {
    for (let n = 0, count = 1; n < count; n++) {
      const { data, done, apply } = await prepare(circuit(`rollout {\nbatch = 1\n}\n${runner("a")}`));
      let earlierKeys: ReadonlySet<string> | undefined;
      await apply({
        wrap: (activities) => ({
          ...activities,
          async applyStage(task) {
            earlierKeys ??= new Set(data.objects.keys());
            if (task.shard === "default-2") {
              const added = [...data.objects.keys()].filter((key) => !earlierKeys!.has(key));
              count = added.length;
              data.objects.delete(added[n]!);
            }
            return activities.applyStage(task.shard === "default-1" ? { ...task, isCancelled: true } : task);
          },
        }),
      });
      expect([count > 1, done], `record ${n}`).toEqual([true, []]);
    }
  });

  test("stops if the record of a failure in an earlier stage has been deleted", async () => {
    const { data, done, hosts, apply } = await prepare(circuit(`rollout {\nbatch = 1\n}\n${runner("a")}`));
    hosts.get("h0")!.fails = "run";
    const errors = await apply({
      wrap: (activities) => ({
        ...activities,
        applyStage(task) {
          for (const key of data.objects.keys()) if (key.includes("/effects/")) data.objects.delete(key);
          return activities.applyStage(task);
        },
      }),
    });
    expect(listCodes(errors)).toContain("stored-plan-invalid");
    expect(done.filter((line) => line.startsWith("h1 "))).toEqual([]);
  });

  test("refuses a state that has been copied from another shard", async () => {
    const { done, apply } = await prepare(circuit(thing));
    await apply();
    done.length = 0;
    // Exchanging the hosts of the shards has the same effect as exchanging their states.
    expect(listCodes(await apply({ layout: [["h1"], ["h0"]] }))).toEqual(["instance-in-wrong-shard"]);
    expect(done).toEqual([]);
  });

  test("refuses the state of a removed circuit that has been copied over the root state", async () => {
    const earlier = await prepare(circuit(thing));
    await earlier.apply();
    const { data, done, reads, apply } = await prepare("");
    data.states.set("root", earlier.data.states.get("default-2")!);
    expect(listCodes(await apply())).toEqual(["instance-in-wrong-shard"]);
    expect([...reads, ...done]).toEqual([]);
  });

  test("refuses to skip a stage", async () => {
    const { done, apply } = await prepare(circuit(runner("a") + runner("b") + runner("c")));
    const errors = await apply({
      wrap: (activities) => ({
        ...activities,
        applyStage: (task) => activities.applyStage({ ...task, stage: task.stage === 1 ? 2 : task.stage }),
      }),
    });
    expect(listCodes(errors)).toEqual(["stage-out-of-order"]);
    expect(done.toSorted()).toEqual(["h0 run a", "h1 run a"]);
  });
});

describe("uuid()", () => {
  const text = `locals {
id = "id-\${uuid()}"
}
module "child" {
source = "./child"
id = [core::uuid()]
}
${circuit(`locals {\nown = uuid()\n}\n${thingStep("config", "", '"${local.own}${uuid()}"')}`)}
output "id" {\nvalue = uuid()\n}\n`;
  const files = { "child/main.tf": 'variable "id" {}\noutput "id" {\nvalue = uuid()\n}\n' };
  const listLines = (diagnostics: readonly Diagnostic[]) =>
    diagnostics.map(({ range }) => range!.file.text.slice(0, range!.end).split("\n").at(-1)).sort();

  test("is refused in local values, module arguments and module outputs", async () => {
    const { done, apply, validate } = await prepare(settings + text, files);
    const lines = ['id = "id-${uuid()', "id = [core::uuid()", "own = uuid()", "value = uuid()"];
    expect(listLines(validate())).toEqual(lines);
    expect(listLines(await apply())).toEqual(lines);
    expect(done).toEqual([]);
  });

  test("is accepted without a fleet block", async () => {
    expect((await prepare(text, files)).validate()).toEqual([]);
  });
});

test("does not read the hosts again if Temporal repeats a finished drift check", async () => {
  const { configuration, provider, data, reads, apply } = await prepare(settings + circuit(thing));
  await apply();
  const check = (id: string) =>
    createRunActivities({
      project: { configuration, variables: [] },
      request: {
        ...{ id, user: "test@localhost", workspace: "default", operation: "plan", isDriftCheck: true },
        ...{
          mode: "refresh-only",
          refresh: true,
          replace: [],
          selection: {},
          lockTimeout: 0,
          parallelism: 8,
        },
        planTime: new Date().toISOString(),
        shards: [{ id: "default-1", zone: "default", hosts: ["h0"] }],
      },
      storage: connectMemoryStorage(data),
      poolOptions: {},
      connect: () => ({ provider: provider(), sessions: createSessionPool(), close: async () => {} }),
    }).planShard({
      run: { id, workspace: "default", version: "", bundle: "" },
      shard: "default-1",
      round: 0,
    });
  reads.length = 0;
  const counts = [];
  for (const id of ["first", "first", "second"]) {
    expect(await check(id)).toEqual({ status: "planned" });
    counts.push(reads.splice(0).length);
  }
  expect(counts).toEqual([1, 0, 1]);
});
