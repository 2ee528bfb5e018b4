/** @module The interface of key providers. */
import type { BlockArguments } from "./block-arguments.ts";

export interface CreatedKey {
  readonly key: Buffer;
  /** The JSON value from which the provider can recover the key. It is stored in clear text next to the data. */
  readonly metadata: object;
}

export interface RecoveredKey {
  readonly key: Buffer;
  /** Called once the key has decrypted the data, which proves that the metadata is authentic. */
  readonly onVerified?: () => void;
}

/** A type of `key_provider` block. Both methods throw an `EncryptionError` if the block is invalid or unusable. */
export interface KeyProvider {
  /** Returns a key for encrypting new data. */
  createKey(settings: BlockArguments): Promise<CreatedKey>;
  /**
   * Returns the key of existing data.
   *
   * @param metadata the stored JSON value, which an attacker may have written. It is undefined if none was stored.
   * @throws KeyMismatchError if the data does not belong to this key provider
   */
  recoverKey(settings: BlockArguments, metadata: unknown): Promise<RecoveredKey>;
}
