import { readFileSync, writeFileSync } from "node:fs";
import { describe, expect, test, vi } from "vitest";
import { loadConfiguration } from "../../compiler/index.ts";
import type { BackendError } from "../state/state-backend.ts";
import { parseEnvelope } from "./envelope.ts";
import { encryptEnvelope } from "./keyring.ts";
import { checkSettings, loadKeyring } from "./load-keyring.ts";
import { aesMethod, target, unencrypted, useEmptyDirectory } from "./testing/settings.ts";

useEmptyDirectory();

const block = (text: string) => `terraform {\nencryption {\n${text}\n}\n}\n`;
const provider = (type: string, text: string) =>
  `key_provider "${type}" "k" {\n${text}\n}\nmethod "aes_gcm" "m" { keys = key_provider.${type}.k }\n${target("aes_gcm.m")}`;

async function load(variable: string, files: Readonly<Record<string, string>> = {}) {
  vi.stubEnv("TF_ENCRYPTION", variable);
  for (const [name, text] of Object.entries(files)) writeFileSync(name, text);
  const configuration = await loadConfiguration(".", { kinds: new Map() });
  return loadKeyring({ configuration, variables: [] }, "state")!;
}

/** Returns the key for new data as text, or the error. */
const getKey = (...args: Parameters<typeof load>): Promise<string> =>
  load(...args)
    .then(async (keyring) => String((await keyring.getKey())?.key))
    .catch(({ diagnostic }: BackendError) => `${diagnostic.code}: ${diagnostic.detail}`);

describe("settings", () => {
  test("an override file takes precedence over the block, and TF_ENCRYPTION over both", async () => {
    const files = {
      "a_override.tf": block(target("aes_gcm.b")),
      "main.tf": block(aesMethod("a") + aesMethod("b") + target("aes_gcm.a")),
    };
    expect(await getKey("", files)).toBe("b".repeat(32));
    expect(await getKey(aesMethod("c").replace('"c"', '"b"'))).toBe("c".repeat(32));
  });

  test("evaluates only the variables and local values that the keys need", async () => {
    const text = `variable "unset" {}\nvariable "byte" { default = 120 }
      locals {
        key   = [for _ in range(16) : var.byte]
        other = var.unset
      }\n${block(`method "aes_gcm" "m" { keys = { encryption_key = local.key } }\n${target("aes_gcm.m")}`)}`;
    expect(await getKey("", { "main.tf": text })).toBe("x".repeat(16));
    expect(await getKey("", { "main.tf": text.replace(": var.byte", ": local.other") })).toMatch(
      /^missing-variable-value.*TF_VAR_unset/,
    );
  });

  test.each([
    ['provider::conn3x::sops("s.yaml").key', "sops"],
    ["trimspace(local.age)", "age"],
    ['local["indirect"]', "age"],
  ])("rejects the passphrase %s, also during validation", async (passphrase, name) => {
    const locals = 'locals {\nage = provider::conn3x::age("k.age")\nindirect = local.age\n}\n';
    const message = new RegExp(`depends on provider::conn3x::${name},.*-var-file`);
    const text = locals + block(provider("pbkdf2", `passphrase = ${passphrase}`));
    expect(await getKey("", { "main.tf": text })).toMatch(message);
    const configuration = await loadConfiguration(".", { kinds: new Map() });
    expect(checkSettings(configuration).map(({ detail }) => detail)).toEqual([
      expect.stringMatching(message),
    ]);
  });

  test.each([
    ["", true],
    ["sensitive = true", false],
    ["ephemeral = true", false],
  ])("suggests -var for a missing variable only if it is not secret (%s)", async (setting, isSuggested) => {
    const text = `variable "key" {\n${setting}\n}\n${block(provider("pbkdf2", "passphrase = var.key"))}`;
    const error = await getKey("", { "main.tf": text });
    expect(error).toMatch(/The variable "key" has no default value.*TF_VAR_key/);
    expect(error.includes("-var 'key=")).toBe(isSuggested);
  });

  test("reports a second block, and survives a cycle of local values", async () => {
    const cycle = "locals {\na = local.b\nb = local.a\n}\n";
    expect(
      await getKey("", {
        "a.tf": cycle + block(provider("pbkdf2", "passphrase = local.a")),
        "b.tf": block(""),
      }),
    ).toMatch(/^[a-z-]+: /);
    const { diagnostics } = await loadConfiguration(".", { kinds: new Map() });
    expect(diagnostics.map(({ code }) => code)).toContain("duplicate-encryption-block");
  });

  test.each([
    ["state { enforced = true }", "", /names no encryption method/],
    [
      "state { enforced = true }",
      `${unencrypted}state {\nenforced = false\nmethod = method.unencrypted.clear\n}`,
      /while enforced = true/,
    ],
    [target("aes_gcm.missing"), "", /to a declared method block/],
    [aesMethod("a") + aesMethod("a"), "", /declared twice/],
    [provider("aws_kms", "assume_role {}"), "", /^unsupported-state-encryption.*"aws_kms".*-engine=tofu/],
    [
      `method "external" "m" {}\n${target("external.m")}`,
      "",
      /^unsupported-state-encryption.*methods.*-engine=tofu/,
    ],
    [provider("openbao", 'key_name = "../../sys/seal"'), "", /key_name.*segment "\.\."/],
    [
      provider("openbao", 'key_name = "a"\ntransit_engine_path = "a/../sys"'),
      "",
      /transit_engine_path.*segment/,
    ],
    [provider("pbkdf2", 'passphrase = "short"'), "", /at least 16 characters/],
    [provider("pbkdf2", 'passphrase = "sixteen characters"\niterations = 199999'), "", /from 200000/],
    [provider("pbkdf2", 'pasphrase = "sixteen characters"'), "", /Did you mean "passphrase"/],
    [provider("pbkdf2", "chain = key_provider.pbkdf2.k"), "", /depends on its own key/],
    [provider("pbkdf2", "passphrase = conn3x_file.a.content"), "", /^reference-not-allowed/],
    [provider("pbkdf2", 'passphrase = "a" "b"'), "", /syntax error|invalid|undeclared|reference/i],
  ])("rejects %j with the variable %j", async (text, variable, message) => {
    expect(await getKey(variable, { "main.tf": block(text) })).toMatch(message);
  });

  test.each([
    provider("pbkdf2", "passphrase = HUSH_HUSH_HUSH_HUSH"),
    provider("pbkdf2", 'passphrase = "HUSH_HUSH_HUSH_HUSH'),
    provider("pbkdf2", 'passphrase = tonumber("HUSH_HUSH_HUSH_HUSH")'),
    'method "aes_gcm" "m" { keys = "HUSH" }\nstate { method = method.aes_gcm.m }',
    '{"key_provider": {"pbkdf2": {"k": {"passphrase": HUSH}}}}',
  ])("does not quote TF_ENCRYPTION in an error: %j", async (variable) => {
    const { diagnostic } = (await load(variable)
      .then((keyring) => keyring.getKey())
      .catch((error) => error)) as BackendError;
    expect(diagnostic.detail).toMatch(/^TF_ENCRYPTION, line \d/);
    expect(JSON.stringify(diagnostic)).not.toContain("HUSH");
  });
});

