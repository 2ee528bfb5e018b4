/**
 * Tests the `ssh` argument, through which the steps of a module and hand-written resources share a login. A local
 * directory acts as the host.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { reusedProgram as program } from "../support/program.ts";
import { findEngines, withTitles } from "./engine.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";
import type { Workspace } from "./workspace.ts";

const open = providerWorkspaces();

const file = (name: string, more = "") => `step "${name}" {
  file {
    path    = "\${path.cwd}/${name}-\${host.name}"
    content = "x"
  }
  ${more}
}`;

const modules = {
  "outer/outer.circuit.hcl": `variable "target" {
  type = any
}
circuit "outer" {
  ${file("plain", "notify = [handler.log]")}
  ${file("own", 'ssh {\n keepalive = 7\n proxy_jump = "none"\n}')}
  ${file("delegated", "run_on = var.target")}
  module "inner" {
    source = "../inner"
  }
  handler "log" {
    command {
      run = "echo ran >>\${path.cwd}/handler.log"
    }
  }
}
output "port" {
  value = conn3x_file.outer__plain["a"].ssh.port
}`,
  "inner/inner.circuit.hcl": `circuit "inner" {\nssh {\nretries = 3\n}\n${file("nested")}\n}`,
};

const root = (user: string, target: string, outside = "") => ({
  "main.circuit.hcl": `circuit "web" {
  hosts = { a = { address = "a", port = 2222, bastion = [{ address = "jump", port = 23 }] } }
  ssh {
    transport = "local"
    become_user = ${user}
  }
  module "outer" {
    source = "./outer"
    target = ${target}
  }
}
output "port" {
  value = module.web__outer.port
}
${outside}`,
});

interface StoredInstance {
  attributes: { ssh: unknown };
}

function readState({ directory }: Workspace) {
  const state = JSON.parse(readFileSync(join(directory, "terraform.tfstate"), "utf8")) as {
    resources: { name: string; instances: StoredInstance[] }[];
  };
  return state;
}

const withoutNulls = (value: unknown): unknown =>
  JSON.parse(JSON.stringify(value, (_, inner) => inner ?? undefined));

async function conn3x({ directory }: Workspace, ...args: readonly string[]): Promise<string> {
  const { status, stdout, stderr } = await program.run(args, {
    cwd: directory,
    env: { TF_CLI_CONFIG_FILE: "/dev/null" },
  });
  expect(status, stdout + stderr).toBe(0);
  return stdout + stderr;
}

async function direct(workspace: Workspace, ...args: readonly string[]): Promise<string> {
  const { status, stdout, stderr } = await workspace.run([...args, "-no-color"]);
  expect(status, stdout + stderr).toBe(0);
  return stdout + stderr;
}

describe.each(withTitles(findEngines()))("%s", { timeout: 600_000 }, (_, engine) => {
  async function compile(files: Readonly<Record<string, string>>): Promise<Workspace> {
    const workspace = open(engine, { ...modules, ...files });
    await conn3x(workspace, "compile");
    await direct(workspace, "get");
    return workspace;
  }
  const secretUser = 'sensitive("hush")';

  test("stores the same logins as the embedded engine, and hides a sensitive setting", async () => {
    const workspace = await compile(root(secretUser, '{ address = "b" }'));
    expect(await conn3x(workspace, "apply", "-auto-approve")).not.toContain("hush");
    const shared = { transport: "local", become_user: "hush", bastion: [] };
    const host = { ...shared, address: "a", port: 2222 };
    const bastion = [{ address: "jump", port: 23 }];
    const logins = readState(workspace)
      .resources.filter(({ name }) => !name.endsWith("__steps"))
      .map(({ name, instances }) => [name, withoutNulls(instances[0]!.attributes.ssh)]);
    expect(Object.fromEntries(logins)).toEqual({
      outer__plain: { ...host, bastion },
      outer__log: { ...host, bastion },
      outer__own: { ...host, keepalive: 7, proxy_jump: "none" },
      outer__delegated: { ...shared, address: "b" },
      inner__nested: { ...host, bastion, retries: 3 },
    });
    await direct(workspace, "plan", "-detailed-exitcode");
    expect(await direct(workspace, "destroy", "-auto-approve")).not.toContain("hush");
  });

  test("applies an unknown setting, also with run_on", async () => {
    const account = 'resource "terraform_data" "account" {\n  input = "deploy"\n}\n';
    const workspace = await compile(root("terraform_data.account.output", '"a"', account));
    const shown = await direct(workspace, "apply", "-auto-approve");
    expect(shown.match(/user += \(known after apply\)/g)).toHaveLength(5);
    expect(shown.match(/address += "a"/g)).toHaveLength(5);
    await direct(workspace, "plan", "-detailed-exitcode");
    await conn3x(workspace, "plan", `-engine=${engine.program}`, "-detailed-exitcode");
  });

  test("shares a login between hand-written resources, even if it is unknown, and hides its secrets", async () => {
    const resource = (name: string, login: string) =>
      `resource "conn3x_file" "${name}" {\npath = "\${path.cwd}/${name}"\ncontent = "x"\nssh = ${login}\n}\n`;
    const workspace = await compile({
      "main.tf": `locals {
  ssh  = { address = "a", transport = "local" }
  late = jsondecode(conn3x_file.shared.revision == "" ? "" : jsonencode({ ssh = local.ssh, hop = { address = "j" } }))
}
data "conn3x_facts" "a" {
  ssh = local.ssh
}
${resource("shared", "local.ssh")}
${resource("secret", 'merge(local.ssh, { password = "hush", bastion = [{ address = "j", password = "hush" }] })')}
${resource("sensitive", 'sensitive(merge(local.ssh, { become_user = "hush" }))')}
${resource("unknown", "local.late.ssh")}
${resource("hop", "merge(local.ssh, { bastion = [local.late.hop] })")}`,
    });
    for (const [first, second] of [
      [direct, conn3x],
      [conn3x, direct],
    ] as const) {
      expect(await first(workspace, "apply", "-auto-approve")).not.toContain("hush");
      await second(workspace, "plan", "-detailed-exitcode");
      expect(await second(workspace, "destroy", "-auto-approve")).not.toContain("hush");
    }
  });
});
