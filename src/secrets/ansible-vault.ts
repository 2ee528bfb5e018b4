/**
 * @module Decrypts Ansible Vault formats 1.1 and 1.2. See "Format of files encrypted with Ansible Vault" in the Ansible
 * documentation.
 */
import { createDecipheriv, createHmac, pbkdf2Sync } from "node:crypto";
import { toUnicodeEscape } from "../values/lexical-rules.ts";
import { type ContentEncoding, encodeContent } from "./content-encoding.ts";
import { DecryptionError } from "./decryption-error.ts";

/** Loads the `yaml` library on first use. */
const yaml = (): typeof import("yaml") => require("yaml");

export const isVaulted = (text: string): boolean => /^\ufeff?\$ANSIBLE_VAULT;/.test(text);

/**
 * Decrypts a file or value that was encrypted with Ansible Vault.
 *
 * @param wrongPassword the clause with which an error message blames the password
 * @throws DecryptionError if the password is wrong, the payload is corrupt or the format is unsupported
 */
export function decryptVault(
  text: string,
  password: string,
  wrongPassword = "the password is wrong",
): Buffer {
  const [header = "", ...lines] = text.trim().split(/\s*\n\s*/);
  if (!/^\$ANSIBLE_VAULT;1\.[12];AES256(;|$)/.test(header))
    throw new DecryptionError("unsupported Ansible Vault format. Only formats 1.1 and 1.2 can be decrypted");
  const [salt = "", mac, payload = ""] = Buffer.from(lines.join(""), "hex").toString().split("\n");
  const encrypted = Buffer.from(payload, "hex");
  const keys = findKeys(password, Buffer.from(salt, "hex"), encrypted, mac);
  if (keys === undefined)
    throw new DecryptionError(`decryption failed. Either ${wrongPassword} or the encrypted data is corrupt`);
  const padded = createDecipheriv("aes-256-ctr", keys.subarray(0, 32), keys.subarray(64)).update(encrypted);
  return padded.subarray(0, padded.length - (padded.at(-1) ?? 0));
}

/** Returns the keys that authenticate a payload, or undefined if the password is wrong. */
function findKeys(
  password: string,
  salt: Buffer,
  encrypted: Buffer,
  mac: string | undefined,
): Buffer | undefined {
  // Ansible removes ASCII whitespace around a password from a file or a prompt, but only line breaks around the output
  // of a password script (ansible/ansible#87460). The last form is a password file with a byte order mark.
  const forms = [/^[ \t-\r]+|[ \t-\r]+$/g, /^[\r\n]+|[\r\n]+$/g, /^\ufeff|[ \t-\r]+$/g].map((padding) =>
    password.replace(padding, ""),
  );
  for (const form of new Set(forms)) {
    const keys = pbkdf2Sync(form, salt, 10_000, 80, "sha256");
    if (createHmac("sha256", keys.subarray(32, 64)).update(encrypted).digest("hex") === mac) return keys;
  }
  return undefined;
}

/**
 * Decrypts the output of `ansible-vault encrypt`, or the values with the tag `!vault` in a YAML file.
 *
 * @param encoding `base64` requires a file that is encrypted as a whole
 * @returns the text of the file, in which each `!vault` value has become a quoted string, and the decrypted parts
 * @throws DecryptionError if nothing in the file is encrypted, or for the reasons of {@link decryptVault}
 */
export function decryptVaultDocument(
  text: string,
  password: string,
  encoding: ContentEncoding,
): { readonly value: string; readonly secrets: readonly string[] } {
  if (isVaulted(text)) {
    const value = encodeContent(decryptVault(text, password), encoding);
    return { value, secrets: [value.trim()] };
  }
  if (encoding === "base64")
    throw new DecryptionError(
      'the file is not encrypted as a whole, so it cannot be read as base64. Encrypt it with "ansible-vault encrypt"',
    );
  const document = yaml().parseDocument(text, { schema: "failsafe", uniqueKeys: false });
  const secrets: string[] = [];
  let [value, copied] = ["", 0];
  yaml().visit(document, {
    Scalar(_, { tag, value: encrypted, range }) {
      if ((tag !== "!vault" && tag !== "!vault-encrypted") || !range) return;
      const secret = encodeContent(decryptVault(String(encrypted), password), "text");
      // The range starts after the tag, and that of a block scalar includes its last line break.
      const before = text.slice(copied, range[0]).replace(/!vault(?:-encrypted)?(?!.*!vault)/s, "!!str");
      value += before + quoteYamlString(secret) + (text[range[1] - 1] === "\n" ? "\n" : "");
      copied = range[1];
      secrets.push(secret);
    },
  });
  if (secrets.length === 0 || document.errors.length > 0)
    throw new DecryptionError(
      "the file is neither encrypted with Ansible Vault nor a valid YAML document with !vault values",
    );
  return { value: value + text.slice(copied), secrets };
}

/** JSON strings are valid in YAML, except for some characters that YAML does not allow or treats as line breaks. */
const quoteYamlString = (text: string): string =>
  JSON.stringify(text).replace(/[\x7f-\x9f\u2028\u2029\ufeff\ufffe\uffff]/g, toUnicodeEscape);
