/** @module The filter `password_hash`, for SHA-256 and SHA-512 with an explicit salt. */
import { hash } from "node:crypto";
import { spend } from "../python/budget.ts";
import { defineBuiltin, findBuiltin } from "../python/define-builtin.ts";
import { fail, failUnsupported } from "../python/marker.ts";
import { toText } from "../python/to-text.ts";
import { asIndex, asString, isTruthy } from "../python/value.ts";

/** `rotation` is the direction in which the three bytes of each group rotate when a digest is encoded. */
const schemes = {
  sha256: { id: 5, defaultRounds: 535_000, rotation: 2 },
  sha512: { id: 6, defaultRounds: 656_000, rotation: 1 },
};

type Algorithm = keyof typeof schemes;

const alphabet = "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

/** Encodes up to three bytes in the Base64 variant of crypt(3), which starts with the least significant bits. */
function encodeGroup(bytes: readonly number[]): string {
  const bits = bytes.reduce((sum, byte, i) => sum | (byte << (8 * i)), 0);
  return Array.from({ length: bytes.length + 1 }, (_, i) => alphabet[(bits >> (6 * i)) & 63]).join("");
}

/** Computes the digest that Ulrich Drepper specifies in "Unix crypt using SHA-256 and SHA-512". */
function computeDigest(algorithm: Algorithm, password: Buffer, salt: Buffer, rounds: number): Buffer {
  const digest = (...parts: Buffer[]) => hash(algorithm, Buffer.concat(parts), "buffer");
  const stretch = (part: Buffer, count: number) =>
    Buffer.alloc(part.length, digest(...Array<Buffer>(count).fill(part)));
  const alternate = digest(password, salt, password);
  const parts = [password, salt, Buffer.alloc(password.length, alternate)];
  for (let bits = password.length; bits > 0; bits >>= 1) parts.push(bits & 1 ? alternate : password);
  let result = digest(...parts);
  const [p, s, none] = [stretch(password, password.length), stretch(salt, 16 + result[0]!), Buffer.alloc(0)];
  for (let i = 0; i < rounds; i++)
    result = digest(i % 2 ? p : result, i % 3 ? s : none, i % 7 ? p : none, i % 2 ? result : p);
  return result;
}

/** The default number of rounds takes seconds, and all hosts usually need the same hash. */
const digests = new Map<string, Buffer>();
const maxDigests = 10_000;

function encodeDigest(digest: Buffer, rotation: number): string {
  const count = Math.floor(digest.length / 3);
  const groups = Array.from({ length: count }, (_, i) =>
    [2, 1, 0].map((position) => digest[i + count * ((position + i * rotation) % 3)]!),
  );
  return [...groups, [...digest.subarray(3 * count)]].map(encodeGroup).join("");
}

/**
 * Ansible passes the salt to libxcrypt's `crypt_gensalt` as random bytes. That function encodes up to four groups of
 * three bytes, and uses a group only if another byte follows it.
 */
function deriveSalt(text: string): string {
  if (!/^[./\dA-Za-z]{3,16}$/.test(text))
    fail("The salt must have 3 to 16 letters, digits, dots or slashes.");
  const groups = text.match(/...(?=.)/g) ?? [];
  return groups
    .slice(0, 4)
    .map((group) => encodeGroup([...Buffer.from(group)]))
    .join("");
}

export const passwordHash = defineBuiltin(
  "password hashtype? salt? salt_size? rounds?",
  (value, type = "sha512", givenSalt = null, _saltSize = null, givenRounds = null) => {
    const algorithm = asString(type).replace(/_crypt$/, "") as Algorithm;
    const { id, defaultRounds, rotation } =
      findBuiltin(schemes, algorithm) ?? failUnsupported("A password hash other than sha512 and sha256");
    if (!isTruthy(givenSalt))
      failUnsupported("A password hash without a salt", "It would change with every plan. Pass a salt.");
    const [password, salt] = [toText(value), deriveSalt(asString(givenSalt))];
    const length = Buffer.byteLength(password);
    if (length >= 512 || password.includes("\0"))
      fail("The password must be shorter than 512 bytes, and must not contain a null character.");
    const requested = isTruthy(givenRounds) ? asIndex(givenRounds) : defaultRounds;
    if (requested < 0) fail("The number of rounds is negative.");
    const rounds = Math.max(requested, 1000);
    spend(rounds * (12 + length / 16));
    const key = JSON.stringify([algorithm, password, salt, rounds]);
    const digest =
      digests.get(key) ?? computeDigest(algorithm, Buffer.from(password), Buffer.from(salt), rounds);
    if (digests.size < maxDigests) digests.set(key, digest);
    return `$${id}$${rounds === 5000 ? "" : `rounds=${rounds}$`}${salt}$${encodeDigest(digest, rotation)}`;
  },
);
