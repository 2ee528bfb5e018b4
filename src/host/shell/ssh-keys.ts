/**
 * @module OpenSSH's ways to write keys and host names, for both logging in and the kinds that edit its files.
 */
import { createHash, createHmac } from "node:crypto";

/** `SHA256:…` without padding, as `ssh-keygen -l` prints it. */
export function fingerprint(key: Buffer): string {
  return `SHA256:${createHash("sha256").update(key).digest("base64").replace(/=+$/, "")}`;
}

/** The type that a key in wire form names itself, or `""`. */
export function keyType(key: Buffer): string {
  if (key.length < 4) return "";
  const length = key.readUInt32BE(0);
  return length + 4 <= key.length ? key.toString("latin1", 4, 4 + length) : "";
}

/**
 * Returns whether the type field of a line names the type of its key. OpenSSH also accepts the name of an RSA signature
 * algorithm there (`sshkey_type_from_name` in sshkey.c).
 */
export const isTypeOfKey = (type: string, key: Buffer): boolean =>
  type !== "" && keyType(key) === type.replace(/^rsa-sha2-(?:256|512)/, "ssh-rsa");

/** A name as `HashKnownHosts` writes it: `|1|SALT|HASH`. @param salt 20 bytes */
export const hashHostName = (name: string, salt: Buffer): string =>
  `|1|${salt.toString("base64")}|${createHmac("sha1", salt).update(name).digest("base64")}`;

/** Whether a field of `known_hosts` is the hash of that name. */
export const isHashOf = (field: string, name: string): boolean =>
  field.startsWith("|1|") && field === hashHostName(name, Buffer.from(field.split("|")[2]!, "base64"));
