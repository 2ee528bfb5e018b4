/**
 * @module Rejects settings that contain a value from a sops file that was read without decryption, for example with
 * `jsondecode(file(…))`. Such a value would silently become a password. A complete sops file may be copied to a host.
 */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { isSopsText } from "../../secrets/index.ts";
import { isEntries } from "../../values/compact-entries.ts";
import { isElements } from "../../values/nested-values.ts";
import { formatPath, type Path } from "../../values/path.ts";
import type { Value } from "../../values/value.ts";

/** Matches only real values, with the lengths that sops uses, and not an abbreviated example in a comment. */
const encryptedValue = /ENC\[AES256_GCM,data:[\w+/=]+,iv:[\w+/]{43}=,tag:[\w+/]{22}==,type:\w+\]/;

function containsEncryptedValue({ data }: Value): boolean {
  if (typeof data === "string")
    return data.includes("ENC[AES256_GCM,") && encryptedValue.test(data) && !isSopsText(data);
  if (data === null || !(isElements(data) || isEntries(data))) return false;
  for (const element of data.values()) if (containsEncryptedValue(element)) return true;
  return false;
}

/** Returns an error if the value of a setting is still encrypted with sops, at any depth. */
export const findEncryptedValueError = (value: Value, attribute: Path): Diagnostic | undefined =>
  containsEncryptedValue(value)
    ? errorDiagnostic(
        "value-still-encrypted",
        "Value is still encrypted",
        `${formatPath(attribute)} contains a value from a sops file that has not been decrypted, so the host would receive the text ENC[…]. Read the file with provider::conn3x::sops(PATH), or pass it to Conn3x with -var-file.`,
        { attribute },
      )
    : undefined;
