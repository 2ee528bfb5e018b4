/** @module Tests that a handler follows a postponed removal (rule C28) in a run whose stages have separate providers. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { loadConfiguration } from "../../../src/compiler/index.ts";
import { createProvider } from "../../../src/core/index.ts";
import { memoryProject } from "../../../src/engine/testing/memory-project.ts";
import { rootShardId } from "../../../src/fleet/shard.ts";
import { createMemoryData } from "../../../src/fleet/testing/memory-storage.ts";
import { runSharded, type ShardedTestRun } from "../../../src/fleet/testing/sharded-run.ts";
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

const notify = "notify = [handler.load]";

/** Sets up two hosts in separate shards, whose step notifies a shared handler that logs the files of both. */
function setUpSharedHandler(rollout = "") {
  const [{ directory, write }, data] = [memoryProject([]), createMemoryData()];
  return async (version: string, settings = notify, wrap?: ShardedTestRun["wrap"]) => {
    write(`circuit "web" {
  hosts = { a = "m1", b = "m2" }
  ssh { transport = "local" }
  ${rollout}
  step "site" {
    file {
      path    = "${directory}/sites/\${host.name}-${version}"
      content = "x"
    }
    ${settings}
    lifecycle { create_before_destroy = true }
  }
  step "base" {
    directory { path = "${directory}/\${host.name}" }
    ${notify}
  }
  handler "load" {
    run_on = "a"
    command { run = "cd ${directory}; echo $(ls sites) >>log" }
  }
}
`);
    const log = join(directory, "log");
    writeFileSync(log, "");
    await runSharded({
      configuration: await loadConfiguration(directory, { kinds }),
      createProvider: () => createProvider({ sessions: createSessionPool() }),
      createSessions: createSessionPool,
      layout: [["a"], ["b"]],
      data,
      ...(wrap && { wrap }),
    });
    return readFileSync(log, "utf8").split("\n").slice(0, -1);
  };
}

test("runs a shared handler again after the deletions of each batch", async () => {
  const apply = setUpSharedHandler("rollout { batch = 1 }");
  await apply("1");
  expect(await apply("2")).toEqual(["a-1 a-2 b-1", "a-2 b-1", "a-2 b-1 b-2", "a-2 b-2"]);
  expect(await apply("2")).toEqual([]);
});

test("runs a shared handler after the deletion for a step that no longer notifies it", async () => {
  const apply = setUpSharedHandler();
  await apply("1");
  expect((await apply("2", "")).at(-1)).toBe("a-2 b-2");
  expect(await apply("2", "")).toEqual([]);
});

test("does not repeat a shared handler if the old files are kept", async () => {
  const apply = setUpSharedHandler();
  const kept = `${notify}\non_remove = "keep"`;
  await apply("1", kept);
  expect(await apply("2", kept)).toEqual(["a-1 a-2 b-1 b-2"]);
  expect(await apply("2", kept)).toEqual([]);
});

test("keeps a shared handler pending if the run ends between the deletions and its second run", async () => {
  const apply = setUpSharedHandler();
  await apply("1");
  let rootStages = 0;
  const wrap: ShardedTestRun["wrap"] = (activities) => ({
    ...activities,
    applyStage: async (task) =>
      task.shard === rootShardId && ++rootStages > 1
        ? { isFatal: true, failedHosts: [] }
        : activities.applyStage(task),
  });
  expect(await apply("2", notify, wrap)).toEqual(["a-1 a-2 b-1 b-2"]);
  expect(await apply("2")).toEqual(["a-2 b-2"]);
  expect(await apply("2")).toEqual([]);
});
