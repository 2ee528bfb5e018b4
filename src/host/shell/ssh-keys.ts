/**
 * @module Implements OpenSSH's formats for keys and hashed host names. It is shared by the SSH client and the resource
 * types that edit files such as `known_hosts`.
 */
import { createHmac, hash } from "node:crypto";

/** Returns the `SHA256:…` fingerprint of a key without base64 padding, as `ssh-keygen -l` prints it. */
export function fingerprint(key: Buffer): string {
  return `SHA256:${hash("sha256", key, "base64").replace(/=+$/, "")}`;
}

/** Encodes each field as a string of RFC 4251, section 5: its length in four bytes, and then its bytes. */
export function encodeSshStrings(fields: readonly (string | Buffer)[]): Buffer {
  const parts = fields.flatMap((field) => {
    const bytes = Buffer.from(field);
    const length = Buffer.alloc(4);
    length.writeUInt32BE(bytes.length);
    return [length, bytes];
  });
  return Buffer.concat(parts);
}

/** Returns the key type that is encoded in a wire-format key, or an empty string if the key is malformed. */
export function keyType(key: Buffer): string {
  if (key.length < 4) return "";
  const length = key.readUInt32BE(0);
  return length + 4 <= key.length ? key.toString("latin1", 4, 4 + length) : "";
}

/**
 * Checks whether the key type on a `known_hosts` or `authorized_keys` line matches the key itself. Like OpenSSH, it
 * also accepts `rsa-sha2-256` and `rsa-sha2-512` for RSA keys (`sshkey_type_from_name` in sshkey.c).
 */
export const isTypeOfKey = (type: string, key: Buffer): boolean =>
  type !== "" && keyType(key) === type.replace(/^rsa-sha2-(?:256|512)/, "ssh-rsa");

/** Hashes a host name with a 20-byte salt, in the `|1|SALT|HASH` format of `HashKnownHosts`. */
export const hashHostName = (name: string, salt: Buffer): string =>
  `|1|${salt.toString("base64")}|${createHmac("sha1", salt).update(name).digest("base64")}`;

/** Checks whether the host field of a `known_hosts` line is a hash of `name`. */
export const isHashOf = (field: string, name: string): boolean =>
  field.startsWith("|1|") && field === hashHostName(name, Buffer.from(field.split("|")[2]!, "base64"));
