/** Tests workspaces in every backend that has them. OpenTofu reads and writes the same backend as the oracle. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { createBackend } from "../../src/engine/state/backend/configured-backend.ts";
import type { BackendSettingValues } from "../../src/engine/state/backend/settings.ts";
import { headerLine, putLine } from "../../src/engine/state/journal/journal.ts";
import { findPostgres, startPostgres } from "../../src/engine/testing/postgres.ts";
import { lockOptions, storedInstance } from "../../src/engine/testing/store-instances.ts";
import { bundleProgram, type Outcome, type Program } from "../support/program.ts";
import { findEngines } from "./engine.ts";

vi.setConfig({ testTimeout: 180_000, hookTimeout: 120_000 });

/** A running backend. Each name selects a separate location in it. */
interface Backend {
  settings(name: string): BackendSettingValues;
  close?(): Promise<void>;
}

const local = async (): Promise<Backend> => ({
  settings: (name) => ({ workspace_dir: join(directory, name) }),
});

async function pg(programs: string): Promise<Backend> {
  const { connection, close } = await startPostgres(programs);
  return {
    settings: (name) => ({ conn_str: connection, schema_name: name }),
    close,
  };
}

const postgres = findPostgres();
const backends = [
  { type: "local", start: local },
  ...(postgres === undefined ? [] : [{ type: "pg", start: () => pg(postgres) }]),
];
const engine = findEngines()[0];

let program: Program;
let directory: string;
beforeAll(async () => {
  program = await bundleProgram();
});
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "conn3x-workspaces-"));
  writeFileSync(join(directory, "main.tf"), 'output "name" {\n  value = terraform.workspace\n}\n');
  return () => rmSync(directory, { recursive: true });
});

const environment = { TF_CLI_CONFIG_FILE: "/dev/null", CHECKPOINT_DISABLE: "1" };
const options = (env = {}) => ({ cwd: directory, env: { ...environment, ...env } });
const attempt = (command: string, env = {}) => program.run(command.split(" "), options(env));

async function expectSuccess(run: Promise<Outcome>): Promise<string> {
  const { status, stdout, stderr } = await run;
  expect(status, stdout + stderr).toBe(0);
  return stdout.trimEnd();
}
const conn3x = (command: string, env = {}) => expectSuccess(attempt(command, env));
const tofu = (command: string, env = {}) =>
  expectSuccess(program.spawn(engine!.program, command.split(" "), options(env)));
const useBackend = (block: string) =>
  writeFileSync(join(directory, "backend.tf"), `terraform {\n${block}\n}\n`);

