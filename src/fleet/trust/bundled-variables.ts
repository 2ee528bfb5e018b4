/** @module Converts variable values to the form in which a bundle stores them. */

import type { Project, VariableInput } from "../../engine/index.ts";
import { readRegularSync } from "../../platform/files/read-regular.ts";
import { isSopsText } from "../../secrets/index.ts";
import { containsPrivateKey } from "../../values/secrets/private-keys.ts";
import { TrustError } from "./trust-error.ts";

/** One source of variable values. It contains only JSON data. */
export type BundledVariable =
  | (Omit<VariableInput, "range"> & {
      readonly kind: "value";
      /** The line of the value in its variables file, starting at 1. */
      readonly line?: number;
    })
  /** The text of a sops file, which the worker decrypts. */
  | { readonly kind: "encrypted-file"; readonly source: string; readonly text: string }
  /** An ephemeral variable that the client has set. Its value must not be stored, so the worker supplies its own. */
  | { readonly kind: "ephemeral"; readonly name: string };

/**
 * Returns the sources of a project's variables, from lowest to highest precedence.
 * @throws TrustError if a value contains a private key, or an encrypted file cannot be read again
 */
export function bundleVariables({ configuration, variables }: Project): readonly BundledVariable[] {
  const effective = new Map(variables.map((input) => [input.name, input]));
  return variables.flatMap((input, index): BundledVariable | [] => {
    const { name, source, form, range } = input;
    if (isFromEncryptedFile(input)) {
      const previous = variables[index - 1];
      const isSameFile = previous?.source === source && isFromEncryptedFile(previous);
      return isSameFile ? [] : { kind: "encrypted-file", source, text: readEncryptedFile(source) };
    }
    const declared = configuration.variables.get(name);
    // The environment can hold the secrets of other configurations.
    if (declared === undefined && source.startsWith("TF_VAR_")) return [];
    // A client without the key cannot see which variables a binary sops file sets, so that file may not override this value.
    const winner = effective.get(name)!;
    if (winner !== input && winner.form !== "broken") return [];
    if (declared?.ephemeral) return { kind: "ephemeral", name };
    // An undeclared variable is kept only for the diagnostic that reports it.
    const text = declared === undefined ? "null" : input.text;
    if (containsPrivateKey(text)) throw privateKeyError(input);
    const line = range?.file.lineOf(range.start);
    return { kind: "value", name, text, source, ...(form && { form }), ...(line && { line }) };
  });
}

/** The variables of a file that the client could not decrypt are `broken`, and have no location. */
const isFromEncryptedFile = ({ form, range }: VariableInput): boolean =>
  form === "decrypted" || (form === "broken" && range === undefined);

function readEncryptedFile(path: string): string {
  try {
    const text = readRegularSync(path).toString();
    if (isSopsText(text) && !containsPrivateKey(text)) return text;
  } catch {
    // The error below covers a pipe and a deleted file.
  }
  throw new TrustError(
    "encrypted-variables-not-bundled",
    "Failed to bundle encrypted variables file",
    `${path} is a pipe, has changed since it was read, or contains an unencrypted private key. The workers decrypt the file themselves, so pass a regular sops file to -var-file.`,
  );
}

const privateKeyError = ({ name, source }: VariableInput): TrustError =>
  new TrustError(
    "private-key-in-bundle",
    "Cannot bundle a private key",
    `The value of the variable "${name}" from ${source} contains a private key, and private keys are never sent to workers. Move the value to a sops file, or declare the variable with ephemeral = true and set TF_VAR_${name} on the workers.`,
  );
