/**
 * @module Reads and decrypts files. Each content is decrypted once per process, however many hosts use it, and its
 * secrets are registered for masking. Nothing is decrypted with `-untrusted`.
 *
 * All functions are synchronous, and throw a {@link DecryptionError} whose message starts with the file's path. They
 * resolve a relative path against `directory`, and expand a leading `~`. The caller must mark the result as sensitive.
 */
import { createHash } from "node:crypto";
import { homedir } from "node:os";
import { resolve } from "node:path";
import { systemErrorSentence } from "../diagnostics/system-error.ts";
import { isCheckoutUntrusted } from "../platform/files/file-access-boundary.ts";
import { readRegularSync } from "../platform/files/read-regular.ts";
import type { Plain } from "../values/plain-data.ts";
import { registerSecrets } from "../values/secrets/secret-registry.ts";
import { decryptAge, describeMissingIdentity } from "./age/decrypt-age.ts";
import { findAgeIdentities } from "./age/identities.ts";
import { decryptVaultDocument } from "./ansible-vault.ts";
import { DecryptionError, decodeText } from "./decryption-error.ts";
import { decryptSops } from "./sops/decrypt-sops.ts";
import { parseSopsFile } from "./sops/sops-file.ts";

interface Decrypted<T> {
  readonly value: T;
  /** The strings to mask in output. */
  readonly secrets: readonly string[];
}

/**
 * Decrypts a sops file and verifies its MAC.
 *
 * @returns an object for a YAML, JSON or dotenv file, and a string for a binary file
 */
export const decryptSopsFile = (path: string, directory: string): Plain =>
  decryptFile(path, directory, "sops", (content, absolutePath) =>
    decryptSops(parseSopsFile(content.toString(), path), absolutePath),
  );

/** Decrypts a binary or armored age file that contains UTF-8 text. */
export const decryptAgeFile = (path: string, directory: string): string =>
  decryptFile(path, directory, "age", (content) => {
    const identities = findAgeIdentities();
    const data = decryptAge(content, identities);
    if (data === undefined) throw new DecryptionError(describeMissingIdentity(identities));
    const value = decodeText(data);
    return { value, secrets: [value.trim()] };
  });

/** Returns the text of a file that Ansible Vault encrypted, or of a YAML file with its `!vault` values decrypted. */
export const decryptAnsibleVaultFile = (path: string, directory: string, password: string): string =>
  decryptFile(path, directory, `ansible-vault ${password}`, (content) =>
    decryptVaultDocument(content.toString(), password),
  );

/**
 * How long a failure is remembered. Otherwise, each host would repeat a failing request to a key service. It expires
 * so that a long-running program can try again.
 */
const failureLifetimeMs = 10_000;

/** The results by a hash of the method, path and content. A file that has changed is therefore decrypted again. */
const results = new Map<string, Decrypted<unknown> | { error: DecryptionError; expiry: number }>();

/** @param method identifies `decrypt` and its parameters in the cache */
function decryptFile<T>(
  path: string,
  directory: string,
  method: string,
  decrypt: (content: Buffer, absolutePath: string) => Decrypted<T>,
): T {
  if (isCheckoutUntrusted())
    throw new DecryptionError(
      `${path}: files are not decrypted with -untrusted, because the configuration could print their secrets`,
    );
  const absolutePath = resolve(directory, path.replace(/^~(?=\/|$)/, homedir()));
  let content: Buffer;
  try {
    content = readRegularSync(absolutePath);
  } catch (error) {
    throw new DecryptionError(`${path}: ${systemErrorSentence(error).replace(/\.$/, "")}`);
  }
  const key = createHash("sha256")
    .update(JSON.stringify([method, absolutePath]))
    .update(content)
    .digest("hex");
  let result = results.get(key);
  if (result === undefined || ("error" in result && result.expiry < Date.now())) {
    try {
      result = decrypt(content, absolutePath);
    } catch (error) {
      if (!(error instanceof DecryptionError)) throw error;
      result = { error, expiry: Date.now() + failureLifetimeMs };
    }
    results.set(key, result);
  }
  if ("error" in result) throw new DecryptionError(`${path}: ${result.error.message}`);
  registerSecrets(result.secrets);
  return result.value as T;
}
