/** @module The `pbkdf2` key provider, which derives a key from a passphrase. The defaults and minimums are OpenTofu's. */
import { pbkdf2, randomBytes } from "node:crypto";
import { promisify } from "node:util";
import { asObject } from "../../values/json/json-tree.ts";
import { registerSecrets } from "../../values/secrets/secret-registry.ts";
import { type BlockArguments, isIntegerBetween } from "./block-arguments.ts";
import { KeyMismatchError } from "./encryption-error.ts";
import { decodeBase64 } from "./envelope.ts";
import type { KeyProvider } from "./key-provider.ts";

/** The stored metadata. The salt is in Base64. */
interface Parameters {
  readonly salt: string;
  readonly iterations: number;
  readonly hash_function: "sha256" | "sha512";
  readonly key_length: number;
}

const minPassphraseBytes = 16;
const minIterations = 200_000;
const maxIterations = 2 ** 31 - 1;
const maxLength = 1024;

/**
 * The most iterations that stored metadata can demand, unless the settings specify more. They take several seconds.
 * Without a limit, a modified state could keep the process busy for hours.
 */
const defaultIterationLimit = 10_000_000;

/** The keys that this process has derived, by passphrase and parameters. One derivation takes about half a second. */
const derivedKeys = new Map<string, Promise<Buffer>>();

/**
 * The salts for new data, by passphrase and settings. A salt that has decrypted data is used again, so that the state,
 * the plan and the history need only one derivation together.
 */
const salts = new Map<string, string>();

const formatCacheKey = (passphrase: Buffer, { iterations, hash_function, key_length, salt }: Parameters) =>
  [
    passphrase.toString("hex"),
    iterations,
    hash_function,
    key_length,
    Buffer.byteLength(salt, "base64"),
  ].join();

function deriveKey(passphrase: Buffer, parameters: Parameters): Promise<Buffer> {
  const { salt, iterations, key_length: length, hash_function: hash } = parameters;
  const name = `${formatCacheKey(passphrase, parameters)},${salt}`;
  return derivedKeys.getOrInsertComputed(name, () =>
    promisify(pbkdf2)(passphrase, Buffer.from(salt, "base64"), iterations, length, hash),
  );
}

export const pbkdf2Provider: KeyProvider = {
  async createKey(settings) {
    const passphrase = readPassphrase(settings, "encryption_key");
    const fresh = readParameters(settings);
    const name = formatCacheKey(passphrase, fresh);
    salts.getOrInsert(name, fresh.salt);
    const metadata = { ...fresh, salt: salts.get(name)! };
    return { key: await deriveKey(passphrase, metadata), metadata };
  },

  async recoverKey(settings, metadata) {
    const limit = Math.max(defaultIterationLimit, countIterations(readParameters(settings)));
    const passphrase = readPassphrase(settings, "decryption_key");
    const stored = parseMetadata(metadata);
    if (countIterations(stored) > limit)
      throw new KeyMismatchError(
        `the metadata demands ${countIterations(stored)} iterations, but the limit is ${limit}. If that number is intended, set iterations to it`,
      );
    const name = formatCacheKey(passphrase, stored);
    return {
      key: await deriveKey(passphrase, stored),
      onVerified: () => void salts.getOrInsert(name, stored.salt),
    };
  },
};

/** PBKDF2 runs all iterations once for each block of the key (RFC 8018, section 5.2). */
const countIterations = ({ iterations, key_length, hash_function }: Parameters): number =>
  iterations * Math.ceil(key_length / (hash_function === "sha256" ? 32 : 64));

function readPassphrase(settings: BlockArguments, field: "encryption_key" | "decryption_key"): Buffer {
  const text = settings.string("passphrase") ?? "";
  registerSecrets([text]);
  if (!settings.has("chain")) {
    if (Buffer.byteLength(text) >= minPassphraseBytes) return Buffer.from(text);
    throw settings.error("passphrase", `must have at least ${minPassphraseBytes} characters`);
  }
  if (text !== "") throw settings.error("chain", "cannot be combined with passphrase");
  const key = settings.key("chain", field);
  if (key === undefined && field === "decryption_key")
    throw new KeyMismatchError("its chain supplied no key");
  if (key !== undefined && key.length >= minPassphraseBytes) return key;
  throw settings.error("chain", `must supply a key of at least ${minPassphraseBytes} bytes`);
}

/** Returns the configured parameters with a new salt. */
function readParameters(settings: BlockArguments): Parameters {
  const hash = settings.string("hash_function") ?? "sha512";
  if (!isHashFunction(hash)) throw settings.error("hash_function", 'must be "sha256" or "sha512"');
  return {
    salt: randomBytes(settings.integer("salt_length", 1, maxLength) ?? 32).toString("base64"),
    iterations: settings.integer("iterations", minIterations, maxIterations) ?? 600_000,
    hash_function: hash,
    key_length: settings.integer("key_length", 1, maxLength) ?? 32,
  };
}

const isHashFunction = (name: unknown): name is Parameters["hash_function"] =>
  name === "sha256" || name === "sha512";

function parseMetadata(metadata: unknown): Parameters {
  if (metadata === undefined) throw new KeyMismatchError("the data was not encrypted with this key provider");
  const { salt, iterations, hash_function, key_length } = asObject(metadata);
  if (
    typeof salt === "string" &&
    decodeBase64(salt)?.length &&
    isIntegerBetween(iterations, 1, Infinity) &&
    isHashFunction(hash_function) &&
    isIntegerBetween(key_length, 1, maxLength)
  )
    return { salt, iterations, hash_function, key_length };
  throw new KeyMismatchError("the stored metadata is damaged");
}
