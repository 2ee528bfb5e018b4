/**
 * @module Decrypts Ansible Vault formats 1.1 and 1.2. See "Format of files encrypted with Ansible Vault" in the Ansible
 * documentation.
 */
import { createDecipheriv, createHmac, pbkdf2Sync } from "node:crypto";
import { inventoryErrorAt } from "../inventory-error.ts";

export interface VaultOptions {
  readonly vaultPassword?: string | undefined;
  /** Whether to skip encrypted files and values if no password is set, instead of reporting an error. */
  readonly skipVaulted?: boolean;
}

export const vaultedProblem =
  "is encrypted with Ansible Vault. Set the vault_password option to decrypt it, or skip_vaulted = true to skip it";

export const isVaulted = (text: string): boolean => text.startsWith("$ANSIBLE_VAULT;");

/**
 * Decrypts a file or value that was encrypted with Ansible Vault.
 *
 * @throws InventoryError if the password is wrong, the payload is corrupt or the format is unsupported
 */
export function decryptVault(text: string, password: string, location: string): string {
  const [header = "", ...lines] = text.trim().split(/\s*\n\s*/);
  if (!/^\$ANSIBLE_VAULT;1\.[12];AES256(;|$)/.test(header))
    throw inventoryErrorAt(
      location,
      "unsupported Ansible Vault format. Only formats 1.1 and 1.2 can be decrypted",
    );
  const [salt = "", mac, payload = ""] = Buffer.from(lines.join(""), "hex").toString().split("\n");
  // Ansible trims the password, so that a password file may end with a newline.
  const keys = pbkdf2Sync(password.trim(), Buffer.from(salt, "hex"), 10_000, 80, "sha256");
  const encrypted = Buffer.from(payload, "hex");
  if (createHmac("sha256", keys.subarray(32, 64)).update(encrypted).digest("hex") !== mac)
    throw inventoryErrorAt(
      location,
      "decryption failed. Either vault_password is wrong or the encrypted data is corrupt",
    );
  const padded = createDecipheriv("aes-256-ctr", keys.subarray(0, 32), keys.subarray(64)).update(encrypted);
  return padded.subarray(0, padded.length - (padded.at(-1) ?? 0)).toString();
}
