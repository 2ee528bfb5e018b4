/** @module Declares the option `-key` of `conn3x access`. */
import { getKeyFingerprint, parseKeyLines, validatePublicKeys } from "../../resources/index.ts";
import type { OptionSpec } from "../command-line/option.ts";

/** Returns the fingerprints of public keys, or else those that a string contains, as the output of `ssh-keygen -l` does. */
export function parseFingerprints(text: string): readonly string[] {
  const keys = parseKeyLines(text);
  return keys.length > 0
    ? keys.map(getKeyFingerprint)
    : (text.match(/SHA256:[A-Za-z\d+/]{43}(?![A-Za-z\d+/])/g) ?? []);
}

// A value that no key can match would report every host as clean.
function checkKey(text: string): string | undefined {
  const keys = parseKeyLines(text);
  if (keys.some(({ key }) => key.includes("-cert-")))
    return "is a certificate. Use the public key that it certifies";
  if (keys.length > 0 || text.includes("PRIVATE KEY"))
    return validatePublicKeys(text)?.replace(/\. To read.*/, "");
  return parseFingerprints(text).length > 0
    ? undefined
    : 'must be a complete public key or SHA256 fingerprint. To pass a file, use -key "$(cat FILE.pub)"';
}

export const keyOption = {
  kind: "list",
  name: "key",
  value: "KEY",
  description: "Only search all accounts for this public key or SHA256 fingerprint. Can be repeated",
  check: checkKey,
} as const satisfies OptionSpec;
