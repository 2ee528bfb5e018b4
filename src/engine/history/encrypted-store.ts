/**
 * @module Encrypts the records of a store with AES-256-GCM and a key that is derived from a passphrase. The parameters
 * are the defaults of OpenTofu's `pbkdf2` key provider and `aes_gcm` method.
 * Source: https://opentofu.org/docs/language/state/encryption/
 */
import { createCipheriv, createDecipheriv, pbkdf2, randomBytes } from "node:crypto";
import { promisify } from "node:util";
import { type HistoryStore, listRecordKeys } from "./history-store.ts";

const iterations = 600_000;
const nonceBytes = 12;
const tagBytes = 16;

/** The stored form of an encrypted part. The data consists of the nonce, the authentication tag and the ciphertext. */
const envelopePattern = /^\{"salt":"([0-9a-f]{64})","encrypted_data":"([^"]*)"\}\n$/;

/** Checks whether a stored part is encrypted. */
export const isEncrypted = (text: string): boolean => envelopePattern.test(text);

/**
 * Wraps a store so that it encrypts new records. `read` returns a part as it is stored if that part is not encrypted,
 * or if no passphrase decrypts it.
 * @param passphrases the passphrase for new records, followed by older ones that are only used for reading
 */
export function withEncryption(store: HistoryStore, passphrases: readonly string[]): HistoryStore {
  const keys = new Map<string, Promise<Buffer>>();
  const deriveKey = (passphrase: string, salt: string): Promise<Buffer> => {
    const name = `${salt} ${passphrase}`;
    if (!keys.has(name))
      keys.set(name, promisify(pbkdf2)(passphrase, Buffer.from(salt, "hex"), iterations, 32, "sha512"));
    return keys.get(name)!;
  };
  let writeSalt: string | undefined;
  return {
    ...store,
    async read(key, part) {
      const text = await store.read(key, part);
      const [, salt, encoded] = envelopePattern.exec(text ?? "") ?? [];
      if (salt === undefined) return text;
      for (const passphrase of passphrases) {
        const secret = await deriveKey(passphrase, salt);
        const decrypted = decrypt(Buffer.from(encoded!, "base64"), secret, `${key} ${part}`);
        if (decrypted !== undefined) return decrypted;
      }
      return text;
    },
    async write(key, part, text) {
      writeSalt ??= await chooseSalt(store);
      const data = encrypt(text, await deriveKey(passphrases[0]!, writeSalt), `${key} ${part}`);
      const envelope = { salt: writeSalt, encrypted_data: data.toString("base64") };
      await store.write(key, part, `${JSON.stringify(envelope)}\n`);
    },
  };
}

/** Reuses the salt of the newest record. With a salt per record, a list would need a slow key derivation per run. */
async function chooseSalt(store: HistoryStore): Promise<string> {
  const [newest] = await listRecordKeys(store);
  const text = newest && (await store.read(newest.key, "summary").catch(() => undefined));
  return envelopePattern.exec(text ?? "")?.[1] ?? randomBytes(32).toString("hex");
}

/** Encrypts a part. `name` is authenticated, so that the part cannot be copied into another record. */
function encrypt(text: string, secret: Buffer, name: string): Buffer {
  const nonce = randomBytes(nonceBytes);
  const cipher = createCipheriv("aes-256-gcm", secret, nonce).setAAD(Buffer.from(name));
  const ciphertext = [cipher.update(text, "utf8"), cipher.final()];
  return Buffer.concat([nonce, cipher.getAuthTag(), ...ciphertext]);
}

/** Decrypts a part, or returns undefined if the key is wrong or the data has been modified. */
function decrypt(data: Buffer, secret: Buffer, name: string): string | undefined {
  try {
    const nonce = data.subarray(0, nonceBytes);
    const decipher = createDecipheriv("aes-256-gcm", secret, nonce, { authTagLength: tagBytes })
      .setAAD(Buffer.from(name))
      .setAuthTag(data.subarray(nonceBytes, nonceBytes + tagBytes));
    return Buffer.concat([
      decipher.update(data.subarray(nonceBytes + tagBytes)),
      decipher.final(),
    ]).toString();
  } catch {
    return undefined;
  }
}
