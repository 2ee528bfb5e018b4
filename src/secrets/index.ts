/** @module The public interface of the code that decrypts sops, age and Ansible Vault files. */
export { decryptVault, isVaulted } from "./ansible-vault.ts";
export { DecryptionError } from "./decryption-error.ts";
export { decryptAgeFile, decryptAnsibleVaultFile, decryptSopsFile } from "./encrypted-files.ts";
