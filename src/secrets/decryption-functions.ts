/** @module Defines the provider functions that decrypt files. Their results must be marked as sensitive. */
import type { Plain } from "../values/plain-data.ts";
import { stringType } from "../values/type.ts";
import {
  decryptAgeFile,
  decryptAnsibleVaultFile,
  decryptSopsFile,
  type EncryptedFileFormat,
  previewOpaqueFile,
  previewSopsFile,
} from "./encrypted-files.ts";
import { ageResource, ansibleVaultResource, sopsResource } from "./ephemeral/file-resources.ts";

const pathParameter = (description: string) => ({ name: "path", type: stringType, description });

const passwordParameter = {
  name: "password",
  type: stringType,
  neverQuoted: [[]],
  description: "The vault password. As in Ansible, leading and trailing whitespace is ignored.",
};

const preview = ([path]: readonly Plain[], directory: string): Plain =>
  previewOpaqueFile(String(path), directory);

/** The functions, in the form of `ProviderFunction` in `src/host/inventory/provider-functions.ts`. */
export const decryptionFunctions = [
  {
    name: "sops",
    description:
      "Decrypts a sops file and verifies its message authentication code (MAC). A YAML, JSON or dotenv file is returned as an object, and a binary file as a string. Conn3x reads age keys from `SOPS_AGE_KEY`, from the file in `SOPS_AGE_KEY_FILE`, and from `~/.config/sops/age/keys.txt`. For other key types and for key groups, it runs the `sops` program. INI files, and YAML files with several documents, are not supported.",
    example: `locals {
  db_password = sensitive(provider::conn3x::sops("secrets.yaml").db.password)
}`,
    params: [pathParameter("The path of the sops file. Its format is detected from its content.")],
    call: ([path]: readonly Plain[], directory: string) => decryptSopsFile(String(path), directory),
    preview: ([path]: readonly Plain[], directory: string) => previewSopsFile(String(path), directory),
  },
  {
    name: "sops_base64",
    description:
      "Decrypts a sops file in the binary format and returns its content in base64. Use it for data that is not UTF-8 text, such as a keytab or a key store. It finds its keys like the `sops` function.",
    example: `locals {
  keytab = sensitive(provider::conn3x::sops_base64("krb5.keytab.enc"))
}`,
    params: [pathParameter("The path of a sops file in the binary format.")],
    call: ([path]: readonly Plain[], directory: string) => decryptSopsFile(String(path), directory, "base64"),
    preview,
  },
  {
    name: "age",
    description:
      "Decrypts an age file and returns its content as a string. The keys are read from the same places as for the `sops` function. SSH keys, passphrases and age plug-ins are not supported.",
    example: `locals {
  tls_key = sensitive(provider::conn3x::age("tls.key.age"))
}`,
    params: [pathParameter("The path of a binary or armored age file that contains UTF-8 text.")],
    call: ([path]: readonly Plain[], directory: string) => decryptAgeFile(String(path), directory),
    preview,
  },
  {
    name: "age_base64",
    description:
      "Decrypts an age file and returns its content in base64. Use it for data that is not UTF-8 text. It finds its keys like `age`.",
    example: `locals {
  keytab = sensitive(provider::conn3x::age_base64("krb5.keytab.age"))
}`,
    params: [pathParameter("The path of a binary or armored age file.")],
    call: ([path]: readonly Plain[], directory: string) => decryptAgeFile(String(path), directory, "base64"),
    preview,
  },
  {
    name: "ansible_vault",
    description:
      "Decrypts an Ansible Vault file and returns its content as a string. For a YAML file that contains `!vault` values, it returns the YAML text with these values decrypted. In both cases, use `yamldecode` to read the variables.",
    example: `variable "vault_password" {
  type      = string
  default   = null
  sensitive = true
  ephemeral = true
}

locals {
  vault = yamldecode(sensitive(provider::conn3x::ansible_vault("vars/vault.yml", var.vault_password)))
}`,
    params: [pathParameter("The path of the file, which must contain UTF-8 text."), passwordParameter],
    call: ([path, password]: readonly Plain[], directory: string) =>
      decryptAnsibleVaultFile(String(path), directory, String(password)),
    preview,
  },
  {
    name: "ansible_vault_base64",
    description:
      "Decrypts the output of `ansible-vault encrypt` and returns its content in base64. Use it for data that is not UTF-8 text.",
    example: `variable "vault_password" {
  type      = string
  default   = null
  sensitive = true
  ephemeral = true
}

locals {
  keytab = sensitive(provider::conn3x::ansible_vault_base64("files/krb5.keytab", var.vault_password))
}`,
    params: [pathParameter("The path of a file that is encrypted as a whole."), passwordParameter],
    call: ([path, password]: readonly Plain[], directory: string) =>
      decryptAnsibleVaultFile(String(path), directory, String(password), "base64"),
    preview,
  },
];

const qualifiedNames = decryptionFunctions.map(({ name }) => `provider::conn3x::${name}`);

/** The format of the file that each function or ephemeral resource type decrypts. */
export const encryptedFileFormats: ReadonlyMap<string, EncryptedFileFormat> = new Map(
  [...qualifiedNames, ...[sopsResource, ageResource, ansibleVaultResource].map(({ type }) => type)].map(
    (name) => [name, name.includes("sops") ? "sops" : "opaque"],
  ),
);

/** Checks whether a qualified function name, such as `provider::conn3x::sops`, belongs to a function that decrypts. */
export const isDecryptionFunction = (name: string): boolean => qualifiedNames.includes(name);

/** Checks whether source code may call a function that decrypts. A comment can cause a false positive. */
export const mentionsDecryptionFunction = (source: string): boolean =>
  /\bconn3x\s*::\s*(?:sops|age|ansible_vault|ansible_inventory)(?:_base64)?\b/.test(source);
