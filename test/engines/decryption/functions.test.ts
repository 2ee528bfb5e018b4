/** Deploys secrets from the functions that decrypt files, and checks where they do and do not appear. */
import { renameSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { bundleProvider } from "../../../provider/testing/bundle.ts";
import { findEngines, withTitles } from "../engine.ts";
import { openWorkspace } from "../workspace.ts";
import { createEncryptionTools, hasEncryptionTools, programs } from "./encryption-tools.ts";
import { allEngines, openSecretSite } from "./secret-site.ts";

vi.setConfig({ testTimeout: 240_000, hookTimeout: 120_000 });

const tools = createEncryptionTools();
let files: Record<string, string | Buffer>;
let withKey: Record<string, string>;
let recipient: string;

const failure = (message: string) => ({ status: 1, output: expect.stringContaining(message) });
const success = { status: 0, output: expect.any(String) };

async function openCircuit(engine: string) {
  const site = await openSecretSite(engine, files);
  const step = (name: string, settings: string) =>
    `step "${name}" {\n file {\n path = "${site.host.root}/${name}"\n ${settings}\n }\n }`;
  site.put(
    "child/main.circuit.hcl",
    `variable "token" { type = string }
circuit "child" {
  ${step("module", `secret_content = "\${var.token} \${provider::conn3x::age("\${path.module}/../key.age")}"`)}
}`,
  );
  site.write(`variable "vault_password" {
  type      = string
  ephemeral = true
  default   = ""
}
locals {
  secrets = provider::conn3x::sops("secrets.yaml")
}
circuit "web" {
  ${site.login()}
  ${step("plain", 'content = "public"')}
  ${step("local", "secret_content = local.secrets.db.password")}
  ${step("vault", 'secret_content = yamldecode(provider::conn3x::ansible_vault("vault.yml", var.vault_password)).a')}
  module "child" {
    source = "./child"
    token  = provider::conn3x::sops("secrets.yaml").token
  }
}`);
  return { ...site, step };
}

describe.runIf(hasEncryptionTools)("the functions that decrypt files", () => {
  beforeAll(() => {
    const key = tools.createKey();
    recipient = key.recipient;
    withKey = { SOPS_AGE_KEY: key.identity, TF_VAR_vault_password: "vault-HUSH" };
    files = {
      "secrets.yaml": tools.sops(
        "a.yaml",
        "db: { password: db-HUSH }\ntoken: token-HUSH",
        "--age",
        recipient,
      ),
      "key.age": tools.age("age-HUSH", "-r", recipient),
      "vault.yml": tools.ansibleVault("vault-HUSH", "encrypt", "--output=-", tools.write("a", "a: a-HUSH")),
    };
  });

  for (const [title, engine] of allEngines) {
    test(`${title} deploys write-only secrets without storing them`, async () => {
      const { conn3x, readHostFile, findLeaks } = await openCircuit(engine);
      expect(await conn3x(withKey, "plan", "-out=saved")).toEqual(success);
      expect(await conn3x(withKey, "apply", "-log=log", "saved")).toEqual(success);
      expect(["local", "vault", "module"].map(readHostFile)).toEqual([
        "db-HUSH",
        "a-HUSH",
        "token-HUSH age-HUSH",
      ]);
      expect(findLeaks()).toEqual([]);
    });

    test(`${title} hides the results, and masks them in a program's output`, async () => {
      const { conn3x, write, login, step, findLeaks } = await openCircuit(engine);
      const secret = 'provider::conn3x::sops("secrets.yaml").token';
      write(`output "a" { value = ${secret} }`);
      expect(await conn3x(withKey, "plan")).toEqual(failure("refers to sensitive values"));
      const validate = 'validate = "cut -d= -f2 %s >&2; exit 3"';
      write(`circuit "web" {\n${login()}\n${step("a", `content = "a=\${${secret}}"\n${validate}`)}\n}`);
      expect(await conn3x(withKey, "apply", "-auto-approve")).toEqual(failure("sensitive value"));
      expect(findLeaks()).not.toContain("output");
    });

    test(`${title} masks an ordinary word of the file in a result only if a step uses it as a secret`, async () => {
      const { conn3x, write, put, login, step, readHostFile } = await openCircuit(engine);
      put(
        "secrets.yaml",
        tools.sops("a.yaml", "user: postgres\nweak: sunshine\ntoken: token-HUSH", "--age", recipient),
      );
      const apply = (printed: string) => {
        write(`locals { secrets = provider::conn3x::sops("secrets.yaml") }
circuit "web" {
  ${login()}
  ${step("weak", 'secret_content = "a=${local.secrets.weak}"')}
  ${step("user", "content = nonsensitive(local.secrets.user)")}
  step "print" {
    query { run = "printf ${printed} | rev" }
  }
  ${step("copy", "content = step.print.stdout")}
}`);
        return conn3x(withKey, "apply", "-auto-approve");
      };
      const reverse = (text: string) => [...text].reverse().join("");
      expect(await apply(reverse("/var/lib/postgresql"))).toEqual(success);
      expect(readHostFile("copy")).toBe("/var/lib/postgresql");
      for (const secret of ["sunshine", "token-HUSH"])
        expect(await apply(reverse(secret))).toEqual(failure("It contains a secret"));
    });
  }

  test("the embedded engine validates without a key, and explains why a plan fails", async () => {
    const { conn3x, put } = await openCircuit("embedded");
    expect(await conn3x({}, "validate")).toEqual(success);
    expect(await conn3x({}, "plan", "-step=local")).toEqual(failure("secrets.yaml: no age key was found"));
    expect(await conn3x({ ...withKey, TF_VAR_vault_password: "other" }, "plan")).toEqual(
      failure("the password is wrong"),
    );
    put("secrets.yaml", tools.sops("a.yaml", "db: { pasword: x }\ntoken: y", "--age", recipient));
    expect(await conn3x({}, "validate")).toEqual(failure("Unsupported attribute"));
  });

  test("the embedded engine needs no key for steps that use no secret", async () => {
    const { conn3x, readHostFile } = await openCircuit("embedded");
    expect(await conn3x({}, "apply", "-auto-approve", "-step=plain")).toEqual(success);
    expect(readHostFile("plain")).toBe("public");
    expect(
      await conn3x({ SOPS_AGE_KEY: withKey.SOPS_AGE_KEY! }, "apply", "-auto-approve", "-step=local"),
    ).toEqual(success);
    expect(await conn3x({}, "plan", "-step=plain")).toEqual(success);
  });

  test("the other commands work without any key", async () => {
    const { conn3x } = await openCircuit("embedded");
    expect(await conn3x(withKey, "apply", "-auto-approve")).toEqual(success);
    for (const command of [
      "lint",
      "graph",
      "compile",
      "init",
      "output",
      "show",
      "history",
      "state list -limit=web1",
    ])
      expect(await conn3x({}, ...command.split(" ")), command).toEqual(success);
    expect(await conn3x({}, "destroy", "-auto-approve")).toEqual(success);
  });

  test("-untrusted plans with unknown values, even if the key is available", async () => {
    const { conn3x, put, directory, findLeaks } = await openCircuit("embedded");
    expect(await conn3x(withKey, "apply", "-auto-approve")).toEqual(success);
    const state = join(tools.directory, "state.json");
    renameSync(join(directory, "terraform.tfstate"), state);
    put("leak.tf", 'output "leak" { value = nonsensitive(local.secrets.token) }');
    const { status, output } = await conn3x(withKey, "plan", "-untrusted", `-state=${state}`, "-out=saved");
    expect(status, output).toBe(0);
    expect(output).toContain("leak = (known after apply)");
    expect(findLeaks()).toEqual([]);
  });

  test("-no-exec forbids the sops program, but not age keys", async () => {
    const { conn3x, put } = await openCircuit("embedded");
    const env = { ...withKey, PATH: dirname(programs.sops!) };
    expect(await conn3x(env, "plan", "-no-exec")).toEqual(success);
    put("secrets.yaml", encryptForGroups("db: { password: a }\ntoken: b"));
    expect(await conn3x(env, "plan", "-no-exec")).toEqual(failure("Conn3x cannot start sops"));
    expect(await conn3x(env, "plan")).toEqual(success);
  });

  function encryptForGroups(text: string): string {
    const key_groups = [{ age: [recipient] }, { age: [recipient, tools.createKey().recipient] }];
    tools.write("rules.yaml", JSON.stringify({ creation_rules: [{ key_groups }] }));
    return tools.run("sops", ["--config=rules.yaml", "--encrypt", tools.write("a.yaml", text)]).toString();
  }

  test.each(withTitles(findEngines()))("plain %s decrypts in the provider", async (_, engine) => {
    const { conn3x, put, directory, readHostFile, findLeaks } = await openCircuit("embedded");
    const provider = await bundleProvider("provider/main.ts");
    onTestFinished(() => rmSync(provider.directory, { recursive: true, force: true }));
    put("secrets.yaml", encryptForGroups("db: { password: db-HUSH }\ntoken: token-HUSH"));
    expect(await conn3x({}, "compile")).toEqual(success);
    const open = (environment: NodeJS.ProcessEnv) =>
      openWorkspace({ engine, provider, files: {}, directory, environment });
    expect(await open({}).run(["get"])).toMatchObject({ status: 0 });
    expect(await open({}).run(["validate"])).toMatchObject({ status: 0 });
    const workspace = open({ ...withKey, PATH: `${process.env.PATH}:${dirname(programs.sops!)}` });
    expect(await workspace.run(["plan", "-out=saved"])).toMatchObject({ status: 0 });
    expect(await workspace.apply("saved")).toMatchObject({ status: 0 });
    expect(["local", "vault", "module"].map(readHostFile)).toEqual([
      "db-HUSH",
      "a-HUSH",
      "token-HUSH age-HUSH",
    ]);
    expect(findLeaks()).toEqual([]);
  });
});
