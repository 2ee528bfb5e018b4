/** Tests `terraform_remote_state` in the embedded engine with states that OpenTofu wrote. */
import { execFile } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { Client } from "pg";
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { startHttpStateServer } from "../../src/engine/testing/http-state-server.ts";
import { findPostgres, startPostgres } from "../../src/engine/testing/postgres.ts";
import { openSite, type Site } from "../integration/cli/site.ts";
import { reusedProgram as program } from "../support/program.ts";
import { findEngines, withTitles } from "./engine.ts";

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

const postgres = findPostgres();
const environment = { TF_CLI_CONFIG_FILE: "/dev/null", CHECKPOINT_DISABLE: "1" };
const localState = 'backend = "local"\nconfig = { path = "infra/terraform.tfstate" }';
let site: Site;

beforeEach(async () => {
  site = await openSite();
});
afterEach(() => site?.remove());

const conn3x = (...args: string[]) => program.run(args, { cwd: site.directory, env: environment });
const inSite = (path: string) => join(site.directory, path);

/** Writes a circuit whose hosts, login and file contents come from a remote state. */
const readFrom = (source: string, more = "") =>
  site.write(`${more}
data "terraform_remote_state" "infra" {
  ${source}
  defaults = { colour = "red", user = "nobody" }
}
locals {
  infra = data.terraform_remote_state.infra.outputs
}
circuit "web" {
  hosts           = local.infra.hosts
  on_host_removed = "forget"
  ssh {
    user             = local.infra.user
    private_key_file = "key"
    agent            = false
  }
  step "page" {
    file {
      path    = "${site.path("page")}"
      content = "\${local.infra.colour} \${host.vars.workers + 1}"
    }
  }
  step "token" {
    file {
      path    = "${site.path("token")}"
      content = local.infra.token
    }
  }
}
`);

