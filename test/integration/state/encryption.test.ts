/** Tests state and plan encryption through the program, with a host and an HTTP backend in this process. */
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { aesMethod, target, unencrypted } from "../../../src/engine/encryption/testing/settings.ts";
import { startHttpStateServer } from "../../../src/engine/testing/http-state-server.ts";
import { findPostgres, startPostgres } from "../../../src/engine/testing/postgres.ts";
import { listFilesBelow } from "../../support/list-files.ts";
import { bundleProgram, type Program } from "../../support/program.ts";
import { followPage } from "../cli/follow-page.ts";
import { openSite } from "../cli/site.ts";

let program: Program;
beforeAll(async () => {
  program = await bundleProgram();
});

const timeout = 180_000;
const secret = "state-HUSH-4711";
const block = (text: string) => `terraform {\nencryption {\n${text}\n}\n}\n`;
const both = (method: string) => target(method) + target(method).replace("state", "plan");

async function openProject() {
  const site = await openSite();
  onTestFinished(site.remove);
  const path = (name: string) => join(site.directory, name);
  const attempt = (command: string, env: Record<string, string> = {}) =>
    program.run(command.split(" "), { cwd: site.directory, env: { TF_VAR_secret: secret, ...env } });
  const read = (name: string): string => {
    const bytes = readFileSync(path(name));
    return String(bytes[0] === 0x1f ? gunzipSync(bytes) : bytes);
  };
  return {
    ...site,
    path,
    attempt,
    put: (name: string, text: string) => writeFileSync(path(name), text),
    async run(command: string, env: Record<string, string> = {}): Promise<string> {
      const { status, stdout, stderr } = await attempt(command, env);
      expect(status, `${command}\n${stdout}${stderr}`).toBe(0);
      return stdout + stderr;
    },
    /** Lists the generated files that contain the secret or the name of the host. */
    findClearText: () =>
      listFilesBelow(site.directory).filter(
        (name) => !name.endsWith(".hcl") && /HUSH|"web1"/.test(read(name)),
      ),
  };
}

