/** Tests how `trusted_users` and `trusted_groups` reach the scripts of a step. A local directory acts as the host. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { reusedProgram as program } from "../support/program.ts";
import { findEngines, withTitles } from "./engine.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";

const open = providerWorkspaces();

const log = (name: string) =>
  `echo ${name} \${host.name} $c3x_trusted_users/$c3x_trusted_groups >>\${path.cwd}/log`;

const step = (name: string, more = "") => `step "${name}" {
  custom {
    name   = "${name}-\${host.name}"
    read   = "test -e \${path.cwd}/${name}-\${host.name}"
    create = "touch \${path.cwd}/${name}-\${host.name}; ${log(name)}"
    delete = "rm \${path.cwd}/${name}-\${host.name}; ${log(name)}"
  }
  ${more}
}`;

const root = (user: string, group: string, members = "") => `provider "conn3x" {
  ssh { trusted_groups = ["${group}"] }
}
locals {
  login = { transport = "local" }
}
circuit "web" {
  hosts         = { a = { address = "a", trusted_users = ["host", 33] }, b = "b" }
  ssh           = local.login
  trusted_users = toset(["${user}"])
  ${step("first", 'trusted_users = ["first"]')}
  ${step("plain")}
  module "inner" {
    source        = "./inner"
    trusted_users = ["call-\${host.name}"]
  }
  ${members}
}`;

describe.each(withTitles(findEngines()))("%s", { timeout: 600_000 }, (_, engine) => {
  test.each(["embedded", "direct"])("adds up the trusted accounts, also for a removal (%s)", async (mode) => {
    const workspace = open(engine, { "inner/inner.circuit.hcl": `circuit "inner" {\n${step("nested")}\n}` });
    const conn3x = (args: readonly string[]) =>
      program.run(args, { cwd: workspace.directory, env: { TF_CLI_CONFIG_FILE: "/dev/null" } });
    async function apply(text: string): Promise<readonly string[]> {
      workspace.write("main.circuit.hcl", text);
      workspace.write("log", "");
      if (mode === "direct") await conn3x(["compile"]).then(() => workspace.run(["get"]));
      const args = ["apply", "-auto-approve", "-no-color"];
      const { status, stdout, stderr } = await (mode === "direct" ? workspace.run(args) : conn3x(args));
      expect(status, stdout + stderr).toBe(0);
      return readFileSync(join(workspace.directory, "log"), "utf8").trim().split("\n").sort();
    }

    expect(await apply(root("old", "g1", step("removed", 'trusted_groups = ["own"]')))).toEqual([
      "first a 33:first:host:old/g1",
      "first b first:old/g1",
      "nested a 33:call-a:host:old/g1",
      "nested b call-b:old/g1",
      "plain a 33:host:old/g1",
      "plain b old/g1",
      "removed a 33:host:old/g1:own",
      "removed b old/g1:own",
    ]);
    // OpenTofu gives a removal only the stored settings and those of the provider.
    const users = mode === "direct" ? "old" : "new:old";
    expect(await apply(root("new", "g2"))).toEqual([
      `removed a 33:host:${users}/g2:own`,
      `removed b ${users}/g2:own`,
    ]);
  });
});
