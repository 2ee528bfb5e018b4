/** @module Obtains the data key of a sops file, and converts the decrypted document to plain data. */

import { isPlainObject, type Plain } from "../../values/plain-data.ts";
import { Unknown } from "../../values/value.ts";
import { decryptAge, describeMissingIdentity } from "../age/decrypt-age.ts";
import { findAgeIdentities } from "../age/identities.ts";
import type { ContentEncoding } from "../content-encoding.ts";
import { DecryptionError } from "../decryption-error.ts";
import { decryptValues, isEncryptedValue } from "./decrypt-values.ts";
import { ownDataKeys } from "./encrypt-sops.ts";
import { getEntries, getField, type SopsFile } from "./sops-file.ts";
import { decryptWithProgram } from "./sops-program.ts";
import { isList, isMapping, type SopsNode } from "./sops-tree.ts";

/**
 * Decrypts a sops file with an age key, or else with the `sops` program.
 *
 * @param path the absolute path of the file
 * @returns an object, or a string for a binary file, and the strings that were encrypted
 * @throws DecryptionError
 */
export function decryptSops(
  file: SopsFile,
  path: string,
  encoding: ContentEncoding,
): { readonly value: Plain; readonly secrets: readonly string[] } {
  if (encoding === "base64" && file.format !== "binary")
    throw new DecryptionError(
      `the file has the format ${file.format}, but only the format binary can be read as base64. Read the file as text, or encrypt it with "--input-type binary --output-type binary"`,
    );
  const tree = decryptTree(file, path, encoding);
  const content = file.format === "binary" && isMapping(tree) ? (tree.get("data") ?? "") : tree;
  const unencrypted = new Set<string>(listStrings(file.data).filter((text) => !isEncryptedValue(text)));
  return {
    value: toPlainData(content, file.format === "yaml"),
    secrets: listStrings(tree).flatMap((text) => (unencrypted.has(text) ? [] : [text.trim()])),
  };
}

/** Returns the document of a file without decrypting its values. */
export const toEncryptedDocument = ({ format, data }: SopsFile): Plain =>
  toPlainData(data, format === "yaml");

/** Returns the value that {@link decryptSops} would return, but with an unknown value for each encrypted one. */
export function previewSops(file: SopsFile): Plain {
  const isComment = (item: Plain): boolean =>
    isEncryptedValue(item) && String(item).endsWith("type:comment]");
  const hide = (plain: Plain): Plain => {
    if (Array.isArray(plain)) return plain.filter((item) => !isComment(item)).map(hide);
    if (isPlainObject(plain))
      return Object.fromEntries(Object.entries(plain).map(([key, item]) => [key, hide(item)]));
    return isEncryptedValue(plain) ? new Unknown() : plain;
  };
  return file.format === "binary" ? new Unknown() : hide(toEncryptedDocument(file));
}

function decryptTree(file: SopsFile, path: string, encoding: ContentEncoding): SopsNode {
  const groups = getEntries(file.metadata, "key_groups");
  if (groups.length > 1)
    return decryptWithProgram(
      path,
      file.format,
      encoding,
      "the file has several key groups, which requires sops.",
    );
  const group = groups[0] ?? file.metadata;
  const found = findAgeIdentities();
  const ageKeys = getEntries(group, "age");
  let failure: unknown;
  for (const key of ageKeys) {
    let dataKey: Uint8Array | undefined;
    try {
      const encrypted = getField(key, "enc");
      dataKey = ownDataKeys.get(encrypted) ?? decryptAge(Buffer.from(encrypted), found);
    } catch (error) {
      // The entry of another recipient may still be intact.
      failure ??= error;
    }
    if (dataKey !== undefined) return decryptValues(file, dataKey, encoding);
  }
  if (failure !== undefined) throw failure;
  const recipients = ageKeys.map((key) => getField(key, "recipient"));
  const otherTypes = [...group.keys()].filter((name) => name !== "age" && getEntries(group, name).length > 0);
  if (recipients.some((recipient) => !/^age1(pq1)?[^1]+$/.test(recipient)))
    otherTypes.push("SSH or age plug-in");
  if (found.hasUnsupported && ageKeys.length > 0) otherTypes.push("externally stored age");
  const missing = `${describeMissingIdentity(found)}. The file's recipients are ${recipients.map(abbreviate).join(", ")}`;
  if (otherTypes.length === 0)
    throw new DecryptionError(ageKeys.length > 0 ? missing : "the file's metadata lists no keys");
  const types = `${otherTypes.join(" and ")} keys require the sops program.`;
  const reason = ageKeys.length > 0 ? `${missing}. The ${types}` : `the file's ${types}`;
  return decryptWithProgram(path, file.format, encoding, reason);
}

/** Shortens a post-quantum or SSH recipient, which can have 2,000 characters. */
const abbreviate = (recipient: string): string =>
  recipient.length > 62 ? `${recipient.slice(0, 40)}…` : recipient;

function listStrings(node: SopsNode): readonly string[] {
  if (typeof node === "string") return [node];
  return isList(node) || isMapping(node) ? [...node.values()].flatMap(listStrings) : [];
}

/** @param mergesKeys whether `<<` is YAML's merge key, which sops stores like any other key */
function toPlainData(node: SopsNode, mergesKeys: boolean): Plain {
  if (isList(node)) return node.map((item) => toPlainData(item, mergesKeys));
  if (isMapping(node)) {
    const entries = mergesKeys ? listMergedEntries(node) : [...node];
    return Object.fromEntries(entries.map(([key, item]) => [key, toPlainData(item, mergesKeys)]));
  }
  if (typeof node === "number" && !Number.isFinite(node))
    throw new DecryptionError(
      "the file contains .inf or .nan, which is not a valid number. Put it in quotes",
    );
  return typeof node === "bigint" && Number.isSafeInteger(Number(node)) ? Number(node) : node;
}

/** Returns the entries of a mapping after those that it merges, so that the last entry of a key takes precedence. */
function listMergedEntries(node: SopsNode): readonly (readonly [string, SopsNode])[] {
  if (!isMapping(node)) return [];
  const merged = node.get("<<");
  const sources = isList(merged) ? merged : [merged ?? null];
  if (!sources.every(isMapping)) return [...node];
  return [...[...sources].reverse().flatMap(listMergedEntries), ...[...node].filter(([key]) => key !== "<<")];
}
