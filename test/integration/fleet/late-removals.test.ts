/** @module Tests that a handler follows a postponed removal (rule C28) in a run whose stages have separate providers. */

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

test("the last run of a handler follows the deletion of the old file", async () => {
  const [{ directory, write }, data] = [memoryProject([]), createMemoryData()];
  const apply = async (version: string) => {
    write(`circuit "web" {
  hosts = { a = "m1", b = "m2" }
  ssh { transport = "local" }
  step "site" {
    file {
      path    = "${directory}/\${host.name}/${version}"
      content = "x"
    }
    lifecycle { create_before_destroy = true }
    notify = [handler.load]
  }
  handler "load" {
    command { run = "ls ${directory}/\${host.name} >${directory}/\${host.name}.loaded" }
  }
}
`);
    const { diagnostics } = await runSharded({
      configuration: await loadConfiguration(directory, { kinds }),
      createProvider: () => createProvider({ sessions: createSessionPool() }),
      createSessions: createSessionPool,
      layout: [["a"], ["b"]],
      data,
    });
    expect(diagnostics).toEqual([]);
    return ["a", "b"].map((host) => readFileSync(join(directory, `${host}.loaded`), "utf8"));
  };
  expect(await apply("one")).toEqual(["one\n", "one\n"]);
  expect(await apply("two")).toEqual(["two\n", "two\n"]);
});
