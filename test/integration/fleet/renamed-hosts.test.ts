/** @module Tests a host that is renamed without a `moved` block in a sharded state (rule C26). The hosts are local. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { loadConfiguration } from "../../../src/compiler/index.ts";
import { createProvider } from "../../../src/core/index.ts";
import { memoryProject } from "../../../src/engine/testing/memory-project.ts";
import { createMemoryData } from "../../../src/fleet/testing/memory-storage.ts";
import { runSharded } from "../../../src/fleet/testing/sharded-run.ts";
import { createSessionPool } from "../../../src/host/ssh/index.ts";
import { kinds } from "../../../src/resources/index.ts";

test.each([
  ["moves within its shard", [["old", "new"], ["other"]], []],
  ["is refused in another shard", [["old"], ["new", "other"]], [expect.stringContaining("from = host.old")]],
])("a renamed host runs no command again, and %s", async (_, layout, errors) => {
  const { directory, write } = memoryProject([]);
  const [data, log] = [createMemoryData(), join(directory, "log")];
  const apply = async (host: string) => {
    const step = `step "init" {\ncommand { run = "printf x >>${log}" }\n}`;
    write(
      `circuit "web" {\nhosts = { ${host} = "m1", other = "m2" }\nssh { transport = "local" }\n${step}\n}\n`,
    );
    const { diagnostics } = await runSharded({
      configuration: await loadConfiguration(directory, { kinds }),
      createProvider: () => createProvider({ sessions: createSessionPool() }),
      createSessions: createSessionPool,
      layout,
      data,
    });
    return diagnostics.filter(({ severity }) => severity === "error").map(({ detail }) => detail);
  };
  expect(await apply("old")).toEqual([]);
  expect(await apply("new")).toEqual(errors);
  expect(readFileSync(log, "utf8")).toBe("xx");
});
