/** Compares how the embedded engine merges override files with how OpenTofu and Terraform do. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { builtProgram } from "../support/program.ts";
import { findEngines, withTitles } from "./engine.ts";
import { barrierAddress } from "./json.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";
import type { Workspace } from "./workspace.ts";

const open = providerWorkspaces();
const conn3x = ({ directory }: Workspace, ...args: readonly string[]) =>
  builtProgram.run(args, { cwd: directory });

const file = (name: string, content: string): string =>
  `path = "\${abspath(path.root)}/${name}.txt"\ncontent = ${content}`;
const local = 'ssh = {\naddress = "localhost"\ntransport = "local"\n}';
const calledCircuit = (prefix: string): string =>
  `variable "text" { default = "default" }\ncircuit "inner" {\nstep "note" {\nfile {\n${file("inner", `"${prefix} \${var.text}"`)}\n}\n}\n}\n`;

const original = {
  "main.circuit.hcl": `
locals {
  hosts = { one = "localhost" }
  kept  = "kept"
}
circuit "web" {
  hosts = local.hosts
  ssh { transport = "local" }
  step "note" {
    file {
      ${file("note-${host.name}", '"original"')}
      mode = "0600"
    }
  }
  module "inner" {
    source = "./first"
    run_once = true
  }
}`,
  "first/main.circuit.hcl": calledCircuit("first"),
  "second/main.circuit.hcl": calledCircuit("second"),
  "plain/main.tf": 'variable "a" {}\nvariable "b" {}\noutput "both" { value = [var.a, var.b] }',
  "main.tf": `
terraform { required_version = "< 0.1" }
variable "port" { default = "80" }
variable "name" {
  type    = string
  default = "original"
}
module "plain" {
  source = "./plain"
  a      = 1
  b      = 2
}
resource "conn3x_file" "plain" {
  ${file("plain", "var.name")}
  ssh = {
    address = "unreachable.invalid"
    port    = 2222
  }
  lifecycle { create_before_destroy = true }
}
output "values" { value = "original" }
output "hidden" { value = local.kept }
`,
};

const overrides = {
  "a_override.tf": `
terraform { required_version = ">= 1.0" }
provider "conn3x" {}
locals { hosts = { one = "localhost", two = { address = "localhost", vars = { role = "new" } } } }
variable "port" { type = number }
variable "name" { default = "first" }
module "plain" { b = 3 }
module "web__inner" {
  source = "./second"
  text   = var.name
}
resource "conn3x_file" "plain" {
  count = 1
  depends_on = []
  ${local}
  lifecycle { ignore_changes = [content] }
}
resource "conn3x_file" "web__note" { content = "overridden on \${each.key}" }
output "hidden" { sensitive = true }
`,
  "override.tf.json": JSON.stringify({
    variable: { name: { default: "last" } },
    resource: { conn3x_file: { web__note: { mode: "0640" } } },
    output: { values: { value: ["${var.port}", "${module.plain.both}", "${local.kept}"] } },
  }),
};

interface ComparedPlan {
  readonly resource_changes: readonly { address: string; change: { after: Record<string, unknown> } }[];
  readonly output_changes: Record<string, { after: unknown; after_sensitive: unknown }>;
}

/** Returns the overridden login settings. */
function getEndpoint(after: Record<string, unknown>): readonly unknown[] {
  const { address, port, transport } = after.ssh as Record<string, unknown>;
  return [address, port, transport];
}

const summarise = ({ resource_changes, output_changes }: ComparedPlan) => ({
  ...Object.fromEntries(
    resource_changes
      .filter(({ address }) => !barrierAddress.test(address))
      .map(({ address, change: { after } }) => [address, [after.content, after.mode, getEndpoint(after)]]),
  ),
  ...Object.fromEntries(
    Object.entries(output_changes).map(([name, { after, after_sensitive }]) => [
      name,
      [after, after_sensitive],
    ]),
  ),
});

const condition = 'condition = var.name != ""\nerror_message = "Empty."';

describe.each(withTitles(findEngines()))("%s", (_, engine) => {
  test("plans the same values as the embedded engine", async () => {
    const workspace = open(engine, { ...original, ...overrides });
    expect(await conn3x(workspace, "compile")).toMatchObject({ status: 0 });
    const read = (name: string): string => readFileSync(join(workspace.directory, name), "utf8");
    expect(read("main.circuit.tf")).not.toMatch(/overridden|second/);
    await workspace.run(["get"]);
    const { plan, stderr } = await workspace.plan();
    expect(stderr).toBe("");
    const expected = summarise(plan as unknown as ComparedPlan);
    expect(expected).toMatchObject({
      'conn3x_file.web__note["two"]': ["overridden on two", "0640", expect.anything()],
      'module.web__inner.conn3x_file.inner__note["one"]': ["second last", undefined, expect.anything()],
    });
    expect(await conn3x(workspace, "plan", "-plan-json=embedded.json")).toMatchObject({ status: 0 });
    expect(summarise(JSON.parse(read("embedded.json")))).toEqual(expected);
  });

  const invalidOverrides = [
    ["a missing variable", 'variable "other" {}', "missing-override-base"],
    ["a missing local value", "locals { other = 1 }", "missing-override-base"],
    ["a missing output", 'output "other" { value = 1 }', "missing-override-base"],
    ["a missing module", 'module "other" { source = "./plain" }', "missing-override-base"],
    ["a missing step", 'resource "conn3x_file" "web__other" {}', "missing-override-base"],
    ["a missing provider alias", 'provider "conn3x" { alias = "other" }', "missing-override-base"],
    ["depends_on", 'output "values" { depends_on = [module.plain] }', "unsupported-override"],
    ["a validation", `variable "name" {\nvalidation {\n${condition}\n}\n}`, "unsupported-override"],
    [
      "a precondition",
      `resource "conn3x_file" "plain" {\nlifecycle {\nprecondition {\n${condition}\n}\n}\n}`,
      "unsupported-override",
    ],
    ["a check", `check "c" {\nassert {\n${condition}\n}\n}`, "unsupported-override"],
    ["a move", "moved {\nfrom = conn3x_file.old\nto = conn3x_file.plain\n}", "unsupported-override"],
    [
      "a removal",
      "removed {\nfrom = conn3x_file.old\nlifecycle { destroy = false }\n}",
      "unsupported-override",
    ],
    ["an import", 'import {\nto = conn3x_file.plain[0]\nid = "/a"\n}', "unsupported-override"],
  ] as const;

  test("rejects the same overrides as the embedded engine", { timeout: 180_000 }, async () => {
    const workspace = open(engine, { ...original, ...overrides });
    await conn3x(workspace, "compile");
    await workspace.run(["get"]);
    for (const [title, text, code] of invalidOverrides) {
      workspace.write("z_override.tf", `${text}\n`);
      const { status, stderr } = await workspace.run(["validate", "-no-color"]);
      expect([status, stderr], title).toEqual([1, expect.stringContaining("on z_override.tf line")]);
      const { diagnostics } = JSON.parse((await conn3x(workspace, "validate", "-json")).stdout);
      expect(diagnostics, title).toMatchObject([{ code, range: { filename: "z_override.tf" } }]);
    }
  });
});
