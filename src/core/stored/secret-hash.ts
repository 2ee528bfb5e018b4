/**
 * @module Hashes secrets with salted scrypt (RFC 7914). The hashes reveal whether a secret has changed, but make
 * brute-force guessing slow even for short secrets.
 */
import { randomBytes, scrypt, timingSafeEqual } from "node:crypto";

/** The scrypt parameters. Each guess needs 16 MiB of memory and about 30 ms. */
const scryptCost = { N: 2 ** 14, r: 8, p: 1 };
const hashBytes = 32;

export interface SecretHasher {
  /** Returns a salted hash of a string for storage in the state. */
  readonly of: (text: string) => Promise<string>;
  /** Checks whether a stored hash matches a string. Returns false if the hash is malformed. */
  readonly matches: (stored: string, text: string) => Promise<boolean>;
}

/**
 * Creates a hasher that uses one random salt for all new hashes and caches its results. A secret that a thousand hosts
 * share is therefore hashed only once.
 */
export function createSlowHasher(): SecretHasher {
  const salt = randomBytes(16);
  const known = new Map<string, Promise<Buffer>>();
  const hash = (text: string, own: Buffer): Promise<Buffer> => {
    const key = `${own.toString("base64")} ${text}`;
    return known.getOrInsertComputed(key, () => derive(text, own));
  };
  return {
    of: async (text) =>
      ["scrypt", salt.toString("base64"), (await hash(text, salt)).toString("base64")].join(":"),
    async matches(stored, text) {
      const [name, own, wanted] = stored.split(":");
      if (name !== "scrypt" || own === undefined || wanted === undefined) return false;
      const expected = Buffer.from(wanted, "base64");
      return (
        expected.length === hashBytes &&
        timingSafeEqual(expected, await hash(text, Buffer.from(own, "base64")))
      );
    },
  };
}

const derive = (text: string, salt: Buffer): Promise<Buffer> =>
  new Promise((resolve, reject) => {
    scrypt(text, salt, hashBytes, scryptCost, (error, key) =>
      error === null ? resolve(key) : reject(error),
    );
  });
