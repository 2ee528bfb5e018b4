/** @module Dummy public keys that have no known private key. */

/** Returns an `ssh-ed25519 BASE64` key that consists of 32 copies of `byte`, encoded as in RFC 8709. */
export const publicKey = (byte: number): string =>
  `ssh-ed25519 ${Buffer.concat([Buffer.from("\0\0\0\x0bssh-ed25519\0\0\0\x20"), Buffer.alloc(32, byte)]).toString("base64")}`;
