/** @module The options and errors for data in an inventory that is encrypted with Ansible Vault. */
import { tryDecodeUtf8 } from "../../../diagnostics/decode-text.ts";
import { DecryptionError, decryptVault } from "../../../secrets/index.ts";
import { configurationInventoryAdvice, type InventoryAdvice } from "../inventory-advice.ts";
import { inventoryErrorAt } from "../inventory-error.ts";

export interface VaultOptions {
  readonly vaultPassword?: string | undefined;
  /** Whether to skip encrypted files and values if no password is set, instead of reporting an error. */
  readonly skipVaulted?: boolean;
  /** Whether the call has a password that is unknown or must not be used. Encrypted data is then unknown. */
  readonly isPreview?: boolean;
  readonly advice?: InventoryAdvice | undefined;
}

export const vaultedProblem =
  "is encrypted with Ansible Vault. Set the vault_password option to decrypt it, or skip_vaulted = true to skip it";

/**
 * Decrypts a file or value of an inventory.
 *
 * @throws InventoryError if the password is wrong, the payload is corrupt or the format is unsupported
 */
export function decryptInventoryData(
  text: string,
  password: string,
  location: string,
  advice: InventoryAdvice = configurationInventoryAdvice,
): string {
  try {
    const plaintext = tryDecodeUtf8(decryptVault(text, password, advice.wrongPassword));
    if (plaintext !== undefined) return plaintext;
    throw new DecryptionError(
      "the decrypted text is not valid UTF-8. Convert it to UTF-8, and encrypt it again",
    );
  } catch (error) {
    throw error instanceof DecryptionError ? inventoryErrorAt(location, error.message) : error;
  }
}
