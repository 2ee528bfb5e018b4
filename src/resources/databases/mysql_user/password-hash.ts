/** @module Hashes MySQL passwords locally, so that the plain text does not end up in the database server's logs. */
import { hash } from "node:crypto";

export const nativePlugin = "mysql_native_password";

/**
 * Returns the hash that an authentication plugin stores for a password, or undefined if the plugin salts its hashes or
 * is not supported.
 */
export function hashPassword(plugin: string | undefined, password: string): string | undefined {
  if (plugin === nativePlugin) return `*${sha1(sha1(password)).toString("hex").toUpperCase()}`;
  return plugin === "ed25519" ? deriveEd25519Key(password).toString("base64").replace(/=+$/, "") : undefined;
}

const sha1 = (data: string | Buffer): Buffer => hash("sha1", data, "buffer");

/**
 * Derives an Ed25519 public key from a password (RFC 8032, section 5.1.5). MariaDB uses a password of any length as the
 * private key (`plugin/auth_ed25519/ref10/keypair.c`), while `node:crypto` accepts only 32 bytes.
 */
function deriveEd25519Key(password: string): Buffer {
  const digest = hash("sha512", password, "buffer").subarray(0, 32);
  const scalar = (BigInt(`0x${digest.reverse().toString("hex")}`) & (2n ** 254n - 8n)) | (2n ** 254n);
  const { Point }: typeof import("@noble/ed25519") = require("@noble/ed25519");
  return Buffer.from(Point.BASE.multiply(scalar % Point.CURVE().n).toBytes());
}
