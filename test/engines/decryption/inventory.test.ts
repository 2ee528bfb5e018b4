/** Reads an inventory with vaulted data through one call, and checks which values are sensitive in each engine. */
import { readFileSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { bundleProvider } from "../../../provider/testing/bundle.ts";
import { startDemoHost } from "../../../src/host/demo/demo-host.ts";
import { jinjaInventory } from "../../../src/host/inventory/testing/jinja-inventory.ts";
import { findEngines, withTitles } from "../engine.ts";
import { openWorkspace } from "../workspace.ts";
import { allEngines, openSecretSite } from "./secret-site.ts";

vi.setConfig({ testTimeout: 240_000 });

const withPassword = { TF_VAR_vault_password: "fixture" };
const failure = (message: string) => ({ status: 1, output: expect.stringContaining(message) });
const success = { status: 0, output: expect.any(String) };

/** The host accepts only the vaulted password. Every vaulted value contains `hunter2`. */
async function openCircuit(engine: string) {
  const host = await startDemoHost({ password: "hunter2-db" });
  onTestFinished(() => host.close());
  const site = await openSecretSite(engine, {
    "inventory/hosts": `web1 ansible_host=${host.address} ansible_port={{port}} port=${host.port} ansible_user=${host.user}
unused ansible_user={{missing}}`,
    "inventory/group_vars/all/vault.yml": readFileSync(join(jinjaInventory, "../group_vars/all/vault.yml")),
    "inventory/group_vars/all/main.yml": `later: "{{ ansible_fqdn | default('a') }}"
ansible_password: "{{ vault_db_password }}"
tier: web
overridden: public
db_password: "{{ vault_db_password }}"
users: [{ name: "{{ tier }}", token: "{{ vault_token }}" }]
deep: { a: { b: { c: { d: { open: 1, e: { open: 1, secret: "{{ vault_token }}" } } } } } }
`,
  });
  const step = (name: string, settings: string, more = "") =>
    `step "${name}" {\n${more}\n file {\n path = "${host.root}/${name}"\n ${settings}\n }\n }`;
  site.put(
    "child/main.circuit.hcl",
    `circuit "child" {\n${step("module", "secret_content = host.vars.overridden")}\n}`,
  );
  const write = (steps: string, options = "") =>
    site.write(`variable "vault_password" {
  type      = string
  sensitive = true
  ephemeral = true
}
locals {
  inventory = provider::conn3x::ansible_inventory("inventory", { vault_password = var.vault_password${options} })
}
circuit "web" {
  hosts = { for name, host in local.inventory : name => host if name == "web1" }
  ssh {
    host_key = "${host.hostKey}"
    agent    = false
  }
  ${steps}
}`);
  site.put(
    "outputs.tf",
    `output "public" {
  value = [for vars in [local.inventory.web1.vars] : [vars.tier, vars.users[0].name, vars.deep.a.b.c.d.open]][0]
}
output "sensitive" {
  value = [for vars in [local.inventory.web1.vars] : alltrue([for value in [
    vars.db_password, vars.overridden, vars.users[0].token, vars.deep.a.b.c.d.e.secret,
  ] : issensitive(value)])][0]
}`,
  );
  write(`${step("plain", "content = host.vars.tier")}
  ${step("loop", "secret_content = each.value.token", "for_each = { for user in host.vars.users : user.name => user }")}
  module "child" { source = "./child" }`);
  const expectDeployed = (): void => {
    const contents = ["plain", "loop", "module"].map((name) => readFileSync(join(host.root, name), "utf8"));
    expect(contents).toEqual(["web", "hunter2-web", "hunter2-overridden"]);
    expect(JSON.parse(readFileSync(join(site.directory, "terraform.tfstate"), "utf8")).outputs).toMatchObject(
      {
        public: { value: ["web", "web", 1] },
        sensitive: { value: true },
      },
    );
    expect([...site.findLeaks("hunter2"), ...site.findLeaks("fixture")]).toEqual([]);
  };
  return { ...site, step, write, expectDeployed };
}

for (const [title, engine] of allEngines) {
  test(`${title} marks only vaulted values, and logs in with a vaulted password`, async () => {
    const { conn3x, expectDeployed } = await openCircuit(engine);
    expect(await conn3x(withPassword, "plan", "-out=saved")).toEqual(success);
    expect(await conn3x(withPassword, "show", "-json", "saved")).toEqual(success);
    expect(await conn3x(withPassword, "apply", "-log=log", "saved")).toEqual(success);
    expectDeployed();
  });
}

test("explains a wrong password and an unevaluated variable", async () => {
  const { conn3x, write, step, findLeaks } = await openCircuit("embedded");
  expect(await conn3x({}, "validate")).toEqual(success);
  expect(await conn3x({ TF_VAR_vault_password: "hunter2" }, "plan")).toEqual(
    failure("vault_password is wrong"),
  );
  write(step("a", 'content = try("a=${host.vars.later}", "default")'));
  expect(await conn3x(withPassword, "plan")).toEqual(failure('main.yml:1: "later" needs "ansible_fqdn"'));
  expect(findLeaks("hunter2")).toEqual([]);
});

test("-untrusted decrypts nothing, even with the password", async () => {
  const { conn3x, put, directory, write, step, findLeaks } = await openCircuit("embedded");
  write(step("a", "secret_content = host.vars.db_password"), ", skip_vaulted = true");
  expect(await conn3x(withPassword, "apply", "-auto-approve")).toEqual(success);
  const state = `${directory}.tfstate`;
  renameSync(join(directory, "terraform.tfstate"), state);
  onTestFinished(() => rmSync(state));
  put("outputs.tf", 'output "leak" { value = nonsensitive(local.inventory.web1.vars.db_password) }');
  const { status, output } = await conn3x(withPassword, "plan", "-untrusted", `-state=${state}`);
  expect(status, output).toBe(0);
  expect(output).toContain("leak = (known after apply)");
  expect(findLeaks("hunter2")).toEqual([]);
});

test.each(withTitles(findEngines()))("plain %s marks only vaulted values", async (_, engine) => {
  const { conn3x, directory, write, step, expectDeployed } = await openCircuit("embedded");
  const provider = await bundleProvider("provider/main.ts");
  onTestFinished(() => rmSync(provider.directory, { recursive: true, force: true }));
  expect(await conn3x({}, "compile")).toEqual(success);
  const workspace = openWorkspace({ engine, provider, files: {}, directory, environment: withPassword });
  for (const command of [["get"], ["validate"], ["plan", "-out=saved"]])
    expect(await workspace.run(command)).toMatchObject({ status: 0 });
  expect(JSON.stringify(await workspace.run(["show", "-json", "saved"]))).not.toContain("hunter2");
  expect(await workspace.apply("saved")).toMatchObject({ status: 0 });
  expectDeployed();
  for (const encode of ["jsonencode", "yamlencode"]) {
    write(step("a", `content = ${encode}([host.vars.later])`));
    expect(await conn3x({}, "compile")).toEqual(success);
    expect(JSON.stringify(await workspace.run(["plan"]))).toContain("group_vars/all/main.yml:1:");
  }
});
