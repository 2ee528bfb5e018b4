/** Tests the commands for sharded states against PostgreSQL and SeaweedFS. OpenTofu reads the same backend as the oracle. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { bundleProvider } from "../../provider/testing/bundle.ts";
import { openFleetStorage } from "../../src/fleet/storage/open-fleet-storage.ts";
import { initializeBackend } from "../../src/fleet/testing/backend-project.ts";
import type { Outcome } from "../support/program.ts";
import { reusedProgram as program } from "../support/program.ts";
import { type Engine, findEngines } from "./engine.ts";
import { type FleetServer, fleetBackends } from "./fleet-backends.ts";
import { createMirror } from "./workspace.ts";

vi.setConfig({ testTimeout: 300_000, hookTimeout: 120_000 });

const engines = findEngines();

let provider: Awaited<ReturnType<typeof bundleProvider>>;
let directory: string;
beforeAll(async () => {
  provider = await bundleProvider("provider/main.ts");
});
afterAll(() => rmSync(provider.directory, { recursive: true, force: true }));

const write = (name: string, text: string) => writeFileSync(join(directory, name), text);
const options = (env = {}) => ({
  cwd: directory,
  env: {
    TF_CLI_CONFIG_FILE: join(directory, "tofurc"),
    CHECKPOINT_DISABLE: "1",
    AWS_EC2_METADATA_DISABLED: "true",
    ...env,
  },
});
const attempt = (command: string, env = {}) => program.run(command.split(" "), options(env));
const runEngine = (engine: Engine, command: string, env = {}) =>
  program.spawn(engine.program, command.split(" "), options(env));

async function expectSuccess(run: Promise<Outcome>): Promise<string> {
  const { status, stdout, stderr } = await run;
  expect(status, stdout + stderr).toBe(0);
  return stdout.trimEnd();
}

/** Checks that a command fails with a message, regardless of how the message is wrapped. */
async function expectFailure(run: Promise<Outcome>, message: string): Promise<void> {
  const { status, stdout, stderr } = await run;
  expect((stdout + stderr).replace(/[\s│]+/g, " ")).toContain(message);
  expect(status).toBe(1);
}

const conn3x = (command: string, env = {}) => expectSuccess(attempt(command, env));
const tofu = (command: string, env = {}) => expectSuccess(runEngine(engines[0]!, command, env));
const addFleetBlock = () => write("fleet.circuit.hcl", "fleet {\n  shard_size = 2\n}\n");
const removeFleetBlock = () => rmSync(join(directory, "fleet.circuit.hcl"));
const address = (host: string) => `conn3x_file.web__motd["${host}"]`;
const listShard = (shard: string) => tofu("state list", { TF_WORKSPACE: `default@shard-${shard}` });

function writeCircuit(zoneOfWeb2 = "default"): void {
  write(
    "main.circuit.hcl",
    `circuit "web" {
      hosts = {
        web1 = { address = "web1", transport = "local" }
        web2 = { address = "web2", transport = "local", zone = "${zoneOfWeb2}" }
        web3 = { address = "web3", transport = "local", zone = "dmz" }
      }
      step "motd" {
        file {
          path    = "${directory}/\${host.name}.txt"
          content = host.name
        }
      }
    }
    output "name" {
      value = terraform.workspace
    }\n`,
  );
}

