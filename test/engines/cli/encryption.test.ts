/** Checks that the embedded engine and OpenTofu read each other's encrypted states. */
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { openSite } from "../../integration/cli/site.ts";
import { bundleProgram, type Program } from "../../support/program.ts";
import { findEngines, withTitles } from "../engine.ts";
import { rootToken, startVault } from "../ephemeral/vault-server.ts";
import { findTestProgram } from "../programs.ts";

let program: Program;
beforeAll(async () => {
  program = await bundleProgram();
});

const [sops, keygen] = [findTestProgram("sops"), findTestProgram("age-keygen")];
const vault = findTestProgram("vault");
const timeout = 180_000;
const passphrase = "a passphrase with ümlauts";
const method = (keys: string, more = "") =>
  `method "aes_gcm" "m" {\nkeys = key_provider.${keys}\n${more}\n}\nstate { method = method.aes_gcm.m }\n`;

/** Stores a random key in its own metadata, so that the other engine can decrypt only if it passes the metadata back. */
const keyProgram = `
console.log(JSON.stringify({ magic: "OpenTofu-External-Key-Provider", version: 1 }));
const input = JSON.parse(require("fs").readFileSync(0, "utf8"));
const key = require("crypto").randomBytes(24).toString("base64");
const keys = { encryption_key: key, decryption_key: input?.external_data?.key };
console.log(JSON.stringify({ keys, meta: { external_data: { key } } }));`;
const external = `key_provider "external" "e" { command = ["${process.execPath}", "key.cjs"] }\n`;

interface Settings {
  readonly block?: string;
  readonly env?: Readonly<Record<string, string>>;
}

const keyProviders: Readonly<Record<string, Settings>> = {
  "pbkdf2 with every argument, merged with TF_ENCRYPTION": {
    block: `key_provider "pbkdf2" "k" {
      passphrase               = "replaced by the environment"
      encrypted_metadata_alias = "shared"
      hash_function            = "sha256"
      iterations               = 200001
      key_length               = 16
      salt_length              = 20
    }\n${method("pbkdf2.k", "aad = [1, 2, 255]")}`,
    env: {
      TF_ENCRYPTION: `key_provider "pbkdf2" "k" {\npassphrase = "${passphrase}"\nencrypted_metadata_alias = "ignored"\n}`,
    },
  },
  "external, chained to pbkdf2": {
    block: `${external}key_provider "pbkdf2" "k" {\nchain = key_provider.external.e\niterations = 200000\n}\n${method("pbkdf2.k")}`,
  },
  external: { block: external + method("external.e") },
  "pbkdf2 with its defaults, in JSON": {
    env: {
      TF_ENCRYPTION: JSON.stringify({
        key_provider: { pbkdf2: { k: { passphrase } } },
        method: { aes_gcm: { m: { keys: "key_provider.pbkdf2.k" } } },
        state: { method: "method.aes_gcm.m", enforced: true },
      }),
    },
  },
};

