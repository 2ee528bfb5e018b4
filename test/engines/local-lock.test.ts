/** The embedded engine and OpenTofu or Terraform must exclude each other on a local state, even after a crash. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { bundleProgram, type Program } from "../support/program.ts";
import { type Engine, findEngines, withTitles } from "./engine.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";

vi.setConfig({ testTimeout: 180_000, hookTimeout: 120_000 });

const open = providerWorkspaces();
let program: Program;
beforeAll(async () => {
  program = await bundleProgram();
});

/** Two commands that log each run. The second one waits for the file `go`, or until the directory is removed. */
const circuit = (directory: string): string => `circuit "web" {
  hosts = { a = "localhost" }
  ssh { transport = "local" }
  step "first" {
    command { run = "echo first >>${directory}/log" }
  }
  step "second" {
    command { run = "cd ${directory}; echo second >>log; while [ -e log ] && [ ! -e go ]; do sleep 0.05; done" }
  }
}
`;

async function openProject(engine: Engine) {
  const workspace = open(engine, {});
  const { directory } = workspace;
  workspace.write("main.circuit.hcl", circuit(directory));
  const conn3x = (...args: string[]) => program.run(args, { cwd: directory });
  expect(await conn3x("compile")).toMatchObject({ status: 0 });
  const read = (name: string) =>
    existsSync(join(directory, name)) ? readFileSync(join(directory, name), "utf8") : "";
  const waitFor = (name: string, text: string) =>
    vi.waitUntil(() => read(name).includes(text), { timeout: 120_000, interval: 20 });
  function startEmbedded(...args: string[]) {
    const child = spawn(process.execPath, [program.file, "apply", "-auto-approve", ...args], {
      cwd: directory,
      stdio: "ignore",
    });
    onTestFinished(() => void child.kill("SIGKILL"));
    return { child, exited: once(child, "exit") };
  }
  return { workspace, conn3x, read, waitFor, startEmbedded };
}

const refused = { status: 1, stderr: expect.stringContaining("Error acquiring the state lock") };

describe.each(withTitles(findEngines()))("%s", (_, engine) => {
  test("waits for an embedded apply, and then reads the state that it wrote", async () => {
    const { workspace, read, waitFor, startEmbedded } = await openProject(engine);
    const { exited } = startEmbedded();
    // The lock must survive a write of the state.
    await waitFor("terraform.tfstate", "web__first");
    const waiting = workspace.apply("-lock-timeout=170s");
    const second = await workspace.apply();
    expect(second).toMatchObject(refused);
    expect(second.stderr).toContain("Conn3x 1.2.3");
    workspace.write("go", "");
    expect(await exited).toEqual([0, null]);
    expect(await waiting).toMatchObject({ status: 0, stdout: expect.stringContaining("No changes.") });
    expect(read("log")).toBe("first\nsecond\n");
    expect(readdirSync(workspace.directory).filter((name) => name.startsWith(".terraform.tfstate"))).toEqual(
      [],
    );
  });

  test("excludes an embedded run until it is killed", async () => {
    const { workspace, conn3x, waitFor } = await openProject(engine);
    const running = workspace.start(["apply", "-auto-approve"]);
    await waitFor("log", "second");
    expect(await conn3x("apply", "-auto-approve")).toMatchObject(refused);
    process.kill(running.pid, "SIGKILL");
    workspace.write("go", "");
    await running.result;
    expect(await conn3x("plan")).toMatchObject({ status: 0 });
  });

  test("stops until the journal of a killed embedded run is saved", async () => {
    const { workspace, conn3x, read, waitFor, startEmbedded } = await openProject(engine);
    const { child, exited } = startEmbedded();
    await waitFor(".terraform.tfstate.journal", '{"put":');
    child.kill("SIGKILL");
    await exited;
    workspace.write("go", "");
    // On a busy machine, the run may have saved the state before it was killed.
    workspace.write("terraform.tfstate", "");
    const stopped = await workspace.apply();
    expect(stopped).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("State is missing the changes"),
    });
    expect(await conn3x("plan")).toMatchObject({ status: 0 });
    expect(await workspace.apply()).toMatchObject({ status: 0 });
    expect(read("log").match(/first/g)).toHaveLength(1);
  });

  test("is stopped by the provider if the embedded run cannot take the kernel's lock", async () => {
    const { workspace, conn3x, read, waitFor } = await openProject(engine);
    // With -no-exec, Conn3x cannot start the helper that takes the lock. The run holds its lock files at the prompt.
    const child = spawn(process.execPath, [program.file, "apply", "-no-exec"], { cwd: workspace.directory });
    onTestFinished(() => void child.kill("SIGKILL"));
    await waitFor(".terraform.tfstate.conn3x.lock.info", "Conn3x");
    expect(await workspace.apply()).toMatchObject(refused);
    expect(await conn3x("apply", "-auto-approve", `-engine=${engine.program}`)).toMatchObject(refused);
    expect(await conn3x("apply", "-auto-approve")).toMatchObject(refused);
    expect(read("log")).toBe("");
    child.kill("SIGKILL");
    await once(child, "exit");
    workspace.write("go", "");
    expect(await workspace.apply()).toMatchObject({ status: 0 });
  });
});
