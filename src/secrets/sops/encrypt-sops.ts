/** @module Writes a sops file in the JSON format for age recipients. It is the inverse of `decrypt-values.ts`. */
import { createCipheriv, hash, randomBytes } from "node:crypto";
import { encryptAge } from "../age/age-thread.ts";

/** A data key, and the entries of the metadata from which each recipient can obtain it. */
export interface SopsKey {
  readonly dataKey: Uint8Array;
  readonly age: readonly { readonly recipient: string; readonly enc: string }[];
}

/** The data keys that this process has created, by their encrypted form. It can read its own files without an identity. */
export const ownDataKeys = new Map<string, Uint8Array>();

/** Creates a data key for the recipients. If one of them is not a public age key, the result is its index. */
export function createSopsKey(
  recipients: readonly string[],
): SopsKey | { readonly invalidRecipient: number } {
  const dataKey = new Uint8Array(randomBytes(32));
  const age = [];
  for (const [index, recipient] of recipients.entries()) {
    const enc = encryptAge(dataKey, recipient);
    if (enc === undefined) return { invalidRecipient: index };
    ownDataKeys.set(enc, dataKey);
    age.push({ recipient, enc });
  }
  return { dataKey, age };
}

/** Returns the text of a sops file. No name may be `sops` or a number, and no value may be empty. */
export function encryptSops(values: ReadonlyMap<string, string>, { dataKey, age }: SopsKey): string {
  const seal = (text: string, additionalData: string): string => {
    const iv = randomBytes(32);
    const cipher = createCipheriv("aes-256-gcm", dataKey, iv).setAAD(Buffer.from(additionalData));
    const data = Buffer.concat([cipher.update(text), cipher.final()]).toString("base64");
    return `ENC[AES256_GCM,data:${data},iv:${iv.toString("base64")},tag:${cipher.getAuthTag().toString("base64")},type:str]`;
  };
  const lastmodified = new Date().toISOString().replace(/\.\d+/, "");
  const digest = hash("sha512", [...values.values()].join(""));
  const mac = seal(digest.toUpperCase(), lastmodified);
  const data = Object.fromEntries([...values].map(([name, value]) => [name, seal(value, `${name}:`)]));
  // By default, sops expects clear text under a name that ends in "_unencrypted".
  const sops = { age, lastmodified, mac, encrypted_regex: ".*", version: "3.9.0" };
  return `${JSON.stringify({ ...data, sops }, undefined, "\t")}\n`;
}
