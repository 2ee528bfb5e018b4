/** @module The public interface of the code that decrypts sops, age and Ansible Vault files, and writes sops files. */
export { decryptVault, isVaulted } from "./ansible-vault.ts";
export type { ContentEncoding } from "./content-encoding.ts";
export { DecryptionError } from "./decryption-error.ts";
export {
  decryptionFunctions,
  encryptedFileFormats,
  isDecryptionFunction,
  mentionsDecryptionFunction,
} from "./decryption-functions.ts";
export {
  decryptAgeFile,
  decryptAnsibleVaultFile,
  decryptSopsContent,
  decryptSopsFile,
  type EncryptedFileFormat,
  parseSopsCiphertext,
  previewSopsContent,
  readCiphertext,
} from "./encrypted-files.ts";
export { ephemeralResourceTypes } from "./ephemeral/ephemeral-resource-types.ts";
export { inventoryLayoutDepth, isVaultedInventoryCall } from "./inventory-call.ts";
export { createSopsKey, encryptSops, type SopsKey } from "./sops/encrypt-sops.ts";
export { isSopsText } from "./sops/sops-file.ts";
export type { SecretReading } from "./ephemeral/secret-reading.ts";
