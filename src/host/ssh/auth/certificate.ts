/**
 * @module Extracts the keys from an OpenSSH certificate (PROTOCOL.certkeys). The signature is not verified, so use the
 * result only to reject a host, never to trust one.
 */
import { keyType } from "../../shell/ssh-keys.ts";

/** The two keys in a certificate, both in SSH wire format. */
export interface CertificateKeys {
  /** The public key that the certificate was issued for. */
  readonly subject: Buffer;
  /** The key of the certificate authority. */
  readonly authority: Buffer;
}

/** The suffix that turns the name of a key type or signature algorithm into the name of its certificate variant. */
export const certificateSuffix = "-cert-v01@openssh.com";

/** The number of length-prefixed fields in a public key, by key type. */
const keyFields: ReadonlyMap<string, number> = new Map([
  ["ssh-ed25519", 1],
  ["ssh-rsa", 2],
  ["ecdsa-sha2-nistp256", 2],
  ["ecdsa-sha2-nistp384", 2],
  ["ecdsa-sha2-nistp521", 2],
]);

/**
 * Returns the keys in a certificate.
 *
 * @param wire a key or a certificate in SSH wire format
 * @returns undefined for a plain key, an unsupported key type or a truncated certificate
 */
export function parseCertificateKeys(wire: Buffer): CertificateKeys | undefined {
  const type = keyType(wire);
  const plainType = type.slice(0, -certificateSuffix.length);
  const fieldCount = keyFields.get(plainType);
  if (!type.endsWith(certificateSuffix) || fieldCount === undefined) return undefined;

  const skip = (offset: number, fields: number): number =>
    fields === 0 || offset + 4 > wire.length
      ? offset + 4 * fields
      : skip(offset + 4 + wire.readUInt32BE(offset), fields - 1);
  // Skip the first two fields (the certificate type and a nonce) to reach the public key.
  const keyStart = skip(0, 2);
  const keyEnd = skip(keyStart, fieldCount);
  // Skip the fields between the public key and the CA key: serial (8 bytes), role (4 bytes), key ID, principals,
  // validity (16 bytes), critical options, extensions and a reserved field.
  const authorityStart = skip(skip(keyEnd + 12, 2) + 16, 3);
  const authorityEnd = skip(authorityStart, 1);
  if (authorityEnd > wire.length) return undefined;
  return {
    subject: Buffer.concat([
      Buffer.from([0, 0, 0, plainType.length]),
      Buffer.from(plainType),
      wire.subarray(keyStart, keyEnd),
    ]),
    authority: wire.subarray(authorityStart + 4, authorityEnd),
  };
}

/**
 * Extracts the public key from a certificate, or returns a plain key unchanged. In OpenSSH, revoking a certificate also
 * revokes its public key.
 */
export const toPlainKey = (wire: Buffer): Buffer => parseCertificateKeys(wire)?.subject ?? wire;