describe.skipIf(engine === undefined).each(backends)("the $type backend", ({ type, start }) => {
  let backend: Backend;
  beforeAll(async () => {
    backend = await start();
  });
  afterAll(() => backend?.close?.());

  function useLocation(name: string): void {
    const lines = Object.entries(backend.settings(name)).map(([key, value]) => `${key} = "${value}"\n`);
    useBackend(`backend "${type}" {\n${lines.join("")}}`);
  }

  /** Leaves a journal with one object in the workspace `blue`, as a killed run does. */
  async function leaveJournal(name: string): Promise<void> {
    const before = process.cwd();
    process.chdir(directory);
    const killed = createBackend({ type, block: backend.settings(name) }, {}, {}, () => {}, "blue")!;
    try {
      const { lock } = await killed.lock(lockOptions);
      await killed.journal.replace([
        headerLine({ lineage: "killed", serial: 0, hash: await killed.readCurrentHash() }),
        putLine({ module: "", type: "conn3x_file", name: "a" }, storedInstance("web1")),
      ]);
      await lock!.release();
    } finally {
      await killed.close();
      process.chdir(before);
    }
  }

  test("shares workspaces, their states and the selection with OpenTofu", async () => {
    useLocation("shared");
    await conn3x("init");
    await tofu("init");
    await conn3x("workspace new blue");
    expect(await tofu("workspace list")).toBe("  default\n* blue");
    await conn3x("apply -auto-approve");
    await tofu("workspace new amber");
    await tofu("apply -auto-approve");
    expect(await conn3x("workspace list")).toBe(await tofu("workspace list"));
    expect(await conn3x("output -raw name")).toBe("amber");
    expect(await tofu("output -raw name", { TF_WORKSPACE: "blue" })).toBe("blue");
    await conn3x("workspace delete blue");
    expect(await tofu("workspace list")).toBe("  default\n* amber");
  });

  if (type === "pg")
    test("deletes a workspace with resources only with -force", async () => {
      useLocation("forced");
      writeFileSync(join(directory, "data.tf"), 'resource "terraform_data" "a" {}\n');
      await tofu("init");
      await tofu("workspace new blue");
      await tofu("apply -auto-approve");
      rmSync(join(directory, "data.tf"));
      await conn3x("init");
      await conn3x("workspace select default");
      expect((await attempt("workspace delete blue")).stderr).toContain("Workspace is not empty");
      expect(await tofu("state list", { TF_WORKSPACE: "blue" })).toBe("terraform_data.a");
      expect((await attempt("workspace delete -force blue")).stdout).toContain(
        "Deleted workspace was not empty",
      );
      expect(await tofu("workspace list")).toBe("* default");
    });

  describe.each(["embedded", "external"])("with the %s engine, the journal of a killed run", (kind) => {
    const env = () => ({ CONN3X_ENGINE: kind === "embedded" ? kind : engine!.program });

    test("prevents the deletion of its workspace, unless that is forced", async () => {
      useLocation(`deleted_${kind}`);
      await conn3x("init", env());
      expect(await conn3x("state list", env())).toBe("");
      for (const command of ["new blue", "select default"]) await conn3x(`workspace ${command}`, env());
      await leaveJournal(`deleted_${kind}`);
      expect((await attempt("workspace delete blue", env())).stderr).toContain("Workspace is not empty");
      await conn3x("workspace delete -force blue", env());
      await conn3x("workspace new blue", env());
      await conn3x("plan", env());
    });

    test.skipIf(type === "local")("is migrated, even if its workspace has no state yet", async () => {
      useLocation(`source_${kind}`);
      await conn3x("init", env());
      await leaveJournal(`source_${kind}`);
      useLocation(`target_${kind}`);
      await conn3x("init -migrate-state", env());
      await tofu("init -reconfigure");
      expect(await tofu("state pull", { TF_WORKSPACE: "blue" })).toContain('"web1"');
    });
  });

  test.skipIf(type === "local")("does not let an external engine overwrite a migrated state", async () => {
    const init = `init -engine=${engine!.program}`;
    const blue = { TF_WORKSPACE: "blue" };
    useLocation("outdated");
    await conn3x("init");
    await conn3x("apply -auto-approve", blue);
    useLocation("current");
    expect((await attempt(`${init} -migrate-state`)).stderr).toContain("Previous backend is not initialised");
    useLocation("outdated");
    await conn3x(init);
    useLocation("current");
    await conn3x("init -migrate-state");
    writeFileSync(join(directory, "later.tf"), 'output "later" {\n  value = "kept"\n}\n');
    await conn3x("apply -auto-approve", blue);
    expect((await attempt(`${init} -migrate-state`)).stderr).toContain(
      "Both backends already contain a state",
    );
    await conn3x(`${init} -reconfigure`);
    expect(await tofu("output -raw later", blue)).toBe("kept");
    // The first backend still contains an earlier version of the same state.
    useLocation("outdated");
    await conn3x(`${init} -migrate-state`);
    expect(await tofu("output -raw later", blue)).toBe("kept");
  });

  test.skipIf(type === "local")("migrates every workspace", async () => {
    for (const name of ["default", "blue"]) await conn3x("apply -auto-approve", { TF_WORKSPACE: name });
    useLocation("migrated");
    const output = await conn3x("init -migrate-state");
    expect(output.match(/^Copied the state/gm)).toHaveLength(2);
    for (const path of ["terraform.tfstate", "terraform.tfstate.d/blue/terraform.tfstate"])
      expect(output).toContain(`  ${path}.backup\n  ${path}.history\n`);
    await tofu("init -reconfigure");
    for (const name of ["default", "blue"])
      expect(await tofu("output -raw name", { TF_WORKSPACE: name })).toBe(name);
  });

  test.skipIf(type === "local").each(["embedded", engine?.program])(
    "copies the history with -engine=%s",
    async (name) => {
      const run = (command: string, env = {}) =>
        conn3x(`${command} -engine=${name}`, { CONN3X_HISTORY_PASSPHRASE: "correct horse battery", ...env });
      const list = () =>
        Promise.all(["default", "blue"].map((one) => run("history -json", { TF_WORKSPACE: one })));
      await conn3x("apply -auto-approve");
      await conn3x("apply -auto-approve", {
        TF_WORKSPACE: "blue",
        CONN3X_HISTORY_PASSPHRASE: "correct horse battery",
      });
      const before = await list();
      for (const location of ["first", "second"]) {
        useLocation(`${location}_${name === "embedded"}`);
        expect((await run("init -migrate-state")).match(/^Copied the history \(1 run\)/gm)).toHaveLength(2);
        expect(await list()).toEqual(before);
      }
      // The record that was in clear text has been encrypted on its way.
      expect((await conn3x(`history -engine=${name}`)).replace(/\s+/g, " ")).toContain(
        "The records are encrypted",
      );
    },
  );

  test.skipIf(type === "local")("accepts the empty files that OpenTofu's migration leaves", async () => {
    for (const name of ["default", "blue"]) await conn3x("apply -auto-approve", { TF_WORKSPACE: name });
    useLocation("by_tofu");
    await tofu("init -force-copy");
    useLocation("unrelated");
    expect((await attempt("init")).stderr).toContain("State file is empty");
    useLocation("by_tofu");
    await conn3x("init");
    useBackend("");
    await conn3x("init -migrate-state");
    for (const name of ["default", "blue"])
      expect(await conn3x("output -raw name", { TF_WORKSPACE: name })).toBe(name);
  });
});

