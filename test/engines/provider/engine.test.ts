/**
 * Tests the provider protocol with real engines and the in-memory provider. Engines that are not installed are skipped.
 */
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from "vitest";
import { reattachVariable } from "../../../provider/server/handshake.ts";
import { createLog } from "../../../provider/server/log.ts";
import { type ProviderServer, serve } from "../../../provider/server/serve.ts";
import { bundleProvider } from "../../../provider/testing/bundle.ts";
import { createMemoryProvider } from "../../../provider/testing/memory-provider.ts";
import { createSocketDirectory, type SocketDirectory } from "../../../src/platform/grpc/socket.ts";
import { findEngines, withTitles } from "../engine.ts";
import { findPlannedAction, findStateInstance } from "../json.ts";
import { openWorkspace, type Workspace } from "../workspace.ts";

// An engine starts several processes for each of its commands.
vi.setConfig({ testTimeout: 180_000 });

const engines = findEngines();
const required = `terraform {
  required_providers {
    conn3x = { source = "registry.opentofu.org/conn3x/conn3x" }
  }
}
`;
const note = (name: string, body: string) => `resource "conn3x_note" "${name}" {\n${body}\n}\n`;

let provider: { directory: string; program: string };
let workspace: Workspace;
beforeAll(async () => {
  provider = await bundleProvider("provider/testing/memory-process.ts");
});
afterAll(() => rmSync(provider.directory, { recursive: true, force: true }));
afterEach(() => workspace?.remove());

it.skipIf(engines.length === 0)("detects the version of each installed engine", () => {
  for (const { version } of engines) expect(version).toMatch(/^\d+\.\d+\.\d+/);
});