describe.each(withTitles(findEngines().filter(({ name }) => name === "tofu")))("%s", (_, tofu) => {
  async function openProject({ block, env }: Settings) {
    const site = await openSite();
    onTestFinished(site.remove);
    const path = (name: string) => join(site.directory, name);
    writeFileSync(path("key.cjs"), keyProgram);
    if (block !== undefined) writeFileSync(path("key.tf"), `terraform {\nencryption {\n${block}\n}\n}\n`);
    const options = {
      cwd: site.directory,
      env: { TF_CLI_CONFIG_FILE: "/dev/null", CONN3X_PLUGINS: "allow", ...env },
    };
    const check = ({ status, stdout, stderr }: Awaited<ReturnType<Program["run"]>>) => {
      expect(status, stdout + stderr).toBe(0);
      return stdout + stderr;
    };
    return {
      ...site,
      path,
      options,
      conn3x: async (command: string) => check(await program.run(command.split(" "), options)),
      plain: async (command: string) => check(await program.spawn(tofu.program, command.split(" "), options)),
    };
  }

  async function expectExchange(settings: Settings) {
    const project = await openProject(settings);
    const { conn3x, plain, write, path } = project;
    write("");
    const step = async (run: typeof plain, value: string) => {
      writeFileSync(path("main.tf"), `output "o" { value = "${value}" }\n`);
      const output = await run("apply -auto-approve -no-color");
      expect(readFileSync(path("terraform.tfstate"), "utf8")).not.toContain(value);
      return output;
    };
    await step(conn3x, "first-HUSH");
    expect(await step(plain, "second-HUSH")).toContain('"first-HUSH" -> "second-HUSH"');
    expect(await conn3x("output -raw o")).toBe("second-HUSH");
    return project;
  }

  test.runIf(vault)("each engine reads the other's state: openbao", { timeout }, async () => {
    const server = await startVault(vault!);
    onTestFinished(server.stop);
    await server.call("POST", "sys/mounts/keys", { type: "transit" });
    await server.call("POST", "keys/keys/state", {});
    const { conn3x, options, path } = await expectExchange({
      block: `key_provider "openbao" "b" {
        address             = "${server.address}"
        key_name            = "state"
        key_length          = 16
        transit_engine_path = "/keys"
      }\n${method("openbao.b")}`,
      env: { BAO_TOKEN: rootToken },
    });
    const fail = async (command: string, env = {}) =>
      (await program.run(command.split(" "), { ...options, env: { ...options.env, ...env } })).stderr.replace(
        /\s+/g,
        " ",
      );
    server.takeRequests();
    expect(await fail("plan -no-exec")).toContain("cannot choose the server");
    expect(server.takeRequests()).toEqual([]);
    expect(await fail("output", { BAO_TOKEN: "wrong" })).toContain("permission denied");

    // After one apply with a change, neither the state nor the history needs the previous version of the transit key.
    await server.call("POST", "keys/keys/state/rotate", {});
    writeFileSync(path("main.tf"), 'output "o" { value = "third" }\n');
    await conn3x("apply -auto-approve");
    await server.call("POST", "keys/keys/state/config", { min_decryption_version: 2 });
    expect(await conn3x("output -raw o")).toBe("third");
    expect((await conn3x("history")).match(/succeeded/g)).toHaveLength(2);
  });

  test.each(Object.keys(keyProviders))(
    "each engine reads the other's state: %s",
    { timeout },
    async (name) => void (await expectExchange(keyProviders[name]!)),
  );

  test("-engine pushes an encrypted file", { timeout }, async () => {
    const provider = `key_provider "pbkdf2" "k" {\npassphrase = "${passphrase}"\niterations = 200000\n}\n`;
    const { conn3x, plain, write, path } = await openProject({ block: provider + method("pbkdf2.k") });
    write("");
    writeFileSync(path("main.tf"), 'output "o" { value = "pushed" }\n');
    await conn3x("apply -auto-approve -state=errored.tfstate");
    expect(readFileSync(path("errored.tfstate"), "utf8")).toContain("encrypted_data");
    await conn3x(`state push -engine=${tofu.program} errored.tfstate`);
    expect(await plain("output -raw o")).toBe("pushed");
  });

  test.runIf(sops && keygen)(
    "-engine passes the passphrase in a sops file to every command",
    { timeout },
    async () => {
      const identity = execFileSync(keygen!, { encoding: "utf8", stdio: "pipe" });
      const provider = 'key_provider "pbkdf2" "k" {\npassphrase = var.passphrase\niterations = 200000\n}\n';
      const { conn3x, path } = await openProject({
        block: `${provider}${method("pbkdf2.k")}plan { method = method.aes_gcm.m }`,
        env: { CONN3X_ENGINE: tofu.program, SOPS_AGE_KEY: identity },
      });
      writeFileSync(
        path("variables.tf"),
        'variable "passphrase" { sensitive = true }\nterraform {\nbackend "local" {}\n}\n',
      );
      writeFileSync(path("keys.json"), JSON.stringify({ passphrase }));
      execFileSync(sops!, [
        "encrypt",
        "--in-place",
        "--age",
        /age1\w+/.exec(identity)![0],
        path("keys.json"),
      ]);
      const run = (command: string, args = "") => conn3x(`${command} -var-file=keys.json ${args}`.trim());
      await run("init");
      await run("plan", "-out=saved");
      expect(await run("show", "saved")).toContain("page");
      await run("apply", "saved");
      await run("drift");
      await run("drift", "-state=terraform.tfstate");
      expect(await run("output", "-raw secret")).toBe("s3cret");
      await run("state rm", "web/token");
      expect(await run("state list", "-engine=embedded")).not.toContain("token");
      expect(await run("history", "-engine=embedded")).toMatch(/ state rm .*\n(.* drift .*\n){2}.* apply /);
      await run("workspace new", "blue");
    },
  );
});
