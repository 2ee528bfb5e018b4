/** @module Defines the error that is thrown if a file cannot be decrypted. */

/**
 * A failure to read or decrypt a file. The message starts in lower case, has no final period, and never quotes
 * decrypted data, a key or a password.
 */
export class DecryptionError extends Error {
  override readonly name = "DecryptionError";
}