describe.each(withTitles(engines))("%s", (_, engine) => {
  const hostFile = (): string => join(provider.directory, `host-${engine.name}.json`);
  const open = (main: string): Workspace => {
    rmSync(hostFile(), { force: true });
    workspace = openWorkspace({
      engine,
      files: { "main.tf": required + main },
      provider,
      environment: { CONN3X_MEMORY_HOST: hostFile() },
    });
    return workspace;
  };
  const expectSuccess = async (run: Promise<{ status: number; stdout: string; stderr: string }>) => {
    const { status, stdout, stderr } = await run;
    expect(status, stdout + stderr).toBe(0);
  };

  it("creates, plans no changes, detects drift, updates, replaces and destroys", async () => {
    const values = `
      weight   = 1152921504606846977
      lines    = ["b", "a"]
      labels   = { z = "1", a = "2" }
      triggers = ["r", { k = true }, 0.1, null]
      secret   = "hidden"
      place {
        wall = "north"
      }`;
    const { write, plan, apply, destroy, state } = open(note("a", `name = "a"\ntext = "hello"${values}`));
    const first = await plan();
    expect(first.status, first.stderr).toBe(2);
    expect(findPlannedAction(first.plan, "conn3x_note.a")).toBe("create");
    await expectSuccess(apply("tfplan"));
    const made = findStateInstance(await state(), "conn3x_note.a")!;
    expect(made.values).toMatchObject({
      length: 5,
      lines: ["b", "a"],
      labels: { a: "2", z: "1" },
      triggers: ["r", { k: true }, 0.1, null],
      place: { wall: "north", height: null },
    });
    // An integer beyond 2^53 must survive the protocol in both directions and the state.
    expect(readFileSync(hostFile(), "utf8")).toContain("1152921504606846977");

    const second = await plan();
    expect(second.status, second.stdout + second.stderr).toBe(0);

    writeFileSync(hostFile(), readFileSync(hostFile(), "utf8").replace("hello", "tampered"));
    const drifted = await plan();
    expect(drifted.plan?.resource_drift?.map(({ address }) => address)).toEqual(["conn3x_note.a"]);
    expect(findPlannedAction(drifted.plan, "conn3x_note.a")).toBe("update");
    await expectSuccess(apply());
    expect(readFileSync(hostFile(), "utf8")).toContain("hello");

    write("main.tf", required + note("a", `name = "b"\ntext = "hello"${values}`));
    const renamed = await plan();
    expect(findPlannedAction(renamed.plan, "conn3x_note.a")).toBe("delete,create");
    expect(renamed.plan?.resource_changes?.[0]?.change.replace_paths).toEqual([["name"]]);
    await expectSuccess(apply("tfplan"));
    expect(Object.keys(JSON.parse(readFileSync(hostFile(), "utf8")))).toEqual(["b"]);

    await expectSuccess(destroy());
    expect(readFileSync(hostFile(), "utf8")).toBe("{}");
  });

  it("passes nested unknown values and their refinements", async () => {
    const main =
      note("a", `name = "a"\ntext = "x"`) +
      note(
        "b",
        `name = "b"
      text     = "after \${conn3x_note.a.revision}"
      lines    = [conn3x_note.a.revision, "last"]
      labels   = { r = "is \${conn3x_note.a.revision}" }
      triggers = [{ for k, v in { "h/1" = conn3x_note.a } : k => v.revision }, conn3x_note.a.length]`,
      );
    const { plan, apply, state } = open(main);
    const planned = await plan();
    expect(planned.status, planned.stderr).toBe(2);
    const change = planned.plan?.resource_changes?.find(({ address }) => address === "conn3x_note.b")?.change;
    expect(change?.after_unknown).toMatchObject({
      text: true,
      lines: [true, false],
      labels: { r: true },
      triggers: [{ "h/1": true }, true],
    });
    await expectSuccess(apply("tfplan"));
    const all = await state();
    const revision = findStateInstance(all, "conn3x_note.a")?.values.revision as string;
    expect(findStateInstance(all, "conn3x_note.b")?.values).toMatchObject({
      text: `after ${revision}`,
      lines: [revision, "last"],
      labels: { r: `is ${revision}` },
      triggers: [{ "h/1": revision }, 1],
    });
    expect((await plan()).status).toBe(0);
  });

  it("shows diagnostics at the attribute that they refer to", async () => {
    const { run } = open(note("a", `name = "a"\ntext = "invalid"`));
    const validated = await run(["validate", "-json"]);
    const { diagnostics } = JSON.parse(validated.stdout) as {
      diagnostics: { summary: string; range?: { start: { line: number } } }[];
    };
    const found = diagnostics.find(({ summary }) => summary === "Invalid text");
    // The `text` argument is on line 8 of the file.
    expect(found?.range?.start.line).toBe(8);
  });

  it("accepts a warning, and an unknown provider configuration", async () => {
    const main = `${note("a", `name = "a"\ntext = "odd"`)}
      resource "terraform_data" "later" { input = "p" }
      provider "conn3x" { prefix = terraform_data.later.output }`;
    const { plan } = open(main);
    const planned = await plan();
    expect(planned.status, planned.stdout + planned.stderr).toBe(2);
    expect(planned.stdout).toContain("Odd plan");
  });

  it("saves a partially created object as tainted and plans to replace it", async () => {
    const { apply, state, plan } = open(note("a", `name = "a"\ntext = "fail half-way"`));
    const applied = await apply();
    expect(applied.status).toBe(1);
    expect(applied.stderr).toContain("Half of it");
    expect(findStateInstance(await state(), "conn3x_note.a")?.tainted).toBe(true);
    expect(findPlannedAction((await plan()).plan, "conn3x_note.a")).toBe("delete,create");
  });

  it("stores nothing after a failed create, and keeps the prior state after a failed update or delete", async () => {
    const thrown = { status: 1, stderr: expect.stringContaining("Internal error in Conn3x") };
    const { write, apply, state } = open(note("a", `name = "a"\ntext = "throw in apply"`));
    expect(await apply()).toMatchObject(thrown);
    expect((await state()).values).toBeUndefined();
    write("main.tf", required + note("a", `name = "a"\ntext = "before"`));
    await expectSuccess(apply());
    write("main.tf", required + note("a", `name = "a"\ntext = "throw in apply"`));
    expect(await apply()).toMatchObject(thrown);
    const kept = findStateInstance(await state(), "conn3x_note.a");
    expect(kept?.values.text).toBe("before");
    expect(kept?.tainted).toBeUndefined();
    write("main.tf", required + note("a", `name = "a"\ntext = "stays whatever happens"`));
    await expectSuccess(apply());
    write("main.tf", required);
    expect(await apply()).toMatchObject(thrown);
    expect(findStateInstance(await state(), "conn3x_note.a")?.values.text).toBe("stays whatever happens");
  });

  it("survives a provider that throws", async () => {
    const { apply } = open(note("a", `name = "a"\ntext = "throw in apply"`));
    const applied = await apply();
    expect(applied.status).toBe(1);
    expect(applied.stderr).toContain("Internal error in Conn3x");
    expect(applied.stderr).not.toMatch(/did not respond|crash/i);
  });

  it("imports an existing object", async () => {
    const { run, apply, plan, state } = open(note("a", `name = "a"\ntext = "hello"`));
    await expectSuccess(apply());
    await expectSuccess(run(["state", "rm", "conn3x_note.a"]));
    await expectSuccess(run(["import", "-no-color", "conn3x_note.a", "a"]));
    expect(findStateInstance(await state(), "conn3x_note.a")?.values.text).toBe("hello");
    expect((await plan()).status).toBe(0);
  });

  it("rejects a move between types, an unknown data source and an unknown function", async () => {
    const { apply, write, plan } = open(`resource "terraform_data" "a" {}\n`);
    await expectSuccess(apply());
    write(
      "main.tf",
      `${required + note("a", `name = "a"`)}\nmoved {\n  from = terraform_data.a\n  to = conn3x_note.a\n}\n`,
    );
    const moved = await plan();
    expect(moved.stderr.replaceAll(/[\s│]+/g, " ")).toContain(
      "terraform_data cannot be moved to conn3x_note",
    );
    write("main.tf", `${required}data "conn3x_x" "x" {}\n`);
    expect(await plan()).toMatchObject({ status: 1, stderr: expect.stringContaining("Invalid data source") });
    write("main.tf", `${required}output "f" { value = provider::conn3x::f() }\n`);
    expect(await plan()).toMatchObject({
      status: 1,
      stderr: expect.stringMatching(/Function not found|Unknown provider function/),
    });
  });

  it("writes logs in a format that the engine parses", async () => {
    workspace = openWorkspace({
      engine,
      files: { "main.tf": required + note("a", `name = "a"\ntext = "throw in plan"`) },
      provider,
      environment: { TF_LOG_PROVIDER: "debug" },
    });
    const { stderr } = await workspace.plan();
    // The engine prints the level in its own format and appends the fields to the message.
    expect(stderr).toMatch(
      /\[DEBUG\] provider\.terraform-provider-conn3x: GetProviderSchema finished: .*milliseconds=\d/,
    );
    expect(stderr).toMatch(/\[ERROR\] provider\.terraform-provider-conn3x: PlanResourceChange failed/);
  });

  it("stops on an interrupt and lets the running operation end cleanly", async () => {
    const { start } = open(note("a", `name = "a"\ntext = "wait for the stop"`));
    const { pid, result } = start(["apply", "-auto-approve", "-no-color"]);
    await expect.poll(() => existsSync(`${hostFile()}.waiting`), { timeout: 15_000 }).toBe(true);
    process.kill(pid, "SIGINT");
    const { status, stderr } = await result;
    expect(status).toBe(1);
    expect(stderr).toContain("The user asked to stop.");
  });

  describe("attached to a running provider", () => {
    let place: SocketDirectory;
    let serving: ProviderServer;
    let opened = 0;
    beforeAll(async () => {
      // The server loads this module on the first connection, which can take longer than the engine waits.
      await import("../../../provider/server/plugin-connection.ts");
      place = await createSocketDirectory();
      serving = await serve({
        openProvider: () => {
          opened++;
          return createMemoryProvider(hostFile());
        },
        socketPath: place.path,
        log: createLog({}, () => undefined),
      });
    }, 120_000);
    afterAll(async () => {
      await serving.close();
      place.remove();
    });

    it("keeps the configurations of two aliases separate in one long-lived process", async () => {
      rmSync(hostFile(), { force: true });
      const main = `
        provider "conn3x" { prefix = "1" }
        provider "conn3x" {
          alias  = "long"
          prefix = "123456"
        }
        ${note("a", `name = "a"\ntext = "x"`)}
        ${note("b", `name = "b"\ntext = "x"\nprovider = conn3x.long`)}`;
      workspace = openWorkspace({
        engine,
        files: { "main.tf": required + main },
        provider: { reattach: reattachVariable(place.path) },
      });
      await expectSuccess(workspace.apply());
      const state = await workspace.state();
      expect(findStateInstance(state, "conn3x_note.a")?.values.length).toBe(2);
      expect(findStateInstance(state, "conn3x_note.b")?.values.length).toBe(7);
      const before = opened;
      expect((await workspace.plan()).status).toBe(0);
      expect(opened).toBeGreaterThan(before);
      await expectSuccess(workspace.destroy());
    });
  });
});
