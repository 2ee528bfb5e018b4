/**
 * @module Decrypts the values of a sops file with its data key, and verifies the MAC. Each value is encrypted with
 * AES-256-GCM and bound to its path. The MAC is an encrypted SHA-512 hash of the clear-text values in document order.
 * See "Encryption Protocol" in the README of sops.
 */
import { createDecipheriv, createHash } from "node:crypto";
import { compileGoRegExp, isGoRegExp } from "../../lang/regexp/go-regexp.ts";
import { BigFloat } from "../../values/big-float.ts";
import { type ContentEncoding, encodeContent } from "../content-encoding.ts";
import { DecryptionError } from "../decryption-error.ts";
import { getField, type SopsFile } from "./sops-file.ts";
import { isList, isMapping, type SopsMapping, type SopsNode, type SopsScalar } from "./sops-tree.ts";

const encryptedValue = /^ENC\[AES256_GCM,data:([^,]*),iv:([^,]+),tag:([^,]+),type:(\w+)\]$/;

/** Checks whether a value has the form `ENC[AES256_GCM,…]`. */
export const isEncryptedValue = (node: unknown): boolean =>
  typeof node === "string" && encryptedValue.test(node);

const modifiedError = (problem: string): DecryptionError =>
  new DecryptionError(
    `${problem}. The file was modified without sops, for example by a merge. Restore it from version control, and repeat the change with "sops edit"`,
  );

/** Returns the clear text and the declared type of a value, or undefined if it fails authentication. */
function openValue(
  node: SopsNode,
  dataKey: Uint8Array,
  additionalData: string,
): { readonly bytes: Buffer; readonly type: string } | undefined {
  const [, data, iv = "", tag = "", type = ""] = encryptedValue.exec(String(node)) ?? [];
  if (data === undefined) return undefined;
  try {
    const decipher = createDecipheriv("aes-256-gcm", dataKey, Buffer.from(iv, "base64"), {
      authTagLength: 16,
    });
    decipher.setAAD(Buffer.from(additionalData)).setAuthTag(Buffer.from(tag, "base64"));
    return { bytes: Buffer.concat([decipher.update(data, "base64"), decipher.final()]), type };
  } catch {
    return undefined;
  }
}

/** Converts clear text to its declared type. The type is not authenticated, so it may not fit the text. */
function parseScalar(text: string, type: string): SopsScalar | undefined {
  if (type === "str" || type === "bytes" || type === "time") return text;
  if (type === "int" && /^-?\d+$/.test(text)) return BigInt(text);
  if (type === "float" && /^(-?\d+(\.\d+)?(e[-+]?\d+)?|[-+]Inf|NaN)$/.test(text))
    return Number(text.replace("Inf", "Infinity"));
  return type === "bool" && /^(true|false)$/i.test(text) ? /^t/i.test(text) : undefined;
}

/** Formats a value for the MAC. A floating-point number has its shortest decimal form without an exponent. */
function formatScalar(value: SopsScalar): string {
  if (typeof value === "boolean") return value ? "True" : "False";
  if (typeof value !== "number") return String(value);
  if (!Number.isFinite(value)) return Number.isNaN(value) ? "NaN" : value > 0 ? "+Inf" : "-Inf";
  return Object.is(value, -0) ? "-0" : BigFloat.parse(String(value))!.toString();
}

/** Returns a function that decides by the file's suffix or regex rule whether a value must be encrypted. */
function readEncryptionRule(metadata: SopsMapping): (path: readonly string[], value: SopsScalar) => boolean {
  // The comment rules depend on the node to which go-yaml attaches each comment, so the value's form decides instead.
  // This weakens nothing, because the MAC covers the same values either way.
  if (getField(metadata, "encrypted_comment_regex") || getField(metadata, "unencrypted_comment_regex"))
    return (_, value) => isEncryptedValue(value);
  for (const name of ["unencrypted_suffix", "encrypted_suffix", "unencrypted_regex", "encrypted_regex"]) {
    const rule = getField(metadata, name);
    if (rule === "") continue;
    const pattern = name.endsWith("regex") ? compileGoRegExp(rule) : undefined;
    if (pattern !== undefined && !isGoRegExp(pattern))
      throw new DecryptionError(`${name} is not a valid regular expression`);
    const matches = (key: string): boolean => pattern?.test(key) ?? key.endsWith(rule);
    return (path) => path.some(matches) === name.startsWith("encrypted");
  }
  return (path) => !path.some((key) => key.endsWith("_unencrypted"));
}

/**
 * Returns the decrypted data of a file, without comments.
 *
 * @param encoding the encoding of all strings in the result
 * @throws DecryptionError if a value or the MAC does not verify
 */
export function decryptValues(
  { data, metadata }: SopsFile,
  dataKey: Uint8Array,
  encoding: ContentEncoding,
): SopsNode {
  const mustBeEncrypted = readEncryptionRule(metadata);
  const macOnlyEncrypted = getField(metadata, "mac_only_encrypted") === "true";
  const hash = createHash("sha512");
  // The prefix prevents an attacker from turning the setting on or off.
  if (macOnlyEncrypted) hash.update(createHash("sha256").update("sops").digest());

  /** Returns undefined for a comment in a list, which sops stores as an element. */
  const decrypt = (node: SopsNode, path: readonly string[]): SopsNode | undefined => {
    if (node === null) return null;
    if (isList(node)) return node.map((item) => decrypt(item, path)).filter((item) => item !== undefined);
    if (isMapping(node))
      return new Map([...node].map(([key, item]) => [key, decrypt(item, [...path, key]) ?? null]));
    // sops does not encrypt an empty string.
    if (node === "" || !mustBeEncrypted(path, node)) {
      if (!macOnlyEncrypted) hash.update(formatScalar(node));
      return typeof node === "string" && encoding === "base64"
        ? encodeContent(Buffer.from(node), encoding)
        : node;
    }
    const opened = openValue(node, dataKey, `${path.join(":")}:`);
    if (opened?.type === "comment") return undefined;
    const value = opened && parseScalar(encodeContent(opened.bytes, encoding), opened.type);
    if (opened === undefined || value === undefined)
      throw modifiedError(`the value of ${path.join(".")} cannot be decrypted`);
    hash.update(typeof value === "string" ? opened.bytes : formatScalar(value));
    return value;
  };
  const decrypted = decrypt(data, []) ?? null;
  const mac = openValue(getField(metadata, "mac"), dataKey, getField(metadata, "lastmodified"));
  if (mac?.bytes.toString() !== hash.digest("hex").toUpperCase())
    throw modifiedError("the message authentication code (MAC) does not match");
  return decrypted;
}
