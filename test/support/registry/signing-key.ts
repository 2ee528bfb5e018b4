/** @module Creates temporary GnuPG keys for signing provider releases. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

export interface SigningKey {
  /** The long key ID, which engines print after they have verified a signature. */
  readonly id: string;
  /** The public key in ASCII armour. */
  readonly publicKey: string;
  /** The environment in which `gpg` finds the secret key. */
  readonly environment: NodeJS.ProcessEnv;
  /** Stops the key's agent and deletes the keyring. */
  remove(): void;
}

/** Creates an RSA key without a passphrase in its own keyring. The user's keyring is not used. */
export function createSigningKey(): SigningKey {
  const home = mkdtempSync(join(tmpdir(), "conn3x-gpg-"));
  const environment = { ...process.env, GNUPGHOME: home };
  const run = (program: string, ...args: readonly string[]): string =>
    execFileSync(program, args, { env: environment, encoding: "utf8", stdio: "pipe" });
  run("gpg", "--batch", "--passphrase=", "--quick-generate-key", "test@example.com", "rsa2048", "sign");
  const [, id] = /^pub:(?:[^:]*:){3}(\w+):/m.exec(run("gpg", "--with-colons", "--list-keys"))!;
  return {
    id: id!,
    publicKey: run("gpg", "--armor", "--export"),
    environment,
    remove() {
      run("gpgconf", "--kill", "all");
      rmSync(home, { recursive: true, force: true });
    },
  };
}