test("the guide encrypts an existing project, rotates its key and decrypts it again", {
  timeout,
}, async () => {
  const { directory, run, put, findClearText, path } = await openProject();
  await run("apply -auto-approve");
  expect(findClearText()).toContain("terraform.tfstate");
  const outputs: string[] = [];
  const exposed: number[] = [];
  const record = async (command: string): Promise<string> => {
    outputs.push(await run(command));
    exposed.push(findClearText().length);
    return outputs.at(-1)!;
  };
  const follow = (section: string) =>
    followPage("guides/state.md", {
      section,
      directory,
      ours: (text) => text,
      run: (args) => record(args.join(" ")),
    });
  await follow("Encrypt the state");
  const migrating = readFileSync(path("encryption.tf"), "utf8");
  put(
    "encryption.tf",
    migrating.replace(/fallback \{.*?\}/s, "").replace(/(state|plan) \{/g, "$&\nenforced = true"),
  );
  await record("state list -var-file=keys.tfvars");
  await record("history -var-file=keys.tfvars");
  await follow("Rotate the key");
  // The guide turns encryption off by swapping the method and the fallback.
  const methods = /(method\.aes_gcm\.second)(.*?)(method\.unencrypted\.migrate)/s;
  put("encryption.tf", migrating.replaceAll("first", "second").replace(methods, "$3$2$1"));
  await record("apply -auto-approve -var-file=keys.tfvars");
  // Disabling encryption writes the state and its backup in clear text.
  expect(exposed).toEqual([0, 0, 0, 0, 2]);
  expect(outputs.map((text) => text.includes("Unencrypted state is still accepted")).indexOf(false)).toBe(1);
  expect(outputs[1]).toContain('conn3x_file.web__page["web1"]');
  rmSync(path("encryption.tf"));
  expect(await run("history -host=web1")).toMatch(/ apply .*succeeded/);
});

test("commands that only read or edit the state take the key from -var", { timeout }, async () => {
  const { run, attempt, put, findClearText, path } = await openProject();
  const keys = "{ encryption_key = local.key, decryption_key = local.key }";
  const settings = block(`method "aes_gcm" "m" { keys = ${keys} }\n${both("aes_gcm.m")}`);
  put(
    "key.tf",
    `variable "byte" { type = number }\nlocals { key = [for _ in range(32) : var.byte] }\n${settings}`,
  );
  const withKey = (command: string, args = "") => run(`${command} -var=byte=7 ${args}`.trim());
  await withKey("plan", "-out=saved");
  expect(await withKey("show", "saved")).toContain("page");
  expect((await attempt("apply -var=byte=8 saved")).stderr).toContain("Failed to decrypt");
  await withKey("apply", "saved");
  expect((await attempt("output")).stderr).toContain('No value for variable "byte"');
  expect(await withKey("output", "-raw secret")).toBe(secret);
  put("pulled", await withKey("state pull"));
  await withKey("state push", "-state=other pulled");
  rmSync(path("pulled"));
  expect(await withKey("state rm", "-state=other web/page")).toContain("Removed 1 instance");
  await withKey("workspace new", "blue");
  expect(readFileSync(path("terraform.tfstate.d/blue/terraform.tfstate"), "utf8")).toContain(
    "encrypted_data",
  );
  expect(findClearText()).toEqual([]);
});

test("init encrypts a state that it migrates, and the backup that it leaves", { timeout }, async () => {
  const { run, put, findClearText, path } = await openProject();
  const server = await startHttpStateServer();
  onTestFinished(server.close);
  await run("apply -auto-approve");
  rmSync(path("terraform.tfstate.history"), { recursive: true });
  put("backend.tf", `terraform {\nbackend "http" { address = "${server.address}" }\n}\n`);
  put("key.tf", block(aesMethod("a") + unencrypted + target("aes_gcm.a", "unencrypted.clear")));
  expect(await run("init -migrate-state")).toContain("Copied the state");
  put("key.tf", block(aesMethod("a") + aesMethod("b") + target("aes_gcm.b", "aes_gcm.a")));
  await run("apply -auto-approve");
  put("key.tf", block(aesMethod("b") + target("aes_gcm.b")));
  expect(await run("apply -auto-approve -var=text=new")).toContain("page");
  expect(server.state).toContain("encrypted_data");
  expect([findClearText(), existsSync(path("terraform.tfstate.backup"))]).toEqual([[], true]);
});

test("an external key provider from the checkout runs only with permission", { timeout }, async () => {
  const { run, attempt, put, path } = await openProject();
  const key = btoa("k".repeat(32));
  put(
    "key.sh",
    `touch started\necho '{"magic":"OpenTofu-External-Key-Provider","version":1}'\necho '{"keys":{"encryption_key":"${key}","decryption_key":"${key}"}}'\n`,
  );
  const provider = 'key_provider "external" "k" { command = ["sh", "key.sh"] }\n';
  put(
    "key.tf",
    block(`${provider}method "aes_gcm" "m" { keys = key_provider.external.k }\n${both("aes_gcm.m")}`),
  );
  await run("apply -auto-approve");
  await run("output", { TF_ENCRYPTION: provider });
  const copy = `${path("")}.pulled`;
  writeFileSync(copy, await run("state pull", { CONN3X_PLUGINS: "allow" }));
  onTestFinished(() => rmSync(copy));
  rmSync(path("started"));

  expect((await attempt("output")).stderr).toContain("CONN3X_PLUGINS=allow");
  const allowed = { CONN3X_PLUGINS: "allow", TF_ENCRYPTION: provider };
  expect((await attempt("plan -no-exec", allowed)).stderr).toContain("Key provider not allowed");
  const untrusted = await attempt(`plan -untrusted -state=${copy} -out=saved`, allowed);
  expect([untrusted.status, untrusted.stdout]).toEqual([1, expect.stringContaining("No changes")]);
  expect(untrusted.stderr).toContain("-untrusted ignores its");
  expect([existsSync(path("started")), existsSync(path("saved"))]).toEqual([false, false]);
});

const postgres = findPostgres();

test.runIf(postgres)(
  "the journal and the history in a database are encrypted, and another directory recovers them",
  { timeout },
  async () => {
    const server = await startPostgres(postgres!);
    onTestFinished(server.close);
    const { run, put, path, write, circuit, directory, findClearText } = await openProject();
    put("backend.tf", `terraform {\nbackend "pg" { conn_str = "${server.connection}" }\n}\n`);
    put("key.tf", block(aesMethod("a") + target("aes_gcm.a")));
    write(circuit.replace('  handler "restart"', 'step "slow" {\ncommand { run = "sleep 3" }\n}\n$&'));
    await run("init");
    const watch = (stdout: string) =>
      /slow.*Running/.test(stdout) && /token.*Created/.test(stdout) ? "SIGKILL" : undefined;
    await program.run(["apply", "-auto-approve", "-expand"], {
      cwd: directory,
      env: { TF_VAR_secret: secret },
      watch,
    });
    const dump = execFileSync(join(postgres!, "pg_dump"), [server.connection], { encoding: "utf8" });
    expect(dump).toContain('{"put":true,"encrypted":');
    expect([/HUSH|web1/.test(dump), findClearText()]).toEqual([false, []]);

    rmSync(path(".conn3x"), { recursive: true });
    await run("init");
    expect(await run("state list")).toContain("web__token");
    await run("apply -auto-approve");
    expect(await run("history")).toMatch(/succeeded.*\n.*incomplete/);
  },
);
