/** @module Checks how whole plans are divided into stages. Every stage costs a replayed plan and new SSH logins. */
import { expect, test } from "vitest";
import { loadConfiguration } from "../../compiler/source/load-configuration.ts";
import { memoryHosts, memoryKinds } from "../../engine/testing/memory-hosts.ts";
import { memoryProject, thingStep } from "../../engine/testing/memory-project.ts";
import { createMemoryData } from "../testing/memory-storage.ts";
import { runSharded } from "../testing/sharded-run.ts";
import type { StageSummary } from "./protocol.ts";

const oneShard = [["h0", "h1", "h2", "h3"]];
const twoShards = [
  ["h0", "h1"],
  ["h2", "h3"],
];

const runner = (name: string) => `step "${name}" {\nrunner {\nname = "${name}"\n}\n}\n`;
const runners = runner("a") + runner("b") + runner("c");

/** Returns the stages of a first apply, with only the shards that have hosts. */
async function listStages(body: string, layout: readonly (readonly string[])[], batchesSteps = false) {
  const { directory, write } = memoryProject([]);
  write(`circuit "web" {\nhosts = { h0 = "h0", h1 = "h1", h2 = "h2", h3 = "h3" }\n${body}}\n`);
  let stages: readonly StageSummary[] = [];
  const { provider } = memoryHosts(layout.flat());
  // A provider may decline every batch during the apply.
  const stepBatches = { familyOf: () => ({ name: "things" }), apply: async () => {} };
  const { diagnostics } = await runSharded({
    configuration: await loadConfiguration(directory, { kinds: memoryKinds }),
    createProvider: () => ({ ...provider(), ...(batchesSteps && { stepBatches }) }),
    data: createMemoryData(),
    layout,
    wrap: (activities) => ({
      ...activities,
      async combinePlans(task) {
        const result = await activities.combinePlans(task);
        if (result.status === "planned") stages = result.stages;
        return result;
      },
    }),
  });
  expect(diagnostics).toEqual([]);
  return stages.map((stage) => ({ ...stage, shards: stage.shards.filter((index) => index > 0) }));
}

const both = { shards: [1, 2] };

test("makes shards wait for each other after each step", async () => {
  expect(await listStages(runners, twoShards)).toEqual([both, both, both]);
});

test("needs one stage for one shard", async () => {
  expect(await listStages(runners, oneShard)).toEqual([{ shards: [1] }]);
});

test("needs one stage for a step batch", async () => {
  const things = ["a", "b", "c"].map((name) => thingStep(name, "", '"x"')).join("");
  expect(await listStages(things, twoShards, true)).toEqual([both]);
});

test('needs one stage for order = "host", unless a failure stops all hosts', async () => {
  expect(await listStages(`order = "host"\n${runners}`, twoShards)).toEqual([both]);
  expect(await listStages(`order = "host"\non_failure = "stop"\n${runners}`, twoShards)).toHaveLength(3);
});

test("needs one stage for each rollout batch within a shard", async () => {
  const body = `rollout {\nbatch = 2\npause = "1ms"\n}\n${runners}`;
  const pauses = [{ rollout: 0, maxFailures: 0, milliseconds: 1 }];
  expect(await listStages(body, oneShard)).toEqual([{ shards: [1] }, { shards: [1], pauses }]);
  expect(await listStages(body, twoShards)).toEqual([{ shards: [1] }, { shards: [2], pauses }]);
});

test("lets shards take turns on a machine that both change", async () => {
  const step = 'step "a" {\nrun_on = "h0"\nthing {\nname = host.name\ncontent = "x"\n}\n}\n';
  expect(await listStages(step, twoShards)).toEqual([{ ...both, isExclusive: true }]);
});
