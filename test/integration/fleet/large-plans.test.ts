/** @module Checks the measures that keep the plan of a large fleet out of the memory of the coordinator and the client. */
import { expect, onTestFinished, test, vi } from "vitest";
import { loadConfiguration } from "../../../src/compiler/source/load-configuration.ts";
import { memoryHosts, memoryKinds } from "../../../src/engine/testing/memory-hosts.ts";
import { memoryProject } from "../../../src/engine/testing/memory-project.ts";
import type { StageSummary } from "../../../src/fleet/run/protocol.ts";
import { RunRecords } from "../../../src/fleet/run/run-records.ts";
import { HostFolder } from "../../../src/fleet/shard-engine/host-folder.ts";
import { createMemoryData } from "../../../src/fleet/testing/memory-storage.ts";
import { runSharded, type ShardedTestRun } from "../../../src/fleet/testing/sharded-run.ts";
import { getStringAt } from "../../../src/values/nested-values.ts";
import { at } from "../../../src/values/path.ts";

const layout = [
  ["a0", "a1", "a2"],
  ["b0", "b1", "b2"],
];

/** Prepares a circuit with three steps. Each host's address is its name, unless `addresses` has another. */
async function prepareFleet(settings: string, addresses: Readonly<Record<string, string>> = {}) {
  const { directory, write } = memoryProject([]);
  const names = layout.flat();
  const steps = ["x", "y", "z"].map(
    (name) =>
      `step "${name}" {\nthing {\nname = "${name}-\${host.name}"\ncontent = "${name}-\${host.name}"\n}\n}\n`,
  );
  const hosts = names.map((name) => `${name} = "${addresses[name] ?? name}"`).join(", ");
  write(`circuit "web" {\nhosts = { ${hosts} }\n${settings}\n${steps.join("")}}\n`);
  const configuration = await loadConfiguration(directory, { kinds: memoryKinds });
  const options = {
    configuration,
    createProvider: memoryHosts(names).provider,
    data: createMemoryData(),
    layout,
  };
  return async () => {
    let stages: readonly StageSummary[] = [];
    const wrap: ShardedTestRun["wrap"] = (activities) => ({
      ...activities,
      async combinePlans(task) {
        const result = await activities.combinePlans(task);
        if (result.status === "planned") stages = result.stages;
        return result;
      },
    });
    const result = await runSharded({ ...options, wrap });
    expect(result.diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
    return { ...result, stages };
  };
}

/** Returns a spy that is removed when the test ends. */
function removeAfterTest<Spy extends { mockRestore(): void }>(spy: Spy): Spy {
  onTestFinished(() => spy.mockRestore());
  return spy;
}

test("keeps all changes of one host of a shard, and one change of each similar host", async () => {
  const fold = removeAfterTest(vi.spyOn(HostFolder.prototype, "fold"));
  await (await prepareFleet(""))();
  expect(fold.mock.results.flatMap(({ value }) => value.length || [])).toEqual([5, 5]);
});

test.each([
  ["one batch", "", {}],
  ["batches that span shards", "rollout {\nbatch = 2\n}", {}],
  ["a canary that is not the first host", 'rollout {\nbatch = [1, 5]\nfirst = ["b1"]\n}', {}],
  ["a machine in two shards", 'on_failure = "stop"', { b2: "a2" }],
])("assigns the stages that all changes would have, with %s", async (_, settings, addresses) => {
  const folded = await (await prepareFleet(settings, addresses))();
  removeAfterTest(vi.spyOn(HostFolder.prototype, "fold")).mockImplementation((_, changes) => changes);
  const whole = await (await prepareFleet(settings, addresses))();
  expect(folded.stages).toEqual(whole.stages);
  expect(folded.stages.some(({ isExclusive }) => isExclusive)).toBe("b2" in addresses);
});

test("decodes the objects of a shard's unchanged steps once, when one of them is read", async () => {
  const run = await prepareFleet("");
  await run();
  const { changes } = (await run()).plan!;
  const decode = removeAfterTest(vi.spyOn(RunRecords.prototype, "decode"));
  const contents = changes
    .filter(({ host }) => host === "b1")
    .map((change) => getStringAt({ ...change }.after, at("content")));
  expect(contents).toEqual(["x-b1", "y-b1", "z-b1"]);
  expect(decode).toHaveBeenCalledTimes(1);
});
