/** @module Tests `import`, `moved` and `on_unreachable` with one shard per host. The in-memory hosts log every change. */
import { expect, test } from "vitest";
import { loadConfiguration } from "../../../src/compiler/index.ts";
import { memoryHosts, memoryKinds } from "../../../src/engine/testing/memory-hosts.ts";
import { memoryProject, thingStep } from "../../../src/engine/testing/memory-project.ts";
import { createMemoryData } from "../../../src/fleet/testing/memory-storage.ts";
import { runSharded } from "../../../src/fleet/testing/sharded-run.ts";
import { createSessionPool } from "../../../src/host/ssh/index.ts";

function createFleet() {
  const { directory, write } = memoryProject([]);
  const [fleet, data] = [memoryHosts(["w1", "w2"]), createMemoryData()];
  async function apply(body: string, outside = "") {
    write(`circuit "web" {\nhosts = { w1 = "w1", w2 = "w2" }\n${body}}\n${outside}\n`);
    const { outcome, diagnostics, states } = await runSharded({
      configuration: await loadConfiguration(directory, { kinds: memoryKinds }),
      createProvider: fleet.provider,
      createSessions: () => ({ ...createSessionPool(), session: fleet.session }),
      layout: [["w1"], ["w2"]],
      data,
    });
    return {
      imported: outcome?.imported,
      errors: diagnostics.filter(({ severity }) => severity === "error"),
      done: fleet.done.splice(0).sort(),
      stored: states.map(({ resources }) =>
        [...resources].flatMap(([address, { instances }]) =>
          [...instances.keys()].map((key) => `${address} ${key}`),
        ),
      ),
    };
  }
  return { hosts: fleet.hosts, apply };
}

test("imports an object into the shard of its host, and keeps it when its step is renamed", async () => {
  const { hosts, apply } = createFleet();
  for (const { things } of hosts.values()) things.set("old", "a");
  // Without the move, the old step would delete its object.
  const old = thingStep("old", "", '"a"\non_remove = "delete"');
  const stored = (name: string) => [[], [`conn3x_thing.web__${name} w1`], [`conn3x_thing.web__${name} w2`]];
  const imported = await apply(
    old,
    'import {\nfor_each = toset(["w1", "w2"])\nto = conn3x_thing.web__old[each.key]\nid = "web/${each.key}:old"\n}',
  );
  expect(imported).toMatchObject({ errors: [], done: [], imported: 2, stored: stored("old") });
  const moved = await apply(`${old.replace('"old"', '"new"')}moved {\nfrom = step.old\nto = step.new\n}\n`);
  expect(moved).toMatchObject({ errors: [], done: [], stored: stored("new") });
});

test('changes the other shards if on_unreachable = "skip" excludes a host, which catches up later', async () => {
  const { hosts, apply } = createFleet();
  const config = (content: string) => thingStep("config", "", `"${content}"`);
  const skip = 'on_unreachable = "skip"\n';
  await apply(config("a"));
  hosts.get("w2")!.isDown = true;
  expect((await apply(config("b"))).errors).not.toEqual([]);
  expect(await apply(skip + config("c"))).toMatchObject({ errors: [], done: ["w1 put config c"] });
  hosts.get("w2")!.isDown = false;
  expect(await apply(skip + config("c"))).toMatchObject({ errors: [], done: ["w2 put config c"] });
});
