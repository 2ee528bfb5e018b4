/**
 * @module Normalises SSH public keys. OpenSSH accepts several encodings of the same key, and revoking a key must match
 * all of them.
 */
import { encodeSshStrings } from "../../../framework/index.ts";

/**
 * Maps signature algorithm names to key types. OpenSSH accepts these names in place of a key type (see `sshkey_read` in
 * sshkey.c).
 */
const algorithmTypes = new Map([
  ["rsa-sha2-256", "ssh-rsa"],
  ["rsa-sha2-512", "ssh-rsa"],
  ["webauthn-sk-ecdsa-sha2-nistp256@openssh.com", "sk-ecdsa-sha2-nistp256@openssh.com"],
]);

/**
 * The short key type names that OpenSSH also accepts inside a base64-encoded key. They are case-insensitive (see
 * `sshkey_type_from_name` in sshkey.c).
 */
const shortNames = new Map([
  ["RSA", "ssh-rsa"],
  ["DSA", "ssh-dss"],
  ["ED25519", "ssh-ed25519"],
  ["ED25519-SK", "sk-ssh-ed25519@openssh.com"],
]);

const normaliseType = (name: string): string => algorithmTypes.get(name) ?? name;

/**
 * Normalises a public key to `TYPE BASE64`, as ssh-keygen(1) writes it. Returns undefined if the text is not a complete
 * key of the given type.
 */
export function normalisePublicKey(writtenType: string, text: string): string | undefined {
  const base64 = text.replace(/[\f\v]/g, "");
  const wire = Buffer.from(base64, "base64");
  const [name, ...fields] = (wire.toString("base64") === base64 && splitFields(wire)) || [];
  if (name === undefined || fields.length === 0) return undefined;
  const type = normaliseType(writtenType);
  const innerType = stripTrailingNul(name);
  if ((shortNames.get(innerType.toUpperCase()) ?? normaliseType(innerType)) !== type) return undefined;
  const normalised = fields.map((field, i) => {
    if (type === "ssh-rsa" || type === "ssh-dss") return stripLeadingZeros(field);
    const isCurve = /^(?:sk-)?ecdsa-/.test(type) && !type.includes("-cert-") && i === 0;
    const isApplication = type.startsWith("sk-") && !type.includes("-cert-") && i === fields.length - 1;
    return isCurve || isApplication ? stripTrailingNul(field) : field;
  });
  const encoded = encodeSshStrings([type, ...normalised].map((field) => Buffer.from(field, "latin1")));
  return `${type} ${encoded.toString("base64")}`;
}

/**
 * Splits an encoded key into its length-prefixed fields (RFC 4253, section 6.6). Returns undefined if the key is
 * truncated.
 */
function splitFields(wire: Buffer): readonly string[] | undefined {
  const fields: string[] = [];
  let end = 0;
  while (end + 4 <= wire.length) {
    const start = end + 4;
    end = start + wire.readUInt32BE(end);
    fields.push(wire.toString("latin1", start, Math.min(end, wire.length)));
  }
  return end === wire.length ? fields : undefined;
}

const stripTrailingNul = (name: string): string => (name.endsWith("\0") ? name.slice(0, -1) : name);

/**
 * Removes redundant leading zeros from an SSH multiple-precision integer (`mpint`). One zero is kept if the next byte
 * has its high bit set (RFC 4251, section 5).
 */
function stripLeadingZeros(integer: string): string {
  let start = 0;
  while (integer[start] === "\0" && integer.charCodeAt(start + 1) < 0x80) start++;
  return integer.slice(start);
}