describe.each(fleetBackends)("the $type backend", ({ type, isInstalled, start }) => {
  const it = test.skipIf(!isInstalled || engines.length === 0);
  let server: FleetServer | undefined;
  let settings: Awaited<ReturnType<FleetServer["createSettings"]>>;
  afterAll(() => server?.close());

  async function writeBackend(): Promise<void> {
    settings = await server!.createSettings();
    write("backend.tf.json", JSON.stringify({ terraform: { backend: { [type]: settings } } }));
  }

  beforeEach(async () => {
    server ??= await start();
    directory = mkdtempSync(join(tmpdir(), "conn3x-shards-"));
    const mirror = createMirror(join(directory, "mirror"), provider.program);
    write("tofurc", `provider_installation {\n  filesystem_mirror {\n    path = "${mirror}"\n  }\n}\n`);
    await writeBackend();
    writeCircuit();
    await conn3x("init");
    await conn3x("apply -auto-approve");
    return () => rmSync(directory, { recursive: true });
  });

  // The commands use only the storage interface, which `fleet-storage.test.ts` checks in each backend.
  if (type === "s3") {
    it("splits a state that OpenTofu can then show but not plan, and merges it back", async () => {
      await conn3x("compile");
      await tofu("init");
      const readResources = (text: string) => JSON.parse(text).resources;
      const before = readResources(await tofu("state pull"));
      addFleetBlock();
      expect(await conn3x("shards split")).toBe(
        "Moved 3 instances. The state has 3 hosts in 2 shards. No host was changed.",
      );
      const shown = JSON.parse(await tofu("show -json", { TF_WORKSPACE: "default@shard-dmz-1" }));
      expect(shown.values.root_module.resources).toMatchObject([
        { address: address("web3"), values: { content: "web3" } },
      ]);
      expect(readResources(await conn3x("state pull"))).toEqual(before);
      await conn3x("compile");
      await expectFailure(
        runEngine(engines[0]!, "plan -no-color"),
        "The state of this configuration is sharded",
      );
      removeFleetBlock();
      await conn3x("compile");
      await expectFailure(runEngine(engines[0]!, "plan -no-color"), "run_conn3x_shards_merge_first");
      await expectFailure(attempt("plan"), "State is sharded");
      await conn3x("shards merge");
      expect(readResources(await tofu("state pull"))).toEqual(before);
      expect(await tofu("workspace list")).toBe("* default");
      await tofu("plan -detailed-exitcode");
    });
    return;
  }

  it("releases all shards of a run with force-unlock", async () => {
    addFleetBlock();
    await conn3x("shards split");
    const [previous, elsewhere] = [process.cwd(), mkdtempSync(join(directory, "run-"))];
    process.chdir(elsewhere);
    const storage = await initializeBackend(type, settings)
      .then((project) => openFleetStorage(project, "default"))
      .finally(() => process.chdir(previous));
    const request = { run: "3f9a1c2b7d10", operation: "OperationTypeApply", resume: false, lockTimeout: 0 };
    for (const shard of ["default-1", "dmz-1"])
      await (await storage.acquireLease(shard, request)).release("keep");
    await storage.close();
    await expectFailure(attempt("shards merge"), "3f9a1c2b7d10");
    expect(await conn3x("force-unlock -force 3f9a1c2b7d10")).toContain("(2 shards)");
    await conn3x("shards merge");
  });

  it("moves a host to another zone, and edits the state across shards", async () => {
    await conn3x("compile");
    await tofu("init");
    addFleetBlock();
    await conn3x("shards split");
    expect(await conn3x("shards list")).toBe(
      "SHARD      ZONE     HOSTS  NAMES\nroot       default  0\ndefault-1  default  2      web1, web2\ndmz-1      dmz      1      web3",
    );
    writeCircuit("dmz");
    expect(await conn3x("shards move web2 dmz-1")).toBe("Moved web2 from default-1 to dmz-1.");
    expect(await listShard("dmz-1")).toBe(`${address("web2")}\n${address("web3")}`);
    expect(await conn3x("output -raw name")).toBe("default");
    expect(await conn3x("show")).toContain(address("web3"));
    expect(await conn3x("state show web/motd -limit web2")).toContain("web2.txt");
    const { stdout } = await program.run(["console"], {
      ...options(),
      input: `${address("web3")}.content\n`,
    });
    expect(stdout).toBe('"web3"\n');
    await conn3x("state backup pulled.json");
    await conn3x("state rm web/motd -limit web1,web3");
    await conn3x(`state mv ${address("web2")} ${address("web1")}`);
    expect([await listShard("default-1"), await listShard("dmz-1")]).toEqual([address("web1"), ""]);
    await conn3x(`import web/motd ${directory}/web3.txt -limit web3`);
    expect(await listShard("dmz-1")).toBe(address("web3"));
    await expectFailure(attempt("state push pulled.json"), "Pushed state is older");
    await conn3x("state push -force pulled.json");
    expect(await listShard("dmz-1")).toBe(`${address("web2")}\n${address("web3")}`);
    expect(JSON.parse(await conn3x("state pull")).resources).toEqual(
      JSON.parse(readFileSync(join(directory, "pulled.json"), "utf8")).resources,
    );
    expect(await conn3x("state discard-journal")).toBe("The state has no journal.");
    expect(await conn3x("history")).toMatch(/state push.*import.*state mv.*state rm.*apply/s);
  });

  it("refuses everything that would treat one shard as the whole state", async () => {
    await conn3x("workspace new blue");
    addFleetBlock();
    await conn3x("shards split");
    await conn3x("workspace select default");
    await conn3x("shards split");
    expect(await conn3x("workspace list")).toBe("* default\n  blue");
    await expectFailure(attempt("workspace delete -force blue"), "TF_WORKSPACE=blue conn3x shards merge");
    await expectFailure(attempt("plan -engine=tofu"), "A fleet requires the embedded engine");
    await expectFailure(attempt("plan -state=local.tfstate"), "Unsupported -state option");
    await expectFailure(
      attempt("state list", { TF_WORKSPACE: "default@shard-dmz-1" }),
      "reserved for a shard",
    );
    write("pulled.json", await conn3x("state pull"));
    removeFleetBlock();
    for (const command of [
      "show",
      "drift",
      "destroy -auto-approve",
      "state rm web/motd",
      "state push -force pulled.json",
    ])
      await expectFailure(attempt(command), "State is sharded");
    await conn3x("compile");
    for (const engine of engines) {
      await expectSuccess(runEngine(engine, "init -reconfigure"));
      await expectSuccess(runEngine(engine, "show"));
      for (const option of ["-destroy", `-target=${address("web1")}`])
        await expectFailure(runEngine(engine, `plan -no-color ${option}`), "run_conn3x_shards_merge_first");
      rmSync(join(directory, ".terraform.lock.hcl"));
    }
    await writeBackend();
    await expectFailure(attempt("init -migrate-state"), "cannot be copied to another backend");
  });

  it("plans no change after a split, a move or a rename, and destroys what is removed", async () => {
    const handler = `step "site" {\nfile {\npath = "${directory}/\${host.name}.conf"\ncontent = ""\n}\nnotify = [handler.reload]\n}
      handler "reload" {\nrun_on = "web1"\ncommand {\nrun = "true"\n}\n}\n`;
    const edit = (from: string, to: string) =>
      write(
        "main.circuit.hcl",
        readFileSync(join(directory, "main.circuit.hcl"), "utf8").replace(from, () => to),
      );
    edit('step "motd"', `${handler}step "motd"`);
    await conn3x("apply -auto-approve");
    addFleetBlock();
    await expectFailure(attempt("plan -local"), "conn3x shards split");
    await conn3x("shards split");
    await conn3x("plan -local -detailed-exitcode");
    edit('zone = "default"', 'zone = "dmz"');
    await expectFailure(attempt("plan -local"), "conn3x shards move web2 dmz-1");
    await conn3x("shards move web2 dmz-1");
    await conn3x("plan -local -detailed-exitcode");
    edit(handler, "moved {\nfrom = host.web3\nto = host.web4\n}\n");
    edit("web3 = {", "web4 = {");
    await conn3x("apply -local -auto-approve");
    expect(await conn3x("state list")).toBe(["web1", "web2", "web4"].map(address).join("\n"));
  });
});
