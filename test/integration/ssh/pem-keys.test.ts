/** Tests the private keys that OpenSSL writes, with OpenSSL and ssh-keygen as the judges. */
import { execFileSync } from "node:child_process";
import { createPublicKey, verify } from "node:crypto";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ParsedKey } from "ssh2";
import { expect, test } from "vitest";
import { loadConfiguredKey } from "../../../src/host/ssh/auth/private-key.ts";
import { resolveLogin } from "../../../src/host/ssh/login/login-defaults.ts";

const openssl = (command: string, input = ""): string =>
  execFileSync("openssl", command.split(" "), { input, encoding: "utf8", stdio: "pipe" });

async function load(privateKey: string, passphrase?: string): Promise<ParsedKey> {
  const login = resolveLogin({ address: "127.0.0.1", privateKey, ...(passphrase && { passphrase }) });
  return (await loadConfiguredKey(login))!.key;
}

function readWithOpenssh(text: string): string {
  using directory = mkdtempDisposableSync(join(tmpdir(), "pem-key-"));
  const file = join(directory.path, "key");
  writeFileSync(file, text, { mode: 0o600 });
  return execFileSync("ssh-keygen", ["-y", "-f", file], { encoding: "utf8" }).trim();
}

test.each([
  ["genrsa 2048", "sha256"],
  ["ecparam -genkey -name prime256v1", "sha256"],
  ["genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-384", "sha384"],
  ["genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-521", "sha512"],
  ["genpkey -algorithm ed25519", undefined],
])("signs with the key from openssl %s, also if it is encrypted", async (command, digest) => {
  const text = openssl(command);
  const encrypted = openssl("pkcs8 -topk8 -passout pass:right", text);
  const keys = [await load(text), await load(text.replaceAll("\n", "\r\n")), await load(encrypted, "right")];
  const data = Buffer.from("data");
  for (const key of keys) {
    expect(verify(digest, data, createPublicKey(text), key.sign(data, digest))).toBe(true);
    // OpenSSH reads Ed25519 keys in this format only since version 9.6.
    if (digest) expect(`${key.type} ${key.getPublicSSH().toString("base64")}`).toBe(readWithOpenssh(text));
    else
      expect(key.getPublicSSH().subarray(-32)).toEqual(
        createPublicKey(text).export({ type: "spki", format: "der" }).subarray(-32),
      );
  }
  await expect(load(encrypted)).rejects.toThrow("is encrypted");
  await expect(load(encrypted, "wrong")).rejects.toThrow(/passphrase .* is incorrect/);
});

test("names the cause if a key is damaged or cannot sign", async () => {
  const text = openssl("genpkey -algorithm x25519");
  await expect(load(text)).rejects.toThrow("its type is x25519");
  await expect(load(text.replace(/\n.{8}/, "\n"), "unused")).rejects.toThrow("is damaged");
});
