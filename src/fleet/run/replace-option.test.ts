/** @module Compares the errors for `-replace` together with `-limit` with those of a single process. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { loadConfiguration } from "../../compiler/source/load-configuration.ts";
import { memoryHosts, memoryKinds } from "../../engine/testing/memory-hosts.ts";
import { memoryProject, thingStep } from "../../engine/testing/memory-project.ts";
import { createMemoryData } from "../testing/memory-storage.ts";
import { runSharded, runUnsharded } from "../testing/sharded-run.ts";

const text = `circuit "web" {\nhosts = { h0 = "h0", h1 = "h1" }\n${thingStep("config", "", '"a"')}}
circuit "db" {\nhosts = { h2 = "h2" }\n${thingStep("data", "", '"b"')}}\n`;

/** Applies the configuration, and then returns the errors and the replaced hosts of a second run in both engines. */
async function compare(layout: readonly (readonly string[])[], replace: string) {
  const { directory, write } = memoryProject([]);
  write(text);
  const configuration = await loadConfiguration(directory, { kinds: memoryKinds });
  const createSite = () => ({ configuration, createProvider: memoryHosts(["h0", "h1", "h2"]).provider });
  const single = { ...createSite(), statePath: join(directory, "terraform.tfstate") };
  const sharded = { ...createSite(), data: createMemoryData(), layout };
  await Promise.all([runUnsharded(single), runSharded(sharded)]);
  const options = { replace: [replace], selection: { limit: ["h0"] } };
  const results = await Promise.all([
    runUnsharded({ ...single, ...options }),
    runSharded({ ...sharded, ...options }),
  ]);
  return results.map(({ plan, diagnostics }) => ({
    errors: diagnostics
      .filter(({ severity }) => severity === "error")
      .map(({ code, detail }) => `${code}: ${detail}`),
    replaced: plan?.changes.filter(({ decision }) => decision.action === "replace").map(({ host }) => host),
  }));
}

test.each([
  ["db/data", { errors: [expect.stringMatching(/^step-not-selected/)] }],
  ["web/config", { errors: [], replaced: ["h0"] }],
])("treats -replace=%s in an opened shard as a single process does", async (replace, expected) => {
  const [single, sharded] = await compare([["h0", "h2"], ["h1"]], replace);
  expect(single).toMatchObject(expected);
  expect(sharded).toEqual(single);
});

test("explains that -limit has hidden the shard of a step", async () => {
  const [, sharded] = await compare([["h0", "h1"], ["h2"]], "db/data");
  expect(sharded!.errors).toEqual([expect.stringMatching(/^step-not-found: .* -limit selects/)]);
});
