/** @module Tests a host that is renamed without a `moved` block in a sharded state (rule C26). */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { loadConfiguration } from "../../../src/compiler/index.ts";
import { createProvider } from "../../../src/core/index.ts";
import { memoryProject } from "../../../src/engine/testing/memory-project.ts";
import { createMemoryData } from "../../../src/fleet/testing/memory-storage.ts";
import { runSharded } from "../../../src/fleet/testing/sharded-run.ts";
import { startDemoHost } from "../../../src/host/demo/demo-host.ts";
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

test("a host with a new name and address in another shard keeps its files", async () => {
  const { directory, write } = memoryProject([]);
  const [data, demo] = [createMemoryData(), await startDemoHost()];
  onTestFinished(() => demo.close());
  const [path, keyFile] = [join(demo.root, "data"), join(directory, "key")];
  writeFileSync(keyFile, demo.privateKey, { mode: 0o600 });
  const apply = async (hosts: string) => {
    write(`circuit "web" {
  hosts = { ${hosts} }
  ssh {
    port             = ${demo.port}
    user             = "${demo.user}"
    host_key         = "${demo.hostKey}"
    private_key_file = "${keyFile}"
    agent            = false
  }
  step "data" {
    file {
      path    = "${path}"
      content = "x"
    }
  }
}
`);
    const { diagnostics } = await runSharded({
      configuration: await loadConfiguration(directory, { kinds }),
      createProvider: () => createProvider({ sessions: createSessionPool() }),
      createSessions: createSessionPool,
      layout: [["old"], ["new"]],
      data,
    });
    return diagnostics.filter(({ severity }) => severity === "error").map(({ detail }) => detail);
  };
  expect(await apply('old = "127.0.0.1"')).toEqual([]);
  expect(await apply('new = "localhost"')).toEqual([expect.stringContaining("from = host.old")]);
  expect(readFileSync(path, "utf8")).toBe("x");
});
