/** Decrypts files that the real age and ansible-vault wrote. */
import { randomBytes } from "node:crypto";
import { chmodSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { parse } from "yaml";
import { decryptAgeFile, decryptAnsibleVaultFile } from "../../../src/secrets/index.ts";
import { type AgeKey, createEncryptionTools, hasEncryptionTools } from "./encryption-tools.ts";

const tools = createEncryptionTools();
let files = 0;
const write = (content: string | Buffer) => tools.write(`file-${files++}`, content);

describe.runIf(hasEncryptionTools)("age files", () => {
  let key: AgeKey;
  const decrypt = (content: string | Buffer) => decryptAgeFile(write(content), tools.directory);
  beforeAll(() => {
    key = tools.createKey();
  });
  beforeEach(() => {
    vi.stubEnv("XDG_CONFIG_HOME", tools.directory);
    vi.stubEnv("SOPS_AGE_KEY_FILE", undefined);
    vi.stubEnv("SOPS_AGE_KEY", key.identity);
  });
  afterEach(() => void vi.unstubAllEnvs());

  // age encrypts in chunks of 64 KiB.
  test.each([0, 1, 65_535, 65_536, 65_537, 300_000])("decrypts %i bytes, binary and armored", (size) => {
    const text = randomBytes(size).toString("hex").slice(0, size);
    expect(decrypt(tools.age(text, "-r", key.recipient))).toBe(text);
    expect(decrypt(tools.age(text, "-r", key.recipient, "--armor"))).toBe(text);
  });

  test("decrypts with a post-quantum key", () => {
    const { identity, recipient } = tools.createKey("-pq");
    vi.stubEnv("SOPS_AGE_KEY", identity);
    expect(decrypt(tools.age("text", "-r", recipient))).toBe("text");
  });

  test("rejects every flipped byte and every truncation", () => {
    const encrypted = tools.age("the secret", "-r", key.recipient);
    for (let at = 0; at < encrypted.length; at++)
      for (const changed of [Buffer.from(encrypted.with(at, encrypted[at]! ^ 1)), encrypted.subarray(0, at)])
        expect(() => decrypt(changed)).toThrow(/was modified|no age key in|not encrypted with age/);
  });

  test("decrypts a file once, and again after it has changed", () => {
    const path = write(tools.age("first", "-r", key.recipient));
    expect(decryptAgeFile(path, tools.directory)).toBe("first");
    vi.stubEnv("SOPS_AGE_KEY", undefined);
    expect(decryptAgeFile(path, tools.directory)).toBe("first");
    tools.write(path, tools.age("second", "-r", key.recipient));
    expect(() => decryptAgeFile(path, tools.directory)).toThrow(`${path}: no age key was found`);
  });
});

describe.runIf(hasEncryptionTools)("Ansible Vault files", () => {
  const decrypt = (content: string, password = "pass word") =>
    decryptAnsibleVaultFile(write(content), tools.directory, password);

  test("decrypts a file only with the right password and content", () => {
    const encrypted = tools.ansibleVault("pass word\n", "encrypt", "--output", "-", write("käse\n\n"));
    expect(decrypt(encrypted)).toBe("käse\n\n");
    expect(() => decrypt(encrypted, "other")).toThrow("the password is wrong");
    expect(() => decrypt(encrypted.slice(0, -9))).toThrow("corrupt");
    expect(() => decrypt("a: b")).toThrow("neither encrypted");
  });

  test.each([
    ["a file with a byte order mark", "\ufeffword \r\n", "\ufeffword \r\n", 0o600],
    ["a script that prints spaces", '#!/bin/sh\necho " word "\n', " word \n", 0o700],
  ])("accepts the password from %s", (_, source, password, mode) => {
    const path = join(tools.directory, write(source));
    chmodSync(path, mode);
    const args = ["encrypt", "--output", "-", "--vault-password-file", path, write("text")];
    expect(decrypt(tools.run("ansible-vault", args).toString(), password)).toBe("text");
  });

  test.each(["!vault", "!vault-encrypted"])("replaces the %s values of a YAML file with strings", (tag) => {
    const secret = 'a "b"\n\u2028 #c';
    const entry = tools.ansibleVault("pass word", "encrypt_string", "--name", "token", secret).trimEnd();
    const text = `# !vault\n${entry}\nport: 1\nlist:\n  - ${entry.replace("token: !vault", tag)}`;
    expect(parse(decrypt(text))).toEqual({ token: secret, port: 1, list: [secret] });
  });
});
