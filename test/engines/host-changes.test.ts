/**
 * Tests common changes to a circuit's hosts by running the engines directly: adding, removing or renaming a host,
 * removing all hosts or the circuit, changing how hosts are declared, and moving a secret. The changes are applied in
 * sequence, and the hosts are checked after each.
 */
import { existsSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { bundleProvider } from "../../provider/testing/bundle.ts";
import {
  type Change,
  changes,
  generateFiles,
  type HostScenario,
  type ScenarioEnvironment,
} from "../integration/engine/host-changes.ts";
import { compileDirectory } from "./compile-directory.ts";
import { findEngines, withTitles } from "./engine.ts";
import { openWorkspace } from "./workspace.ts";

vi.setConfig({ testTimeout: 180_000, hookTimeout: 60_000 });

let provider: Awaited<ReturnType<typeof bundleProvider>>;
beforeAll(async () => {
  provider = await bundleProvider("test/engines/local-process.ts");
});
afterAll(() => rmSync(provider.directory, { recursive: true, force: true }));

describe.each(withTitles(findEngines()))("%s", (_, engine) => {
  test("applies changes to hosts whose addresses come from resources", async () => {
    // All simulated hosts are this machine, so each one needs its own directory.
    const root = mkdtempSync(join(tmpdir(), "conn3x-hosts-"));
    const stage: ScenarioEnvironment = {
      password: "S3CRET",
      kind: (step) =>
        `file {\n      path    = "${root}/\${host.address}/${step}"\n      content = "x"\n    }`,
      ssh: 'user = "one"',
      usesConn3xResource: false,
      resource: (name, value) => ({
        text: `resource "terraform_data" "${name}" {\n  input = "${value}"\n}\n`,
        value: `terraform_data.${name}.output`,
      }),
    };
    const workspace = openWorkspace({ engine, files: {}, provider });
    const write = async (edited: HostScenario) => {
      for (const [name, text] of Object.entries(generateFiles(edited, stage))) workspace.write(name, text);
      await compileDirectory(workspace.directory);
      // Local modules and built-in resources need no network access.
      const got = await workspace.run(["get"]);
      expect(got.status, got.stderr).toBe(0);
    };
    const there = () =>
      Object.fromEntries(
        ["a1", "a2", "a3"].map((host) => [
          host,
          existsSync(join(root, host)) ? readdirSync(join(root, host)).sort() : [],
        ]),
      );
    try {
      const before: HostScenario = {
        hosts: { h1: "a1", h2: "a2" },
        form: "resource",
        secret: "none",
        steps: ["s1", "s2"],
      };
      const apply = async (edited: HostScenario, what: string) => {
        await write(edited);
        const applied = await workspace.apply();
        expect(applied.status, `${what}: ${applied.stdout}${applied.stderr}`).toBe(0);
        const { hosts = {}, steps } = edited;
        expect([what, there()]).toEqual([
          what,
          Object.fromEntries(
            ["a1", "a2", "a3"].map((host) => [host, Object.values(hosts).includes(host) ? [...steps] : []]),
          ),
        ]);
      };
      await apply(before, "two hosts");
      for (const change of Object.keys(changes) as Change[])
        await apply(changes[change](before, stage), change);
    } finally {
      workspace.remove();
      rmSync(root, { recursive: true, force: true });
    }
  });
});
