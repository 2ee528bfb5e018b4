/** @module Defines the error that is thrown if a file cannot be decrypted. */

/**
 * A failure to read or decrypt a file. The message starts in lower case, has no final period, and never quotes
 * decrypted data, a key or a password.
 */
export class DecryptionError extends Error {
  override readonly name = "DecryptionError";
}

/**
 * Decodes decrypted data as UTF-8. A byte order mark is kept.
 *
 * @throws DecryptionError if the data is not valid UTF-8, which an HCL string cannot hold
 */
export function decodeText(data: Uint8Array): string {
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(data);
  } catch {
    throw new DecryptionError(
      "the decrypted data is not UTF-8 text, so it cannot be used as a string. Encode binary data with base64 before you encrypt it",
    );
  }
}
