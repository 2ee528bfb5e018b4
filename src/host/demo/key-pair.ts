/** @module Generates Ed25519 key pairs in OpenSSH format. */
import ssh2 from "ssh2";

export interface KeyPair {
  /** The public key, in the form `ssh-ed25519 AAAA…`. */
  readonly public: string;
  readonly private: string;
}

/**
 * Generates a key pair. It retries until the keys can be parsed, because about 1 in 200 keys that `ssh2` generates is
 * malformed.
 */
export function generateKeyPair(): KeyPair {
  for (;;) {
    const pair = ssh2.utils.generateKeyPairSync("ed25519");
    const readable = [pair.private, pair.public].every(
      (text) => !(ssh2.utils.parseKey(text) instanceof Error),
    );
    if (readable) return { public: pair.public.split(" ").slice(0, 2).join(" "), private: pair.private };
  }
}
