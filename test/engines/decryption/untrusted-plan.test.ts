/** A plan with `-untrusted` cannot decrypt, but recognises the values whose ciphertexts and other inputs were last applied. */
import { mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import { useCheckout } from "../../integration/cli/checkout.ts";
import { reusedProgram } from "../../support/program.ts";
import { createEncryptionTools, hasEncryptionTools } from "./encryption-tools.ts";

describe.skipIf(!hasEncryptionTools)("a plan of a pull request", { timeout: 120_000 }, () => {
  const { add, circuit, host, path, run } = useCheckout(() => reusedProgram);
  const tools = createEncryptionTools();
  const { identity, recipient } = hasEncryptionTools ? tools.createKey() : { identity: "", recipient: "" };
  const withKey = { SOPS_AGE_KEY: identity, TF_VAR_vault_password: "vault", TF_VAR_token: "token-HUSH" };
  const onHost = (name: string): string => join(host().root, basename(path("..")), name);
  const file = (name: string, settings: string, kind = "file") => `step "${name}" {
${kind} {
path = "${onHost(name)}"
mode = "0600"
${settings}
}
notify = [handler.after_${name}]
}
handler "after_${name}" {
command {
run = "true"
}
}
`;
  const readState = () => readFileSync(path("../outside/state"), "utf8");
  const edit = (name: string, from: string, to: string) => {
    const text = readFileSync(path(name), "utf8");
    expect(text).toContain(from);
    add({ [name]: text.replace(from, () => to) });
  };
  const setSecret = (name: string, index: string, value: string) =>
    tools.run("sops", ["set", path(name), index, JSON.stringify(value)], withKey);
  const common = () => [`-state=${path("../outside/state")}`, "-var-file=variables.yaml"];
  const succeed = async (args: readonly string[], env: Record<string, string>) => {
    const { status, output } = await run([...args, ...common()], env);
    expect(status, output).toBe(0);
    expect(output).not.toContain("HUSH");
    return output;
  };
  const apply = (...options: readonly string[]) => succeed(["apply", "-auto-approve", ...options], withKey);
  /** Returns the sorted names of the steps and handlers that the plan changes. */
  const listChanges = async (untrusted = true) => {
    const env = untrusted ? { TF_VAR_vault_password: "", TF_VAR_token: "token-HUSH" } : withKey;
    const output = await succeed(["plan", "-json", ...(untrusted ? ["-untrusted"] : [])], env);
    const names = output.matchAll(/"change":\{"resource":\{"addr":"[^ ]*?__(\w+)\[/g);
    return [...new Set(names.map(([, name]) => name!))].sort();
  };
  const withHandlers = (...names: readonly string[]) =>
    names.flatMap((name) => [name, `after_${name}`]).sort();

  beforeEach(() => {
    mkdirSync(onHost(""));
    const secrets =
      "db:\n  user: user-HUSH\n  password: db-HUSH\napi: api-HUSH\nhosts:\n  web1: web1-HUSH\n  web2: web2-HUSH\n";
    add({
      "secrets.yaml": tools.sops("a.yaml", secrets, "--age", recipient),
      "variables.yaml": tools.sops(
        "a.yaml",
        "smtp: { user: a-HUSH, password: b-HUSH }\n",
        "--age",
        recipient,
      ),
      "key.age": tools.age("age-HUSH", "--armor", "-r", recipient).toString(),
      "vault.yml": tools.ansibleVault(
        "vault",
        "encrypt",
        "--output=-",
        tools.write("clear", "a: vault-HUSH\n"),
      ),
      "env.tftpl": "WORKERS=4\nPASSWORD=${secrets.db.password}\nHOST=${name}\n",
      "app.j2": '{% include "part.j2" %}\nuser={{ user }}\n',
      "part.j2": "port=80\n",
      "module/main.circuit.hcl": `variable "login" {
type = object({ user = string, key = string })
sensitive = true
}
circuit "main" {
${file("module_user", "secret_content = upper(var.login.user)")}
${file("module_key", "secret_content = var.login.key")}
}
`,
      "main.circuit.hcl": `locals {
secrets = provider::conn3x::sops("secrets.yaml")
}
${["smtp", "vault_password", "token"].map((name) => `variable "${name}" {\nsensitive = true\nephemeral = true\n}\n`).join("")}
ephemeral "conn3x_sops" "secrets" {
path = "secrets.yaml"
}
${circuit(`locals {
own = local.secrets.hosts[host.name]
}
${file("api", "secret_content = local.secrets.api")}
${file("stored", 'content = "user=${local.secrets.db.user}\\n"')}
${file("own", "secret_content = local.own")}
${file("env", 'source = "env.tftpl"\nsecret = true\nvars = { secrets = local.secrets, name = host.name }', "template")}
${file("jinja", 'source = "app.j2"\nvars = { user = local.secrets.db.user }', "template")}
${file("variable", "secret_content = var.smtp.user")}
${file("ephemeral", "secret_content = ephemeral.conn3x_sops.secrets.data.db.user")}
${file("age", 'secret_content = provider::conn3x::age("key.age")')}
${file("vault", 'secret_content = yamldecode(provider::conn3x::ansible_vault("vault.yml", var.vault_password)).a')}
step "command" {
command {
run = "true"
secret_environment = { USER_NAME = local.secrets.db.user }
}
}
module "service" {
source = "./module"
login = { user = local.secrets.db.user, key = local.own }
}`)}`,
    });
  });

  test("lists the same changes as a plan with the key", async () => {
    await apply();
    expect(await listChanges()).toEqual([]);
    edit("env.tftpl", "WORKERS=4", "WORKERS=16");
    setSecret("secrets.yaml", '["api"]', "new-HUSH");
    setSecret("secrets.yaml", '["hosts"]["web2"]', "new-HUSH");
    setSecret("variables.yaml", '["smtp"]["password"]', "new-HUSH");
    expect(await listChanges()).toEqual(withHandlers("api", "env"));
    await apply();
    expect(await listChanges()).toEqual([]);

    setSecret("secrets.yaml", '["hosts"]["web1"]', "new-HUSH");
    setSecret("variables.yaml", '["smtp"]["user"]', "new-HUSH");
    edit("part.j2", "80", "81");
    edit("module/main.circuit.hcl", "upper(", "lower(");
    add({
      "key.age": tools.age("new-HUSH", "--armor", "-r", recipient).toString(),
      "vault.yml": tools.ansibleVault(
        "vault",
        "encrypt",
        "--output=-",
        tools.write("clear", "a: new-HUSH\n"),
      ),
    });
    const expected = withHandlers("age", "jinja", "module_key", "module_user", "own", "variable", "vault");
    expect(await listChanges(false)).toEqual(expected);
    expect(await listChanges()).toEqual(expected);
  });

  test("reports drift, and the change of a setting next to an unchanged secret", async () => {
    await apply();
    writeFileSync(onHost("api"), "edited");
    writeFileSync(onHost("stored"), "edited");
    edit(
      "main.circuit.hcl",
      'mode = "0600"\nsecret_content = local.own',
      'mode = "0640"\nsecret_content = local.own',
    );
    expect(await listChanges()).toEqual(withHandlers("api", "own", "stored"));
    await succeed(["plan", "-untrusted"], { TF_VAR_vault_password: "", TF_VAR_token: "" });
  });

  test("records new ciphertexts of the same values without a change, as for the state of an earlier release", async () => {
    await apply();
    const written = statSync(onHost("api")).mtimeMs;
    const withoutRecords = readState().replace(/(?<="private": ?")[^"]+/g, (text) => {
      const { inputs: _, ...data } = JSON.parse(Buffer.from(text, "base64").toString());
      return Buffer.from(JSON.stringify(data)).toString("base64");
    });
    writeFileSync(path("../outside/state"), withoutRecords);
    expect(await listChanges()).toContain("api");
    tools.run("sops", ["rotate", "--in-place", path("secrets.yaml")], withKey);
    expect(await listChanges(false)).toEqual([]);
    expect(await apply("-drift-only")).toContain("No changes");
    expect(await listChanges()).toEqual([]);
    expect(statSync(onHost("api")).mtimeMs).toBe(written);
    const recorded = readState();
    await apply();
    expect(readState()).toBe(recorded);
  });

  test("does not record a ciphertext that a saved plan has not deployed", async () => {
    await apply();
    edit("part.j2", "80", "81");
    await succeed(["plan", "-out=saved"], withKey);
    setSecret("secrets.yaml", '["api"]', "new-HUSH");
    expect(await run(["apply", ...common(), "saved"], withKey)).toMatchObject({ status: 0 });
    expect(readFileSync(onHost("api"), "utf8")).toBe("api-HUSH");
    expect(await listChanges()).toEqual(withHandlers("api"));
  });

  test("cannot confirm a guess of another secret in the same setting", async () => {
    edit("main.circuit.hcl", "= local.secrets.api", '= "${local.secrets.api}${var.token}"');
    await apply();
    expect(await listChanges()).toEqual(withHandlers("api"));
  });
});
