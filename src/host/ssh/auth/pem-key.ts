/** @module Converts the PEM private keys that OpenSSL writes, such as PKCS#8, to the formats that ssh2 reads. */
import { createPrivateKey, type KeyObject } from "node:crypto";
import { encodeSshStrings } from "../../shell/ssh-keys.ts";

/** Checks whether a text has a key for {@link convertPemKey}. Other text may surround it, such as `EC PARAMETERS`. */
export const hasPemKey = (text: string): boolean =>
  /^-----BEGIN (?:ENCRYPTED |RSA |EC )?PRIVATE KEY-----$/m.test(text);

/** Returns the decrypted key in a format that ssh2 reads, or the reason why it is unusable. */
export function convertPemKey(text: string, passphrase: string | undefined): string | Error {
  const isEncrypted = /^(?:-----BEGIN |Proc-Type: 4,)ENCRYPTED/m.test(text);
  if (isEncrypted && !passphrase) return new Error("it is encrypted, and no passphrase was given");
  let key: KeyObject;
  try {
    key = createPrivateKey({ key: text, passphrase });
  } catch {
    return new Error(isEncrypted ? "the passphrase does not decrypt it" : "its PEM data is damaged");
  }
  switch (key.asymmetricKeyType) {
    case "rsa":
      return key.export({ type: "pkcs1", format: "pem" }).toString();
    case "ec":
      return key.export({ type: "sec1", format: "pem" }).toString();
    case "ed25519":
      return formatEd25519Key(key);
    default:
      return new Error(`its type is ${key.asymmetricKeyType}, but SSH needs RSA, ECDSA or Ed25519`);
  }
}

/** Formats a key as in OpenSSH's PROTOCOL.key, which is the only format in which ssh2 reads Ed25519 keys from PEM text. */
function formatEd25519Key(key: KeyObject): string {
  const { d, x } = key.export({ format: "jwk" });
  const seed = Buffer.from(d!, "base64url");
  const publicKey = Buffer.from(x!, "base64url");
  const checkIntegers = Buffer.alloc(8);
  const comment = "";
  // The private section has 131 bytes, and must fill whole blocks of 8.
  const padding = Buffer.from([1, 2, 3, 4, 5]);
  const privateSection = Buffer.concat([
    checkIntegers,
    encodeSshStrings(["ssh-ed25519", publicKey, Buffer.concat([seed, publicKey]), comment]),
    padding,
  ]);
  const noEncryption = encodeSshStrings(["none", "none", ""]);
  const publicSection = encodeSshStrings(["ssh-ed25519", publicKey]);
  const keyCount = Buffer.from([0, 0, 0, 1]);
  const data = Buffer.concat([
    Buffer.from("openssh-key-v1\0"),
    noEncryption,
    keyCount,
    encodeSshStrings([publicSection, privateSection]),
  ]);
  const label = "OPENSSH PRIVATE KEY";
  return `-----BEGIN ${label}-----\n${data.toString("base64")}\n-----END ${label}-----\n`;
}