test.skipIf(engine === undefined)("manages workspaces through an external engine", async () => {
  const option = `-engine=${engine!.program}`;
  await conn3x(`workspace select -or-create ${option} blue`);
  expect(await conn3x(`workspace list ${option}`)).toBe("  default\n* blue");
  await conn3x("workspace select default");
  await conn3x(`workspace delete ${option} blue`);
  expect(await tofu("workspace list")).toBe("* default");
});

test("refuses to apply a saved plan in another workspace", async () => {
  await conn3x("plan -out=saved", { TF_WORKSPACE: "blue" });
  expect((await attempt("apply saved")).stderr).toContain("Plan belongs to another workspace");
  await conn3x("apply saved", { TF_WORKSPACE: "blue" });
  expect(readFileSync(join(directory, "terraform.tfstate.d/blue/terraform.tfstate"), "utf8")).toContain(
    '"blue"',
  );
});

const planEncryption = `key_provider "pbkdf2" "key" {\n passphrase = "a passphrase for the test"\n}
method "aes_gcm" "method" {\n keys = key_provider.pbkdf2.key\n}
plan {\n method = method.aes_gcm.method\n}`;

// See hashicorp/terraform#37954.
test.runIf(engine?.program.endsWith("tofu")).each([
  ["a plan", ""],
  ["an encrypted plan", planEncryption],
])("applies %s of OpenTofu only in its own workspace", async (_, TF_ENCRYPTION) => {
  const option = `-engine=${engine!.program}`;
  const blue = { TF_ENCRYPTION, TF_WORKSPACE: "blue" };
  await conn3x(`plan ${option} -out=saved`, blue);
  const { status, stderr } = await attempt(`apply ${option} saved`, { ...blue, TF_WORKSPACE: "green" });
  expect(stderr).toContain("Plan belongs to another workspace");
  expect(status).toBe(1);
  expect(await conn3x(`apply ${option} saved`, blue)).toContain('name = "blue"');
});

test("keeps the selection in TF_DATA_DIR", async () => {
  await conn3x("workspace new blue", { TF_DATA_DIR: "data" });
  expect(readFileSync(join(directory, "data/environment"), "utf8")).toBe("blue");
  expect(await conn3x("workspace show")).toBe("default");
});

test.each([
  ["workspace new ..", {}, "Invalid workspace name"],
  ["workspace new a/b", {}, "Invalid workspace name"],
  ["apply -auto-approve", { TF_WORKSPACE: ".." }, "Invalid workspace name"],
  ["workspace new blue", {}, "Workspace already exists"],
  ["workspace select bleu", {}, 'Did you mean "blue"?'],
  ["workspace select blue", { TF_WORKSPACE: "amber" }, "TF_WORKSPACE overrides the selection"],
  ["workspace delete -force default", {}, "Cannot delete the default workspace"],
  ["workspace delete -force ..", {}, "Workspace does not exist"],
  ["workspace delete blue", { TF_WORKSPACE: "blue" }, "Cannot delete the selected workspace"],
])("rejects %s with %j", async (command, env, message) => {
  mkdirSync(join(directory, "terraform.tfstate.d/blue"), { recursive: true });
  expect(await attempt(command, env)).toMatchObject({ status: 1, stderr: expect.stringContaining(message) });
  expect(existsSync(join(directory, "terraform.tfstate"))).toBe(false);
  expect(existsSync(join(directory, "terraform.tfstate.d/blue"))).toBe(true);
});

test("rejects a workspace in the http backend", async () => {
  useBackend('backend "http" {\n address = "http://127.0.0.1:1/state"\n}');
  const { stderr } = await attempt("init", { TF_WORKSPACE: "blue" });
  expect(stderr).toContain("Backend does not support workspaces");
});
