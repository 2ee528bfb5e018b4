/** @module Decrypts data in the age format (age-encryption.org/v1) with the user's identities. */
import { decodeLoginFile, decodeText } from "../../diagnostics/decode-text.ts";
import { DecryptionError } from "../decryption-error.ts";
import { callAgeLibrary } from "./age-thread.ts";
import { type AgeIdentities, getDefaultKeyFile } from "./identities.ts";

/**
 * Decrypts a binary or armored age file.
 *
 * @returns the decrypted data, or undefined if none of the identities is a recipient
 * @throws DecryptionError if the data is not an intact age file, or if an identity is malformed and no other one matches
 */
export function decryptAge(content: Buffer, { identities }: AgeIdentities): Uint8Array | undefined {
  const start = decodeLoginFile(content.subarray(0, 1024));
  const isArmored = start.trimStart().startsWith("-----BEGIN AGE ENCRYPTED FILE-----");
  if (!isArmored && !start.startsWith("age-encryption.org/v1\n"))
    throw new DecryptionError("the data is not encrypted with age");
  if (identities.length === 0) return undefined;
  const response = callAgeLibrary({
    file: isArmored ? decodeText(content) : new Uint8Array(content),
    identities: identities.map(({ key }) => key),
  });
  if ("data" in response) return response.data;
  if ("invalidIdentity" in response)
    throw new DecryptionError(
      `${identities[response.invalidIdentity]!.source} contains a malformed age key. Check that the key was copied completely`,
    );
  if (response.failure === "no-matching-identity") return undefined;
  throw new DecryptionError(
    "the age data is truncated or was modified. Restore the file from version control",
  );
}

/** Explains why no identity could decrypt a file, and how to provide one. */
export function describeMissingIdentity({ identities, problems }: AgeIdentities): string {
  const sources = [...new Set(identities.map(({ source }) => source))];
  return [
    sources.length === 0
      ? "no age key was found."
      : `no age key in ${sources.join(" or ")} matches the file.`,
    ...problems,
    `Put the key in SOPS_AGE_KEY, in the file that SOPS_AGE_KEY_FILE names, or in ${getDefaultKeyFile()}`,
  ].join(" ");
}
