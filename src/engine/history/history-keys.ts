/**
 * @module Manages the random keys that encrypt the records of a history. Each key is stored in the history, encrypted
 * like a state. Rotating the state's key therefore rewrites only these keys, and listing a thousand records needs only
 * one request to the key provider.
 */
import { randomBytes } from "node:crypto";
import { asObject, parseJsonOrUndefined } from "../../values/json/json-tree.ts";
import { EncryptionError } from "../encryption/encryption-error.ts";
import { decodeBase64, type KeyMetadata, parseEnvelope } from "../encryption/envelope.ts";
import { encryptEnvelope, type Keyring } from "../encryption/keyring.ts";
import type { HistoryStore } from "./history-store.ts";

/** The start of the record keys under which the keys are stored. They are not runs, so they never expire. */
const prefix = "encryption-";

/** Each attempt on a forged key can take seconds, so the remaining keys are skipped after this many failures. */
const maxFailures = 8;

export interface HistoryKey {
  /** The creation time in milliseconds, followed by random digits, in hexadecimal. */
  readonly id: string;
  readonly secret: Buffer;
  /** Whether a previous state key has protected this key. Its holders must not be able to read new records. */
  readonly isRetired: boolean;
  /** How the key is stored: `clear`, `fallback`, or the JSON metadata of a key of the current method. */
  readonly protection: string;
}

export class HistoryKeys {
  readonly #store: HistoryStore;
  readonly #keyring: Keyring;
  readonly #keys = new Map<string, Promise<HistoryKey | undefined>>();
  #failures = 0;
  #current: Promise<HistoryKey> | undefined;

  constructor(store: HistoryStore, keyring: Keyring) {
    this.#store = store;
    this.#keyring = keyring;
  }

  /**
   * Returns a key, or undefined if it is missing or no method decrypts it.
   * @throws BackendError if the store or a key provider fails
   */
  find(id: string): Promise<HistoryKey | undefined> {
    return this.#keys.getOrInsertComputed(id, () => this.#read(id));
  }

  /** Returns the key for new records, and creates it if necessary. Concurrent runs may each create one. */
  getCurrent(): Promise<HistoryKey> {
    this.#current ??= this.#chooseCurrent().catch((error: unknown) => {
      this.#current = undefined;
      throw error;
    });
    return this.#current;
  }

  /** Stores every readable key with the current method of the state, and returns the keys, newest first. */
  async reencrypt(): Promise<readonly HistoryKey[]> {
    const ids = (await this.#store.list()).flatMap((key) =>
      key.startsWith(prefix) ? [key.slice(prefix.length)] : [],
    );
    const keys: HistoryKey[] = [];
    for (const id of ids.sort().reverse()) {
      const key = await this.find(id).catch((error: unknown) => {
        if (error instanceof EncryptionError) return undefined;
        this.#keys.delete(id);
        throw error;
      });
      if (key !== undefined) keys.push(key);
    }
    const current = describeProtection(await this.#keyring.getKey());
    for (const key of keys) if (key.protection !== current) await this.#write(key);
    return keys;
  }

  async #chooseCurrent(): Promise<HistoryKey> {
    const existing = (await this.reencrypt()).find(({ isRetired }) => !isRetired);
    if (existing !== undefined) return existing;
    const id = `${Date.now().toString(16).padStart(12, "0")}${randomBytes(4).toString("hex")}`;
    const key = { id, secret: randomBytes(32), isRetired: false };
    return this.#write(key);
  }

  async #read(id: string): Promise<HistoryKey | undefined> {
    const text = await this.#store.read(`${prefix}${id}`, "key");
    const envelope = parseEnvelope(text ?? "");
    if (envelope === "clear") return parseKey(id, text!, "clear");
    if (envelope === "damaged" || this.#failures >= maxFailures) return undefined;
    try {
      const { data, isFallback } = await this.#keyring.decrypt(envelope, this.#store.name);
      return parseKey(id, data.toString(), isFallback ? "fallback" : describeProtection(envelope));
    } catch (error) {
      this.#failures++;
      if (error instanceof EncryptionError && error.diagnostic.code === "state-decryption-failed")
        return undefined;
      throw error;
    }
  }

  async #write(key: Omit<HistoryKey, "protection">): Promise<HistoryKey> {
    const text = JSON.stringify({ secret: key.secret.toString("base64"), retired: key.isRetired });
    const stateKey = await this.#keyring.getKey();
    const stored = stateKey === undefined ? text : encryptEnvelope(stateKey, Buffer.from(text));
    await this.#store.write(`${prefix}${key.id}`, "key", `${stored}\n`);
    const written = { ...key, protection: describeProtection(stateKey) };
    this.#keys.set(key.id, Promise.resolve(written));
    return written;
  }
}

const describeProtection = (key: { readonly metadata: KeyMetadata } | undefined): string =>
  key === undefined ? "clear" : JSON.stringify(key.metadata);

function parseKey(id: string, text: string, protection: string): HistoryKey | undefined {
  const { secret: encoded, retired } = asObject(parseJsonOrUndefined(text));
  const secret = decodeBase64(encoded);
  const isRetired = retired !== false || protection === "clear" || protection === "fallback";
  return secret && { id, secret, isRetired, protection };
}
