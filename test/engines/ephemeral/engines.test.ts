/**
 * Tests ephemeral resources and login secrets from Vault and sops with every engine. The host accepts only the password,
 * so a login proves that the secret reached the provider's configuration without a dependency cycle.
 */

import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { type DemoHost, startDemoHost } from "../../../src/host/demo/demo-host.ts";
import { followPage } from "../../integration/cli/follow-page.ts";
import type { Program } from "../../support/program.ts";
import { reusedProgram } from "../../support/program.ts";
import { readUnpacked } from "../../support/secret-traces.ts";
import { applyWith, type Runner } from "../apply-with.ts";
import { findEngines, withTitles } from "../engine.ts";
import { findTestProgram } from "../programs.ts";
import { providerWorkspaces } from "../provider-workspaces.ts";
import type { Workspace } from "../workspace.ts";
import { createAppRole, rootToken, startVault, type VaultServer } from "./vault-server.ts";

const [vaultProgram, sops, age, ageKeygen, ansibleVault] = (
  ["vault", "sops", "age", "age-keygen", "ansible-vault"] as const
).map(findTestProgram);
const engines = findEngines();
const lacksPrograms = [vaultProgram, sops, age, ageKeygen, ansibleVault, engines[0]].includes(undefined);
const password = "planted-login-password";
const open = providerWorkspaces();
let program: Program;
let vault: VaultServer;
let host: DemoHost;
let keys: string;
let environment: Readonly<Record<string, string>>;
let recipient: string;
let sopsFile: string;
let role: { roleId: string; secretId: string };

const run = (file: string | undefined, args: readonly string[], input = "") =>
  execFileSync(file!, args, { input, encoding: "utf8", stdio: "pipe", cwd: keys });

const circuit = (secret: string, steps: string, name = "web") => `circuit "${name}" {
  ${name === "web" ? "" : "concurrent = true"}
  hosts = { a = { address = "127.0.0.1", port = ${host.port} }, b = { address = "127.0.0.1", port = ${host.port} } }
  ssh {
    user     = "${host.user}"
    host_key = "${host.hostKey}"
    password = ${secret}
  }
  ${steps}
}
`;

const file = (name: string, content: string) => `step "${name}" {
  file {
    path           = "\${path.cwd}/out/${name}-\${host.name}"
    secret_content = ${content}
  }
}
`;

const vaultSecret = (name: string, body = `path = "app/${name}"`) =>
  `ephemeral "conn3x_vault_secret" "${name}" {\n${body}\n}\n`;

const readOutput = ({ directory }: Workspace, name: string) =>
  readFileSync(join(directory, "out", name), "utf8");

/** Returns the files that contain a secret, except for those that the steps wrote. */
const findLeaks = ({ directory }: Workspace): readonly string[] =>
  readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && entry.parentPath !== join(directory, "out"))
    .map((entry) => join(entry.parentPath, entry.name))
    .filter((path) => readUnpacked(path).includes("planted-"));

const conn3x = async ({ directory }: Workspace, ...args: readonly string[]) => {
  const { status, stdout, stderr } = await program.run(args, { cwd: directory });
  expect(status, stdout + stderr).toBe(0);
  return stdout + stderr;
};

