/** @module Tests a playbook whose hosts are in one shard or in several. */

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { loadConfiguration } from "../../../src/compiler/index.ts";
import { createProvider } from "../../../src/core/index.ts";
import { memoryProject } from "../../../src/engine/testing/memory-project.ts";
import { createMemoryData } from "../../../src/fleet/testing/memory-storage.ts";
import { runSharded } from "../../../src/fleet/testing/sharded-run.ts";
import { createSessionPool } from "../../../src/host/ssh/index.ts";
import { kinds } from "../../../src/resources/index.ts";
import { useAnsible } from "../../e2e/use-ansible.ts";

useAnsible();

test.each([
  ["runs once in one shard", [["a", "b"]], false, [], ["a,b"]],
  ["is refused in two shards", [["a"], ["b"]], false, ["playbook-needs-one-run"], []],
  ["runs for each independent host", [["a"], ["b"]], true, [], ["a", "b"]],
])("a playbook %s", { timeout: 120_000 }, async (_, layout, isIndependent, errors, runs) => {
  const [{ directory, write }, project] = [memoryProject([]), memoryProject([]).directory];
  const log = join(directory, "log");
  writeFileSync(join(project, "hosts"), "a\nb\n");
  writeFileSync(
    join(project, "site.yml"),
    `- hosts: all\n  tasks: [{ raw: "echo {{ ansible_play_hosts | join(',') }} >>${log}", run_once: true }]\n`,
  );
  write(`circuit "web" {
  hosts = { a = "m1", b = "m2" }
  ssh { transport = "local" }
  step "site" {
    ansible {
      playbook          = "${project}/site.yml"
      inventory         = "${project}/hosts"
      independent_hosts = ${isIndependent}
    }
  }
}
`);
  const { diagnostics } = await runSharded({
    configuration: await loadConfiguration(directory, { kinds }),
    createProvider: () => createProvider({ sessions: createSessionPool() }),
    createSessions: createSessionPool,
    layout,
    data: createMemoryData(),
  });
  const codes = diagnostics.filter(({ severity }) => severity === "error").map(({ code }) => code);
  expect([...new Set(codes)]).toEqual(errors);
  expect(existsSync(log) ? readFileSync(log, "utf8").trim().split("\n").sort() : []).toEqual(runs);
});
