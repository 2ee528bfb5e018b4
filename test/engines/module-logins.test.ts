/**
 * Tests `ssh_settings`, through which a compiled module passes its caller's login to its steps. A local directory acts
 * as the host.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { bundleProgram, type Program } from "../support/program.ts";
import { findEngines, withTitles } from "./engine.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";
import type { Workspace } from "./workspace.ts";

let program: Program;
beforeAll(async () => {
  program = await bundleProgram();
}, 120_000);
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
  value = conn3x_file.outer__plain["a"].ssh_settings.port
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

type Login = Readonly<Record<string, unknown>>;

interface StoredInstance {
  attributes: { ssh: Login | null; ssh_settings?: Login | null; revision: string };
  sensitive_attributes: { value: unknown }[][];
}

function readState({ directory }: Workspace) {
  const state = JSON.parse(readFileSync(join(directory, "terraform.tfstate"), "utf8")) as {
    resources: { name: string; instances: StoredInstance[] }[];
  };
  return { state, instances: state.resources.flatMap(({ instances }) => instances) };
}

const withoutNulls = (value: unknown): unknown =>
  JSON.parse(JSON.stringify(value, (_, inner) => inner ?? undefined));

/** Rewrites the state as it is stored for resources that have an `ssh` block. */
function storeAsBlocks(workspace: Workspace): void {
  const { state, instances } = readState(workspace);
  for (const { attributes, sensitive_attributes } of instances) {
    attributes.ssh = { ...attributes.ssh_settings, bastion: attributes.ssh_settings!.bastion ?? [] };
    delete attributes.ssh_settings;
    for (const [first] of sensitive_attributes) if (first!.value === "ssh_settings") first!.value = "ssh";
  }
  workspace.write("terraform.tfstate", JSON.stringify(state));
}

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
    const shared = { transport: "local", become_user: "hush" };
    const host = { ...shared, address: "a", port: 2222 };
    const bastion = [{ address: "jump", port: 23 }];
    const logins = readState(workspace).state.resources.map(({ name, instances }) => [
      name,
      withoutNulls(instances[0]!.attributes.ssh_settings),
    ]);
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

  test.each(["null", '"a"'])("applies an unknown setting with run_on = %s", async (target) => {
    const account = 'resource "terraform_data" "account" {\n  input = "deploy"\n}\n';
    const workspace = await compile(root("terraform_data.account.output", target, account));
    const shown = await direct(workspace, "apply", "-auto-approve");
    expect(shown.match(/user += \(known after apply\)/g)).toHaveLength(5);
    expect(shown.match(/address += "a"/g)).toHaveLength(5);
    await direct(workspace, "plan", "-detailed-exitcode");
    await conn3x(workspace, "plan", `-engine=${engine.program}`, "-detailed-exitcode");
  });

  test("keeps revisions and runs no handler if the state has ssh blocks", async () => {
    const workspace = await compile(root(secretUser, "null"));
    expect(await direct(workspace, "apply", "-auto-approve")).not.toContain("hush");
    await conn3x(workspace, "plan", "-detailed-exitcode");
    const readObjects = () => readState(workspace).instances.map(({ attributes }) => attributes.revision);
    const revisions = readObjects();
    for (const apply of [
      () => direct(workspace, "apply", "-auto-approve"),
      () => conn3x(workspace, "apply", "-auto-approve"),
    ]) {
      storeAsBlocks(workspace);
      await conn3x(workspace, "plan", "-detailed-exitcode");
      expect(await apply()).not.toContain("hush");
      expect(readObjects()).toEqual(revisions);
      await direct(workspace, "plan", "-detailed-exitcode");
    }
    expect(readFileSync(join(workspace.directory, "handler.log"), "utf8")).toBe("ran\n");
  });
});
