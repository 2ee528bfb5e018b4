/**
 * @module Offers an RSA key once for each allowed signature algorithm (RFC 8332). By default, the `ssh2` library picks
 * one algorithm from the server's advertised list. That is unreliable: it falls back to SHA-1 if there is no list, and
 * OpenSSH before 9.4 also advertises disabled algorithms.
 */
import type { ParsedKey } from "ssh2";

const originals = new WeakMap<ParsedKey, { readonly key: ParsedKey; readonly hash: RsaHash }>();

type RsaHash = "sha256" | "sha512";

const hashes: Readonly<Record<string, RsaHash>> = { "rsa-sha2-512": "sha512", "rsa-sha2-256": "sha256" };

const isRsa = ({ type }: ParsedKey): boolean => type === "ssh-rsa";

/**
 * Returns one variant of a key for each allowed signature algorithm, in the order of `accepted`.
 * @param accepted the protocol names of the allowed algorithms
 */
export function signatureVariants(key: ParsedKey, accepted: readonly string[]): readonly ParsedKey[] {
  if (!isRsa(key)) return accepted.includes(key.type) ? [key] : [];
  return accepted.flatMap((algorithm) => {
    const hash = hashes[algorithm];
    if (hash !== undefined) return [createSha2Variant(key, algorithm, hash)];
    return algorithm === "ssh-rsa" ? [key] : [];
  });
}

function createSha2Variant(key: ParsedKey, algorithm: string, hash: RsaHash): ParsedKey {
  // Set the key's type to the signature algorithm. `ssh2` then no longer recognises it as RSA and does not pick its own
  // hash.
  const other = Object.create(key, {
    type: { value: algorithm },
    sign: { value: (data: Buffer | string) => key.sign(data, hash) },
  }) as ParsedKey;
  originals.set(other, { key, hash });
  return other;
}

/**
 * Given a key that `createSha2Variant` has wrapped to sign with SHA-2, returns the underlying RSA key and the hash
 * algorithm. Returns undefined for any other key.
 */
export const findOriginalKey = (
  key: ParsedKey,
): { readonly key: ParsedKey; readonly hash: RsaHash } | undefined => originals.get(key);

/**
 * Returns the size of an RSA key in bits. Returns undefined if the key is not an RSA key, and 0 if it is malformed.
 * @param key the public key in SSH wire format (RFC 4253, 6.6): type, exponent, modulus
 */
export function rsaBits(key: Buffer): number | undefined {
  const fields = [...readWireFields(key)];
  if (fields[0]?.toString("latin1") !== "ssh-rsa") return undefined;
  const modulus = fields[2] ?? Buffer.alloc(0);
  const start = modulus.findIndex((byte) => byte !== 0);
  if (start < 0) return 0;
  return (modulus.length - start) * 8 - (Math.clz32(modulus[start]!) - 24);
}

/** Yields the length-prefixed fields of a buffer in SSH wire format. */
function* readWireFields(data: Buffer): Generator<Buffer> {
  for (let at = 0; at + 4 <= data.length;) {
    const end = at + 4 + data.readUInt32BE(at);
    if (end > data.length) return;
    yield data.subarray(at + 4, end);
    at = end;
  }
}
