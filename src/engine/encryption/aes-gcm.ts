/** @module Encrypts with AES-GCM. As in OpenTofu, the result consists of the nonce, the ciphertext and the tag. */
import { type CipherGCMTypes, createCipheriv, createDecipheriv, randomBytes } from "node:crypto";

const nonceBytes = 12;
const tagBytes = 16;

export interface AesKey {
  /** A key of 16, 24 or 32 bytes. */
  readonly key: Buffer;
  /** Additional data that is authenticated but not stored. */
  readonly aad: Buffer;
}

export const isAesKey = ({ length }: Buffer): boolean => length === 16 || length === 24 || length === 32;

const getAlgorithm = ({ length }: Buffer) => `aes-${length * 8}-gcm` as CipherGCMTypes;

export function encryptAesGcm({ key, aad }: AesKey, data: Uint8Array): Buffer {
  const nonce = randomBytes(nonceBytes);
  const cipher = createCipheriv(getAlgorithm(key), key, nonce).setAAD(aad);
  return Buffer.concat([nonce, cipher.update(data), cipher.final(), cipher.getAuthTag()]);
}

/** Returns undefined if the key is wrong or the data has been modified. */
export function decryptAesGcm({ key, aad }: AesKey, data: Buffer): Buffer | undefined {
  if (!isAesKey(key) || data.length < nonceBytes + tagBytes) return undefined;
  const decipher = createDecipheriv(getAlgorithm(key), key, data.subarray(0, nonceBytes))
    .setAAD(aad)
    .setAuthTag(data.subarray(-tagBytes));
  const clear = decipher.update(data.subarray(nonceBytes, -tagBytes));
  try {
    decipher.final();
    return clear;
  } catch {
    return undefined;
  }
}
