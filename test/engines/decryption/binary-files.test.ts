/** Deploys a file that is not UTF-8 text, after the real sops, age and ansible-vault have encrypted it. */
import { readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { afterEach, beforeAll, describe, expect, test, vi } from "vitest";
import { decryptAnsibleVaultFile, decryptSopsFile } from "../../../src/secrets/index.ts";
import { type AgeKey, createEncryptionTools, hasEncryptionTools, programs } from "./encryption-tools.ts";
import { openSecretSite } from "./secret-site.ts";

vi.setConfig({ testTimeout: 240_000, hookTimeout: 120_000 });

const tools = createEncryptionTools();
const everyByte = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));
const keytab = Buffer.concat([Buffer.from("keytab-HUSH\n"), everyByte]);

const expressions = {
  sops: 'provider::conn3x::sops_base64("keytab.enc")',
  age: 'provider::conn3x::age_base64("keytab.age")',
  vault: 'provider::conn3x::ansible_vault_base64("keytab.vault", "password")',
  ephemeral: "ephemeral.conn3x_sops.keytab.data",
};

describe.runIf(hasEncryptionTools)("encrypted binary files", () => {
  let key: AgeKey;
  let files: Record<string, string | Buffer>;
  beforeAll(() => {
    key = tools.createKey();
    files = {
      "keytab.enc": tools.sops("keytab", keytab, "--age", key.recipient),
      "keytab.age": tools.age(keytab, "-r", key.recipient),
      "keytab.vault": tools.ansibleVault("password", "encrypt", "--output=-", tools.write("keytab", keytab)),
    };
  });
  afterEach(() => void vi.unstubAllEnvs());

  test("are deployed with their exact bytes, also after drift, and are not stored", async () => {
    const { conn3x, write, login, path, findLeaks, put } = await openSecretSite("embedded", files);
    const run = (...args: string[]) => conn3x({ SOPS_AGE_KEY: key.identity }, ...args);
    const steps = Object.entries(expressions).map(
      ([name, expression]) => `step "${name}" {
  file {
    path            = "${path(name)}"
    secret_content  = ${expression}
    secret_encoding = "base64"
  }
}`,
    );
    write(`ephemeral "conn3x_sops" "keytab" {
  path     = "keytab.enc"
  encoding = "base64"
}
circuit "web" {
${login()}
${steps.join("\n")}
}`);
    expect(await run("plan", "-out=saved")).toMatchObject({ status: 0 });
    expect(await run("apply", "-log=log", "saved")).toMatchObject({ status: 0 });
    for (const name of Object.keys(expressions)) expect(readFileSync(path(name))).toEqual(keytab);
    expect(await run("plan", "-detailed-exitcode")).toMatchObject({ status: 0 });

    writeFileSync(path("sops"), keytab.toString("base64"));
    expect(await run("drift")).toMatchObject({ status: 2 });
    expect(await run("apply", "-auto-approve")).toMatchObject({ status: 0 });
    expect(readFileSync(path("sops"))).toEqual(keytab);

    const rotated = Buffer.concat([keytab, everyByte]);
    put("keytab.age", tools.age(rotated, "-r", key.recipient));
    expect(await run("apply", "-auto-approve")).toMatchObject({ status: 0 });
    expect(readFileSync(path("age"))).toEqual(rotated);
    expect(findLeaks(keytab.subarray(0, 12).toString("base64"))).toEqual([]);
    expect(findLeaks()).toEqual([]);
  });

  const decrypt = (name: string, content: string, encoding: "text" | "base64" = "base64") => {
    vi.stubEnv("SOPS_AGE_KEY", key.identity);
    return decryptSopsFile(tools.write(name, content), tools.directory, encoding);
  };

  test("are decrypted by the sops program if the key requires it", () => {
    vi.stubEnv("PATH", dirname(programs.sops!));
    vi.stubEnv("XDG_CONFIG_HOME", tools.directory);
    const group = `{ age: [${key.recipient}] }`;
    const rules = tools.write("groups.yaml", `creation_rules: [{ key_groups: [${group}, ${group}] }]`);
    const encrypted = tools.run("sops", ["--config", rules, "--encrypt", tools.write("clear", keytab)]);
    expect(encrypted.toString()).toContain("key_groups");
    expect(decrypt("groups.enc", encrypted.toString())).toBe(keytab.toString("base64"));
  });

  test("are rejected if the MAC belongs to another version", () => {
    const changed = String(files["keytab.enc"]).replace(/"lastmodified": "\d/, '"lastmodified": "3');
    expect(() => decrypt("changed.enc", changed)).toThrow("(MAC) does not match");
  });

  test("cannot be read as text", () => {
    expect(() => decrypt("text.enc", String(files["keytab.enc"]), "text")).toThrow("sops_base64");
  });

  test("are the only files that can be read as base64", () => {
    const document = tools.sops("a.yaml", "a: b", "--age", key.recipient);
    expect(() => decrypt("a.yaml", document)).toThrow("the file has the format yaml");
    const values = tools.write("a.yml", tools.ansibleVault("password", "encrypt_string", "--name", "a", "b"));
    expect(() => decryptAnsibleVaultFile(values, tools.directory, "password", "base64")).toThrow(
      "not encrypted as a whole",
    );
  });
});
