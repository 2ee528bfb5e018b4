/** @module Encrypts the records of a store with AES-256-GCM and the keys of `history-keys.ts`. */
import { decryptAesGcm, encryptAesGcm } from "../encryption/aes-gcm.ts";
import type { Keyring } from "../encryption/keyring.ts";
import { HistoryKeys } from "./history-keys.ts";
import type { HistoryStore } from "./history-store.ts";

/** The stored form of an encrypted part, with the ID of its key. */
const partPattern = /^\{"key":"([0-9a-f]{20})","encrypted_data":"([^"]*)"\}\n$/;

/** Checks whether a stored part is encrypted. */
export const isEncrypted = (text: string): boolean => partPattern.test(text);

/**
 * Wraps a store so that it encrypts new records if the keyring encrypts. `read` returns a part as it is stored if that
 * part is not encrypted, or if no key decrypts it.
 */
export function withEncryption(
  store: HistoryStore,
  keyring: Keyring,
  keys = new HistoryKeys(store, keyring),
): HistoryStore {
  // The name of a part is authenticated, so that the part cannot be copied into another record.
  const toAesKey = (secret: Buffer, key: string, part: string) => ({
    key: secret,
    aad: Buffer.from(`${key} ${part}`),
  });
  return {
    ...store,
    async read(key, part) {
      const text = await store.read(key, part);
      const [, id, encoded = ""] = partPattern.exec(text ?? "") ?? [];
      const found = id === undefined ? undefined : await keys.find(id);
      if (found === undefined) return text;
      return (
        decryptAesGcm(toAesKey(found.secret, key, part), Buffer.from(encoded, "base64"))?.toString() ?? text
      );
    },
    async write(key, part, text) {
      if (!keyring.isEncrypting) return store.write(key, part, text);
      const { id, secret } = await keys.getCurrent();
      const data = encryptAesGcm(toAesKey(secret, key, part), Buffer.from(text));
      return store.write(
        key,
        part,
        `${JSON.stringify({ key: id, encrypted_data: data.toString("base64") })}\n`,
      );
    },
  };
}
