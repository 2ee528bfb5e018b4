/**
 * @module RSA keys and the signatures that they make (RFC 8332). `ssh2` chooses one by what a host says that it knows: SHA-1
 * where it says nothing, and one that it does not accept where it says too much (OpenSSH before 9.4 lists all it has). So
 * each is offered by itself.
 */
import type { ParsedKey } from "ssh2";

const originals = new WeakMap<ParsedKey, { readonly key: ParsedKey; readonly hash: RsaHash }>();

type RsaHash = "sha256" | "sha512";

const hashes: Readonly<Record<string, RsaHash>> = { "rsa-sha2-512": "sha512", "rsa-sha2-256": "sha256" };

const isRsa = ({ type }: ParsedKey): boolean => type === "ssh-rsa";

/**
 * The key once for each signature that it may make, in the order of `accepted`.
 * @param accepted algorithms, by their names in the protocol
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
  // Named so, `ssh2` takes it for a type of its own and does not choose.
  const other = Object.create(key, {
    type: { value: algorithm },
    sign: { value: (data: Buffer | string) => key.sign(data, hash) },
  }) as ParsedKey;
  originals.set(other, { key, hash });
  return other;
}

/** The key and the hash that stand behind one of {@link signatureVariants}; undefined for keys as they are. */
export const findOriginalKey = (
  key: ParsedKey,
): { readonly key: ParsedKey; readonly hash: RsaHash } | undefined => originals.get(key);

/**
 * Returns the size of an RSA key in bits: undefined for a key of another type, and 0 for a malformed key.
 *
 * @param key in SSH wire format (RFC 4253, 6.6): type, exponent, modulus
 */
export function rsaBits(key: Buffer): number | undefined {
  const fields = [...readWireFields(key)];
  if (fields[0]?.toString("latin1") !== "ssh-rsa") return undefined;
  const modulus = fields[2] ?? Buffer.alloc(0);
  const start = modulus.findIndex((byte) => byte !== 0);
  if (start < 0) return 0;
  return (modulus.length - start) * 8 - (Math.clz32(modulus[start]!) - 24);
}

/** Length-prefixed strings, one after another. */
function* readWireFields(data: Buffer): Generator<Buffer> {
  for (let at = 0; at + 4 <= data.length; ) {
    const end = at + 4 + data.readUInt32BE(at);
    if (end > data.length) return;
    yield data.subarray(at + 4, end);
    at = end;
  }
}
