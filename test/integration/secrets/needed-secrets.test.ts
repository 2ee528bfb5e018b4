/** `conn3x run` must require only the keys and variables that the logins of the selected hosts use. */
import { copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { bundleProgram, type Program } from "../../support/program.ts";
import { openSite, type Site } from "../cli/site.ts";

vi.setConfig({ testTimeout: 60_000, hookTimeout: 120_000 });

const fixture = join(import.meta.dirname, "../../fixtures/sops");
const withKey = { SOPS_AGE_KEY_FILE: join(fixture, "test-key.txt") };
const secret = 'provider::conn3x::sops("secrets.yaml").db.password';

let program: Program;
let site: Site;

beforeAll(async () => {
  [program, site] = await Promise.all([bundleProgram(), openSite()]);
  const { directory, host } = site;
  copyFileSync(join(fixture, "secrets.yaml"), join(directory, "secrets.yaml"));
  mkdirSync(join(directory, "child"));
  writeFileSync(join(directory, "child/main.tf"), 'variable "token" {}');
  const circuit = (name: string, user: string) => `circuit "${name}" {
  hosts = { ${name} = "${host.address}" }
  ssh {
    port             = ${host.port}
    host_key         = "${host.hostKey}"
    user             = ${user}
    private_key_file = "key"
    agent            = false
  }
  step "a" {
    file {
      path           = "/${name}"
      secret_content = provider::conn3x::ansible_vault("secrets.yaml", var.vault_password)
    }
  }
}`;
  site.write(`variable "vault_password" { ephemeral = true }
variable "user" {}
module "child" {
  source = "./child"
  token  = ${secret}
}
${circuit("plain", `"${host.user}"`)}
${circuit("variable", "var.user")}
${circuit("encrypted", `nonsensitive(${secret}) == "example-password" ? "${host.user}" : "nobody"`)}`);
});
afterAll(() => site?.remove());

async function run(host: string, env: Readonly<Record<string, string>> = {}) {
  const options = { cwd: site.directory, env: { HOME: site.directory, ...env } };
  const { status, stdout, stderr } = await program.run(
    ["run", `-limit=${host}`, "--", "echo", "ran"],
    options,
  );
  return { status, ran: stdout.includes("ran"), errors: stderr.match(/(?<=^Error: ).*/gm) ?? [] };
}

const success = { status: 0, ran: true, errors: [] };

test("needs no key and no variable that only steps, modules or other hosts use", async () => {
  expect(await run("plain")).toEqual(success);
});

test("reports only the missing variable that the login uses", async () => {
  expect(await run("variable")).toEqual({ status: 1, ran: false, errors: ['No value for variable "user"'] });
  expect(await run("variable", { TF_VAR_user: site.host.user })).toEqual(success);
});

test("decrypts a file that the login uses, and reports a missing key", async () => {
  expect(await run("encrypted", withKey)).toEqual(success);
  const errors = ["Failed to decrypt a secret for the login"];
  expect(await run("encrypted")).toEqual({ status: 1, ran: false, errors });
});