describe("external key provider", () => {
  const header = `echo '{"magic":"OpenTofu-External-Key-Provider","version":1}'`;
  const run = (script: string) => provider("external", `command = ["sh", "-c", ${JSON.stringify(script)}]`);

  test("runs once for any number of writes, and once for any number of reads", async () => {
    const key = btoa("k".repeat(32));
    const settings = run(
      `${header}; cat >>calls; echo '{"keys":{"encryption_key":"${key}","decryption_key":"${key}"},"meta":{"external_data":{"id":7}}}'`,
    );
    const [writer, reader] = [await load(settings), await load(settings)];
    for (const text of ["one", "two", "three"]) {
      const envelope = parseEnvelope(encryptEnvelope((await writer.getKey())!, Buffer.from(text)));
      if (envelope === "clear") expect.unreachable();
      for (const keyring of [writer, reader])
        expect(String((await keyring.decrypt(envelope, "data")).data)).toBe(text);
    }
    expect(readFileSync("calls", "utf8")).toBe('null{"external_data":{"id":7}}');
  });

  test.each([
    [run("echo HUSH; echo locked >&2; exit 3"), /exited with status 3\.\n\nlocked$/],
    [run("echo HUSH"), /must first print the line/],
    [run(`${header}; echo HUSH`), /did not print a JSON object/],
    [run(`${header}; echo '{"keys":{"encryption_key":"HUSH!"}}'`), /no Base64 keys.encryption_key/],
    [run("exec yes HUSH"), /more than 1 MiB/],
    [provider("external", 'command = ["./missing"]'), /could not be started/],
  ])("reports a failure without standard output (%#)", async (settings, message) => {
    const error = await getKey(settings);
    expect(error).toMatch(message);
    expect(error).not.toContain("HUSH");
  });
});