describe.each(withTitles(findEngines().filter(({ name }) => name === "tofu")))("%s", (_, engine) => {
  const tofu = (cwd: string, ...args: string[]) =>
    promisify(execFile)(engine.program, args, { cwd, env: { ...process.env, ...environment } });

  /** Applies a configuration with a resource of another provider, and with outputs that describe the test host. */
  async function applyInfrastructure(settings = "", workspace?: string): Promise<void> {
    const { address, port, hostKey, user } = site.host;
    const directory = inSite("infra");
    mkdirSync(directory);
    writeFileSync(
      join(directory, "main.tf"),
      `terraform {\n${settings}\n}
resource "terraform_data" "machine" { input = "${address}" }
output "user" { value = "${user}" }
output "hosts" {
  value = {
    web1 = { address = terraform_data.machine.output, port = ${port}, host_key = "${hostKey}", groups = ["blue"], vars = { workers = 2 } }
  }
}
output "token" {
  value     = "t0ps3cret"
  sensitive = true
}`,
    );
    await tofu(directory, "init");
    if (workspace !== undefined) await tofu(directory, "workspace", "new", workspace);
    await tofu(directory, "apply", "-auto-approve");
  }

  const expectHosts = async () =>
    expect(await conn3x("hosts")).toMatchObject({
      status: 0,
      stdout: expect.stringMatching(/^web1 .* blue +web$/m),
    });

  test("applies a saved plan with the outputs that the plan has read, and hides sensitive ones", async () => {
    await applyInfrastructure();
    readFrom(localState);
    const files = readdirSync(inSite("infra"));
    const planned = await conn3x("plan", "-limit=blue", "-out=saved");
    expect(planned.status, planned.stderr).toBe(0);
    expect(readdirSync(inSite("infra"))).toEqual(files);
    rmSync(inSite("infra"), { recursive: true });
    const shown = await conn3x("show", "saved");
    for (const { stdout, stderr } of [planned, shown]) {
      expect(stdout).toContain("(sensitive)");
      expect(stdout + stderr).not.toContain("t0ps3cret");
    }
    expect(await conn3x("apply", "saved")).toMatchObject({ status: 0 });
    expect(["page", "token"].map((name) => readFileSync(site.path(name), "utf8"))).toEqual([
      "red 3",
      "t0ps3cret",
    ]);
    expect(await conn3x("plan")).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("Unable to find remote state"),
    });
  });

  test("starts a program from the outputs only if the data source is trusted", async () => {
    mkdirSync(inSite("infra"));
    writeFileSync(
      inSite("infra/main.tf"),
      `output "hosts" {
  value = tomap({ web1 = { address = "192.0.2.1", proxy_command = "touch started", host_key_checking = "off" } })
}
output "ssh" { value = { address = "192.0.2.1", exec_command = tolist(["touch", "started"]) } }
output "mixed" {
  value = {
    good    = { address = "192.0.2.1", vars = { transport = "local" } }
    trusts  = { address = "192.0.2.2", trusted_users = ["*"] }
    object  = { address = "192.0.2.3", bastion = { address = "192.0.2.9" } }
    address = "192.0.2.4"
    vars    = { address = "192.0.2.5", proxy_command = "touch started" }
  }
}
output "mail" { value = { transport = "smtp", proxy_command = null } }`,
    );
    await tofu(inSite("infra"), "apply", "-auto-approve");
    const run = async (consumer: string, settings = "", ...args: string[]) => {
      site.write(`data "terraform_remote_state" "infra" {\n${localState}\n${settings}\n}
locals { infra = data.terraform_remote_state.infra.outputs }\n${consumer}`);
      const { stdout, stderr } = await conn3x("plan", ...args);
      return (stdout + stderr).replace(/\s+/g, " ");
    };
    const file = 'path = "/a"\ncontent = "a"';
    const circuit = `circuit "web" {\nhosts = merge(local.infra.hosts)\non_host_removed = "forget"
step "a" {\nfile {\n${file}\n}\n}\n}`;
    const output = `output "kept" {
  value = "\${local.infra.mail.transport} \${local.infra.hosts.web1.host_key_checking == null}"\n}`;
    expect(await run(circuit)).toMatch(/proxy_command is not available.*data.terraform_remote_state.infra/);
    expect(await run(`resource "conn3x_file" "a" {\nssh = local.infra.ssh\n${file}\n}`)).toContain(
      "exec_command is not available",
    );
    const filtered = await run(output);
    expect(filtered).toContain("smtp true");
    expect(filtered).not.toContain("Warning");
    await run(circuit.replace("infra.hosts", "infra.mixed"));
    const listed = await conn3x("hosts", "-vars", "-json");
    expect(listed.status).toBe(1);
    expect(JSON.parse(listed.stdout)).toMatchObject({
      hosts: [{ host: "address" }, { host: "good", vars: { transport: "local" } }],
      diagnostics: [
        { host: "object", summary: "Invalid bastion list" },
        { host: "trusts", detail: expect.stringContaining("trusted_users is not available") },
        { host: "vars", detail: expect.stringContaining("proxy_command is not available") },
      ],
    });
    expect(existsSync(inSite("started"))).toBe(false);
    await run(circuit, "trusted = true");
    expect(existsSync(inSite("started"))).toBe(true);
    expect(await run(output, "trusted = true", `-engine=${engine.program}`)).toContain("smtp false");
  });

  test("fails only the hosts that have no address or invalid groups", async () => {
    mkdirSync(inSite("infra"));
    writeFileSync(
      inSite("infra/main.tf"),
      'output "hosts" { value = { a = { port = 22 }, b = { address = "192.0.2.1", groups = 3 } } }',
    );
    await tofu(inSite("infra"), "apply", "-auto-approve");
    site.write(`data "terraform_remote_state" "infra" {\n${localState}\n}
circuit "web" {
  hosts = merge(data.terraform_remote_state.infra.outputs.hosts, { c = { address = "localhost", transport = "local" } })
  on_host_removed = "forget"
  step "a" {\nfile {\npath = "${inSite("a")}"\ncontent = "a"\n}\n}\n}`);
    const { stdout, stderr } = await conn3x("plan", "-keep-going");
    expect((stdout + stderr).replace(/\s+/g, " ")).toMatch(/1 to create.*Skipped 2 failed hosts/);
  });

  test("rejects a list of hosts, whose positions would become their names", async () => {
    await applyInfrastructure();
    site.write(`data "terraform_remote_state" "infra" {\n${localState}\n}
circuit "web" {
  hosts           = keys(data.terraform_remote_state.infra.outputs.hosts)
  on_host_removed = "forget"
}`);
    expect((await conn3x("plan")).stderr).toContain('"hosts" must be a map, not a list');
  });

  test("provides the hosts and logins of run and fetch, and passes through to OpenTofu", async () => {
    await applyInfrastructure();
    readFrom(localState);
    expect(await conn3x("apply", "-auto-approve", `-engine=${engine.program}`)).toMatchObject({ status: 0 });
    expect(await conn3x("run", "-limit=blue", "--", `cat ${site.path("page")}`)).toMatchObject({
      status: 0,
      stdout: "web1: done\n  red 3\n",
    });
    expect(await conn3x("fetch", site.path("page"), "-out=out")).toMatchObject({ status: 0 });
    expect(readFileSync(join(inSite("out/web1"), site.path("page")), "utf8")).toBe("red 3");
  });

  test("sends a single GET to an HTTP backend, and nothing with -untrusted", async () => {
    const server = await startHttpStateServer();
    onTestFinished(server.close);
    await applyInfrastructure(`backend "http" {\n${server.settings}\n}`);
    readFrom(`backend = "http"\nconfig = {\n${server.settings}\n}`);
    server.requests.length = 0;
    expect(await conn3x("plan", "-untrusted")).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("Remote backend not allowed with -untrusted"),
    });
    expect(await conn3x("plan", "-no-exec")).toMatchObject({ status: 0 });
    expect(server.requests.map(({ method }) => method)).toEqual(["GET"]);
  });

  test("does not read the file of -state with -untrusted", async () => {
    const path = inSite("pulled.tfstate");
    const outputs = { password: { value: "secret", type: "string", sensitive: true } };
    writeFileSync(
      path,
      JSON.stringify({
        version: 4,
        terraform_version: "1.9.0",
        serial: 1,
        lineage: "a",
        outputs,
        resources: [],
      }),
    );
    mkdirSync(inSite("checkout"));
    writeFileSync(
      inSite("checkout/main.tf"),
      `data "terraform_remote_state" "own" {\nbackend = "local"\nconfig = { path = "${path}" }\n}`,
    );
    expect(await conn3x("-chdir=checkout", "plan", "-untrusted", `-state=${path}`)).toMatchObject({
      status: 1,
      stderr: expect.stringMatching(/outside\s+the\s+checkout/),
    });
  });

  test.runIf(postgres)("reads a locked workspace from PostgreSQL, and creates no schema", async () => {
    const server = await startPostgres(postgres!);
    const client = new Client(server.connection);
    onTestFinished(() => client.end().then(server.close));
    await client.connect();
    const connection = `conn_str = "${server.connection}"`;
    await applyInfrastructure(`backend "pg" { ${connection} }`, "prod");
    await client.query("SELECT pg_advisory_lock(id) FROM terraform_remote_state.states");
    readFrom(`backend = "pg"\nworkspace = "prod"\nconfig = { ${connection} }`);
    await expectHosts();
    readFrom(`backend = "pg"\nconfig = { ${connection}, schema_name = "other" }`);
    expect((await conn3x("hosts")).stderr).toContain("Unable to find remote state");
    expect((await client.query("SELECT 1 FROM pg_namespace WHERE nspname = 'other'")).rows).toEqual([]);
  });

  test("decrypts a state with the method in remote_state_data_sources", async () => {
    const encryption = (target: string) => `encryption {
      key_provider "pbkdf2" "main" { passphrase = "correct horse battery staple" }
      method "aes_gcm" "main" { keys = key_provider.pbkdf2.main }
      ${target}
    }`;
    const method = "{ method = method.aes_gcm.main }";
    const readWith = (block: string) =>
      readFrom(
        localState,
        `terraform {\n${encryption(`remote_state_data_sources {\n${block} ${method}\n}`)}\n}`,
      );
    await applyInfrastructure(encryption(`state ${method}`));
    for (const block of ["default", 'remote_state_data_source "infra"']) {
      readWith(block);
      await expectHosts();
    }
    readWith('remote_state_data_source "other"');
    expect((await conn3x("hosts")).stderr).toContain("State file is encrypted");
    const settings = encryption(`remote_state_data_sources {\ndefault ${method}\n}`);
    const env = { ...environment, TF_ENCRYPTION: settings.slice("encryption {".length, -1) };
    const untrusted = await program.run(["plan", "-untrusted"], { cwd: site.directory, env });
    expect(untrusted.stderr).toMatch(/not\s+decrypted\s+with\s+-untrusted/);
  });
});

test.each([
  ['backend = "gcs"', "Use -engine=tofu."],
  ['backend = "local"\nconfig = { paht = "x" }', 'Did you mean "path"?'],
  ['backend = "local"\nconfig = "x"', "The value must be an object."],
  ['backend = "local"\nworkspace = "../x"', "Invalid workspace name"],
])("rejects %j", async (source, message) => {
  readFrom(source);
  const { status, stderr } = await conn3x("plan");
  expect([status, stderr.replace(/\s+/g, " ")]).toEqual([1, expect.stringContaining(message)]);
});
