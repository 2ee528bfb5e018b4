/** Tests that a plan fails before changing any host if two steps require different file types at the same path. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { loadConfiguration } from "../../../src/compiler/source/load-configuration.ts";
import { createProvider } from "../../../src/core/create-provider.ts";
import { startRun } from "../../../src/engine/embedded/run.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { kinds } from "../../../src/resources/index.ts";

const directory = mkdtempSync(join(tmpdir(), "conn3x-places-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** Plans the steps for an unreachable host without a refresh, and returns the error summaries. */
async function listPlanErrors(steps: string): Promise<readonly string[]> {
  const text = `circuit "web" {\n hosts = { a = { address = "127.0.0.1", port = 1 } }\n ssh {\n agent = false\n }\n${steps}}\n`;
  writeFileSync(join(directory, "main.circuit.hcl"), text);
  const run = await startRun({
    configuration: await loadConfiguration(directory, { kinds }),
    provider: createProvider({ sessions: createSessionPool() }),
    variables: [],
    statePath: join(directory, "terraform.tfstate"),
    mode: "normal",
    refresh: false,
    lockTimeout: 0,
    parallelism: 1,
    events: () => undefined,
  });
  await run.close();
  return run.diagnostics.filter(({ severity }) => severity === "error").map(({ summary }) => summary);
}

test("rejects a file and a directory at the same path, even if the path is computed", async () => {
  const file = 'step "a" {\n file {\n path = "/srv/${host.name}"\n content = ""\n }\n}\n';
  const directoryAt = (path: string) => `step "b" {\n directory {\n path = "${path}"\n }\n}\n`;
  expect(await listPlanErrors(file + directoryAt("/srv/a"))).toEqual(["Steps contradict each other"]);
  expect(await listPlanErrors(file + directoryAt("/srv/b"))).toEqual([]);
});

test.each([
  ["acl", 'entry = "user:0"\npermissions = "r"', true],
  ["acl", 'entry = "user:0"\nstate = "absent"', false],
  ["capabilities", 'capabilities = ["kill"]', true],
  ["capabilities", "capabilities = []", false],
  ["permissions", 'mode = "0600"', true],
  ["permissions", 'mode = "0600"\nignore_missing = true', false],
])("checks whether %s with %j needs a path that must be absent", async (kind, settings, isConflict) => {
  for (const path of ["/srv/a", "/srv/a/b"]) {
    const steps = `step "a" {\n absent { path = "/srv/a" }\n}\nstep "b" {\n ${kind} {\n path = "${path}"\n${settings}\n }\n}\n`;
    expect(await listPlanErrors(steps)).toEqual(isConflict ? ["Steps contradict each other"] : []);
  }
});

const recursive = 'path = "/srv/v"; mode = "0755"; recurse = true';

test.each([
  ["directory", recursive, "/srv/v/sub", true, true],
  ["directory", recursive, "/srv/v", true, true],
  ["directory", recursive, "/srv", true, true],
  ["directory", recursive, "/srv/v/sub", false, false],
  ["directory", recursive, "/srv/other", true, false],
  ["directory", `${recursive}; keep = ["sub"]`, "/srv/v/sub", true, false],
  ["directory", `${recursive}; keep = ["sub/one"]`, "/srv/v/sub", true, true],
  ["directory", 'path = "/srv/v"; mode = "0775"; recurse = true', "/srv/v/sub", true, false],
  ["directory", 'path = "/srv/v"; owner = "root"; recurse = true', "/srv/v/sub", true, false],
  ["directory", 'path = "/srv/v"; mode = "0755"', "/srv/v/sub", true, false],
  ["permissions", 'path = "/srv/v/f"; mode = "0644"', "/srv/v", true, true],
  ["permissions", 'path = "/srv/v/f"; mode = "0644"', "/srv/v", false, false],
  ["permissions", 'path = "/srv/v/f"; mode = "go-w"', "/srv/v", true, true],
  ["permissions", 'path = "/srv/v/f"; mode = "go-w"', "/srv/v/f", false, true],
  ["permissions", 'path = "/srv/v/f"; mode = "o-w"', "/srv/v", true, false],
])(
  "checks whether %s with %j masks an ACL on %s (recursive: %s)",
  async (kind, settings, path, recurse, isConflict) => {
    const mode = `step "a" {\n ${kind} {\n ${settings.replaceAll(";", "\n")}\n }\n}\n`;
    const acl = `step "b" {\n acl {\n path = "${path}"\n entry = "user:nobody"\n permissions = "rwX"\n recurse = ${recurse}\n }\n}\n`;
    for (const steps of [mode + acl, acl + mode])
      expect(await listPlanErrors(steps)).toEqual(isConflict ? ["Steps contradict each other"] : []);
  },
);
