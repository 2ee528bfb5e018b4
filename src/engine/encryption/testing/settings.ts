/** @module Builds encryption settings for tests. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeEach, vi } from "vitest";
import { prepareStateEncryption } from "../with-encryption.ts";

/** Runs each test of the file in a new temporary directory, and restores the environment afterwards. */
export function useEmptyDirectory(): void {
  beforeEach(() => {
    const [before, directory] = [process.cwd(), mkdtempSync(join(tmpdir(), "conn3x-encryption-"))];
    process.chdir(directory);
    return () => {
      vi.unstubAllEnvs();
      process.chdir(before);
      rmSync(directory, { recursive: true });
    };
  });
}

/** Returns a value for `keys` that needs no slow derivation. The key consists of one repeated letter. */
export function fixedKey(letter: string): string {
  const bytes = JSON.stringify([...Buffer.alloc(32, letter)]);
  return `{ encryption_key = ${bytes}, decryption_key = ${bytes} }`;
}

export const aesMethod = (letter: string): string =>
  `method "aes_gcm" "${letter}" { keys = ${fixedKey(letter)} }\n`;

export const unencrypted = 'method "unencrypted" "clear" {}\n';

/** Returns a `state` block. The methods have the form `TYPE.NAME`. */
export const target = (method: string, fallback?: string): string =>
  `state {\nmethod = method.${method}\n${fallback ? `fallback { method = method.${fallback} }\n` : ""}}\n`;

/** Sets `TF_ENCRYPTION`, and returns the function that encrypts a backend accordingly. */
export function encryptWith(settings: string) {
  vi.stubEnv("TF_ENCRYPTION", settings);
  const configuration = { directory: ".", variables: new Map(), locals: new Map() };
  return prepareStateEncryption({ configuration, variables: [] });
}
