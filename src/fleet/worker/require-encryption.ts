/** @module Checks that a worker rejects data that was written without the state's key. */
import type { Configuration } from "../../compiler/index.ts";
import { readEncryptionSettings } from "../../engine/encryption/encryption-settings.ts";
import { BackendError } from "../../engine/state/state-backend.ts";

/**
 * Checks that the `encryption` blocks or `TF_ENCRYPTION` enforce the encryption of the state. The settings must be valid.
 * @throws BackendError if they do not
 */
export function requireEncryption({ encryption = [] }: Configuration): void {
  const { state } = readEncryptionSettings(encryption, process.env.TF_ENCRYPTION);
  if (state?.isEnforced) return;
  const remedy =
    state === undefined
      ? `Add these blocks to the configurations of the worker and the clients, and set TF_VAR_passphrase to at least 16 random characters:\n\n${exampleBlocks}`
      : 'Add "enforced = true" to the state block of the encryption settings, and remove any fallback to an unencrypted method.';
  throw new BackendError(
    "worker-encryption-required",
    "Worker requires enforced state encryption",
    `The state contains commands that a worker runs on its hosts. Without enforced encryption, everyone who can write to the backend can change them. ${remedy}\n\nIf an unencrypted state already exists, encrypt it first, as the guide "Run workers" describes. To accept the risk instead, start the worker with -allow-unencrypted-state.`,
  );
}

const exampleBlocks = `  variable "passphrase" {
    sensitive = true
  }
  terraform {
    encryption {
      key_provider "pbkdf2" "main" {
        passphrase = var.passphrase
      }
      method "aes_gcm" "main" {
        keys = key_provider.pbkdf2.main
      }
      state {
        method   = method.aes_gcm.main
        enforced = true
      }
    }
  }`;
