/**
 * @module Reads and decrypts files. Each content is decrypted once per process, however many hosts use it, and its
 * secrets are registered for masking. Nothing is decrypted with `-untrusted`.
 *
 * All functions are synchronous, and throw a {@link DecryptionError} whose message starts with the file's path. They
 * resolve a relative path against `directory`, and expand a leading `~`. The caller must mark the result as sensitive.
 */

import { createHash, hash } from "node:crypto";
import { resolve } from "node:path";
import { decodeText, isEncodingError } from "../diagnostics/decode-text.ts";
import { systemErrorSentence } from "../diagnostics/system-error.ts";
import { expandHome } from "../platform/files/expand-home.ts";
import { isCheckoutUntrusted } from "../platform/files/file-access-boundary.ts";
import { readRegularSync } from "../platform/files/read-regular.ts";
import type { Plain } from "../values/plain-data.ts";
import { registerDocumentValues } from "../values/secrets/secret-registry.ts";
import { Unknown } from "../values/value.ts";
import { decryptAge, describeMissingIdentity } from "./age/decrypt-age.ts";
import { findAgeIdentities } from "./age/identities.ts";
import { decryptVaultDocument } from "./ansible-vault.ts";
import { type ContentEncoding, encodeContent } from "./content-encoding.ts";
import { DecryptionError } from "./decryption-error.ts";
import { decryptSops, previewSops, toEncryptedDocument } from "./sops/decrypt-sops.ts";
import { parseSopsFile } from "./sops/sops-file.ts";

export interface EncryptedFile {
  /** The path as the user wrote it, for error messages. */
  readonly path: string;
  readonly absolutePath: string;
  readonly content: Buffer;
}

interface Decrypted<T> {
  readonly value: T;
  /** The strings to mask in output. */
  readonly secrets: readonly string[];
}

/**
 * Decrypts a sops file and verifies its MAC.
 *
 * @param encoding `base64` requires a binary file
 * @returns an object for a YAML, JSON or dotenv file, and a string for a binary file
 */
export const decryptSopsFile = (path: string, directory: string, encoding: ContentEncoding = "text"): Plain =>
  decryptSopsContent(readFile(path, directory), encoding);

/** Like {@link decryptSopsFile}, for a file that has already been read. */
export const decryptSopsContent = (file: EncryptedFile, encoding: ContentEncoding = "text"): Plain =>
  decryptFile(file, `sops ${encoding}`, () =>
    decryptSops(parseSopsFile(decodeText(file.content), file.path), file.absolutePath, encoding),
  );

/** Returns the structure of a sops file, in which each encrypted value is unknown. This needs no key. */
export const previewSopsFile = (path: string, directory: string): Plain =>
  previewSopsContent(readFile(path, directory));

/** Like {@link previewSopsFile}, for a file that has already been read. */
export const previewSopsContent = (file: EncryptedFile): Plain =>
  computeOnce(file, "preview", () => ({
    value: previewSops(parseSopsFile(decodeText(file.content), file.path)),
    secrets: [],
  }));

/** Whether a file is encrypted value by value with sops, or is only compared as a whole. */
export type EncryptedFileFormat = "sops" | "opaque";

/**
 * Returns the ciphertext of a file, or undefined if the file is unreadable. This needs no key.
 * @returns the result of {@link parseSopsCiphertext} for a sops file, and otherwise a hash of the content
 */
export function readCiphertext(
  format: EncryptedFileFormat,
  path: string,
  directory: string,
): Plain | undefined {
  try {
    const file = readFile(path, directory);
    return format === "sops" ? parseSopsCiphertext(file) : hash("sha256", file.content);
  } catch (error) {
    if (error instanceof DecryptionError) return undefined;
    throw error;
  }
}

/** Returns the document in a sops file with its values still encrypted, or a hash for the binary format. */
export const parseSopsCiphertext = (file: EncryptedFile): Plain =>
  computeOnce(file, "ciphertext", () => {
    const parsed = parseSopsFile(decodeText(file.content), file.path);
    // A saved plan stores the result as JSON, which has no large integers.
    const json = JSON.stringify(toEncryptedDocument(parsed), (_, value) =>
      typeof value === "bigint" ? `integer ${value}` : value,
    );
    return { value: parsed.format === "binary" ? hash("sha256", json) : JSON.parse(json), secrets: [] };
  });

/** Checks that a file can be read, and returns an unknown value. This needs no key. */
export function previewOpaqueFile(path: string, directory: string): Plain {
  readFile(path, directory);
  return new Unknown();
}

/** Decrypts a binary or armored age file. */
export const decryptAgeFile = (path: string, directory: string, encoding: ContentEncoding = "text"): string =>
  decryptFile(readFile(path, directory), `age ${encoding}`, (content) => {
    const identities = findAgeIdentities();
    const data = decryptAge(content, identities);
    if (data === undefined) throw new DecryptionError(describeMissingIdentity(identities));
    const value = encodeContent(data, encoding);
    return { value, secrets: [value.trim()] };
  });

/** Returns the content of a file that Ansible Vault encrypted, or of a YAML file with its `!vault` values decrypted. */
export const decryptAnsibleVaultFile = (
  path: string,
  directory: string,
  password: string,
  encoding: ContentEncoding = "text",
): string =>
  decryptFile(readFile(path, directory), `ansible-vault ${encoding} ${password}`, (content) =>
    decryptVaultDocument(decodeText(content, { keepsMark: true }), password, encoding),
  );

/**
 * How long a failure is remembered. Otherwise, each host would repeat a failing request to a key service. It expires
 * so that a long-running program can try again.
 */
const failureLifetimeMs = 10_000;

/** The results by a hash of the method, path and content. A file that has changed is therefore decrypted again. */
const results = new Map<string, Decrypted<unknown> | { error: Error; expiry: number }>();

function readFile(path: string, directory: string): EncryptedFile {
  const absolutePath = resolve(directory, expandHome(path));
  try {
    return { path, absolutePath, content: readRegularSync(absolutePath) };
  } catch (error) {
    throw new DecryptionError(`${path}: ${systemErrorSentence(error).replace(/\.$/, "")}`);
  }
}

const decryptFile: typeof computeOnce = (file, method, decrypt) => {
  if (isCheckoutUntrusted())
    throw new DecryptionError(
      `${file.path}: files are not decrypted with -untrusted, because the configuration could print their secrets`,
    );
  return computeOnce(file, method, decrypt);
};

/** @param method identifies `compute` and its parameters in the cache */
function computeOnce<T>(
  { path, absolutePath, content }: EncryptedFile,
  method: string,
  compute: (content: Buffer) => Decrypted<T>,
): T {
  const key = createHash("sha256")
    .update(JSON.stringify([method, absolutePath]))
    .update(content)
    .digest("hex");
  let result = results.get(key);
  if (result === undefined || ("error" in result && result.expiry < Date.now())) {
    try {
      result = compute(content);
    } catch (error) {
      if (!(error instanceof DecryptionError || isEncodingError(error))) throw error;
      result = { error, expiry: Date.now() + failureLifetimeMs };
    }
    results.set(key, result);
  }
  if ("error" in result) throw new DecryptionError(`${path}: ${result.error.message}`);
  registerDocumentValues(result.secrets);
  return result.value as T;
}