describe.skipIf(lacksPrograms)("ephemeral resources", () => {
  beforeAll(async () => {
    keys = mkdtempSync(join(tmpdir(), "conn3x-keys-"));
    [vault, host] = await Promise.all([startVault(vaultProgram!), startDemoHost({ password })]);
    environment = {
      VAULT_ADDR: vault.address,
      VAULT_TOKEN: rootToken,
      SOPS_AGE_KEY_FILE: join(keys, "key.txt"),
    };
    program = {
      ...reusedProgram,
      run: (args, options) =>
        reusedProgram.run(args, { ...options, env: { ...options?.env, ...environment } }),
    };
    role = await createAppRole(vault);
    run(ageKeygen, ["-o", "key.txt"]);
    recipient = run(ageKeygen, ["-y", "key.txt"]).trim();
    writeFileSync(
      join(keys, "plain.yaml"),
      `login: ${password}\napi: planted-sops-value\nsecret_id: ${role.secretId}\n`,
    );
    sopsFile = run(sops, ["encrypt", "--age", recipient, "plain.yaml"]);
    for (const [path, value] of [
      ["login", password],
      ["a", "planted-for-a"],
      ["b", "planted-for-b"],
    ])
      await vault.call("POST", `secret/data/app/${path}`, { data: { value } });
  }, 120_000);
  afterAll(async () => {
    vi.unstubAllEnvs();
    await Promise.all([vault?.stop(), host?.close()]);
    rmSync(keys, { recursive: true, force: true });
  });
  beforeEach(() => {
    for (const [name, value] of Object.entries(environment)) vi.stubEnv(name, value);
    vault.takeRequests();
  });

  describe.each(withTitles(engines))("%s", (_, engine) => {
    const start = (runner: Runner, files: Readonly<Record<string, string>> = {}) => {
      const workspace = open(engine, { "s.yaml": sopsFile, "out/.keep": "", ...files });
      return { workspace, apply: applyWith(program, engine, workspace, runner) };
    };

    test.for(["embedded", "plain"] as const)(
      "%s: logs in with a password from Vault, whose secret ID comes from sops",
      async (runner) => {
        const { workspace, apply } = start(runner);
        const login = `approle {\nrole_id = "${role.roleId}"\nsecret_id = local.secrets.secret_id\n}`;
        const text =
          'locals {\nsecrets = provider::conn3x::sops("s.yaml")\npassword = ephemeral.conn3x_vault_secret.login.data.value\n}\n' +
          vaultSecret("login", `path = "app/login"\n${login}`) +
          vaultSecret("hosts", `for_each = toset(["a", "b"])\npath = "app/\${each.key}"\n${login}`) +
          circuit("local.password", file("own", "ephemeral.conn3x_vault_secret.hosts[host.name].data.value"));
        expect(await apply(text)).not.toContain("planted-");
        expect([readOutput(workspace, "own-a"), readOutput(workspace, "own-b")]).toEqual([
          "planted-for-a",
          "planted-for-b",
        ]);
        expect(findLeaks(workspace)).toEqual([]);
        // Only the root token is left.
        expect((await vault.call("LIST", "auth/token/accessors")).data.keys).toHaveLength(1);
      },
    );

    test.for(["embedded", "driven"] as const)(
      "%s: refreshes and destroys with a password from a direct call of sops",
      async (runner) => {
        const { workspace, apply } = start(runner);
        const text = circuit(
          'provider::conn3x::sops("s.yaml").login',
          file("api", 'provider::conn3x::sops("s.yaml").api'),
        );
        await apply(text);
        expect(await apply(text)).toContain("No changes");
        expect(findLeaks(workspace)).toEqual([]);
        await apply(text, 0, "-destroy");
        expect(readdirSync(join(workspace.directory, "out"))).toEqual([".keep"]);
      },
    );

    test("passes a step's credential from Vault to the refresh", async () => {
      const { workspace, apply } = start("embedded");
      const step = `step "token" {
        command {
          run                = "printf %s \\"$TOKEN\\" >\${path.cwd}/out/token"
          unless             = "grep -qx \\"$TOKEN\\" \${path.cwd}/out/token"
          secret_environment = { TOKEN = ephemeral.conn3x_vault_secret.a.data.value }
        }
      }`;
      const text = vaultSecret("a") + circuit('provider::conn3x::sops("s.yaml").login', step);
      await apply(text);
      expect(readOutput(workspace, "token")).toBe("planted-for-a");
      const output = await apply(text);
      expect(output).toContain("No changes");
      expect(output).not.toMatch(/credential/i);
      expect(findLeaks(workspace)).toEqual([]);
    });

    test.for(["embedded", "plain"] as const)(
      "%s: takes secrets from .tf files and child modules",
      async (runner) => {
        const selection = engine.name === "terraform" ? "provider = conn3x.secrets" : "";
        writeFileSync(join(keys, "password"), "vault password");
        writeFileSync(join(keys, "vault.txt"), "planted-ansible");
        const { workspace, apply } = start(runner, {
          "key.age": run(age, ["-a", "-r", recipient], "planted-age"),
          "vault.txt": run(ansibleVault, [
            "encrypt",
            "--vault-password-file=password",
            "--output=-",
            "vault.txt",
          ]),
          "secrets.tf": `ephemeral "conn3x_sops" "all" {\n${selection}\npath = "s.yaml"\n}
          ephemeral "conn3x_age" "key" {\ncount = 1\npath = "key.age"\n}
          ephemeral "conn3x_ansible_vault" "old" {\npath = "vault.txt"\npassword = "vault password"\n}
          locals {\nlogin = provider::conn3x::sops("s.yaml").login\n}`,
          "store/main.tf": `${vaultSecret("login")}output "password" {\nephemeral = true\nvalue = ephemeral.conn3x_vault_secret.login.data.value\n}`,
          "app/main.circuit.hcl": `${vaultSecret("a")}circuit "app" {\n${file("module", "ephemeral.conn3x_vault_secret.a.data.value")}}`,
        });
        await apply(
          'module "store" {\nsource = "./store"\n}\n' +
            circuit(
              "ephemeral.conn3x_sops.all.data.login",
              file("age", "ephemeral.conn3x_age.key[0].content"),
              "one",
            ) +
            circuit("local.login", file("ansible", "ephemeral.conn3x_ansible_vault.old.content"), "two") +
            circuit("module.store.password", 'module "app" {\nsource = "./app"\n}', "three"),
        );
        expect(["age-a", "ansible-a", "module-b"].map((name) => readOutput(workspace, name))).toEqual([
          "planted-age",
          "planted-ansible",
          "planted-for-a",
        ]);
        expect(findLeaks(workspace)).toEqual([]);
      },
    );
  });

  test("the example in the guide deploys a secret", async () => {
    await vault.call("POST", "secret/data/shop/db", { data: { password: "planted-guide" } });
    const workspace = open(engines[0]!, { "out/.keep": "" });
    const commands = await followPage("guides/secrets.md", {
      section: "Read secrets from HashiCorp Vault or OpenBao",
      directory: workspace.directory,
      ours: (text) =>
        text
          .replace('"192.0.2.5"', '{ address = "web1", transport = "local" }')
          .replaceAll("/etc/shop", join(workspace.directory, "out")),
      run: (args) => conn3x(workspace, ...args),
    });
    expect([commands, readOutput(workspace, "db-password")]).toEqual([1, "planted-guide"]);
  });

  test("the embedded engine reads only the secrets that a command needs, once for all hosts", async () => {
    const value = (name: string) => `ephemeral.conn3x_vault_secret.${name}.data.value`;
    const workspace = open(engines[0]!, {
      "out/.keep": "",
      "main.circuit.hcl":
        ["login", "a", "b", "unused"].map((name) => vaultSecret(name)).join("") +
        circuit(value("login"), file("first", value("a")) + file("second", value("b"))) +
        circuit('provider::conn3x::sops("s.yaml").login', file("third", value("a")), "other"),
      "s.yaml": sopsFile,
    });
    const listReads = async (...args: readonly string[]) => {
      expect(await conn3x(workspace, ...args)).not.toContain("planted-");
      return vault
        .takeRequests()
        .map((path) => path.replace("secret/data/app/", ""))
        .sort();
    };
    expect(await listReads("validate")).toEqual([]);
    expect(await listReads("run", "-circuit=other", "--", "true")).toEqual([]);
    expect(await listReads("run", "-circuit=web", "--", "true")).toEqual(["login"]);
    expect(await listReads("plan", "-step=first")).toEqual(["a", "login"]);
    expect(await listReads("plan", "-out=saved")).toEqual(["a", "b", "login"]);
    expect(await listReads("show", "-json", "saved")).toEqual([]);
    expect(await listReads("apply", "saved")).toEqual(["a", "b", "login"]);
    expect(readOutput(workspace, "second-b")).toBe("planted-for-b");
    expect(await listReads("state", "list")).toEqual([]);
    expect(await listReads("drift")).toEqual(["login"]);
    expect(findLeaks(workspace)).toEqual([]);
    expect(await listReads("destroy", "-auto-approve")).toEqual(["login"]);
  });
});
