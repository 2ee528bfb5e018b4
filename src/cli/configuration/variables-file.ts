/** @module Reads a variables file, and decrypts it if it is encrypted with sops. */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { SourceFile } from "../../diagnostics/source.ts";
import { decodeSourceFile, unreadableFileError } from "../../diagnostics/source-bytes.ts";
import { readRegularSync } from "../../platform/files/read-regular.ts";
import { isSopsText } from "../../secrets/index.ts";
import { type DeclaredVariables, decryptVariables } from "./encrypted-variables.ts";
import { type CollectedVariables, createFailedResult, parseVariables } from "./variables-syntax.ts";

/**
 * Reads a variables file as HCL, or as JSON if its name ends in `.json`.
 *
 * @param isExplicit whether the user passed the path with `-var-file`. Only such a file may be encrypted, or be a pipe
 *   as in `-var-file=<(command)`.
 */
export function readVariablesFile(
  path: string,
  isExplicit = false,
  declared?: DeclaredVariables,
): CollectedVariables {
  let content: Buffer;
  let file: SourceFile;
  try {
    content = readRegularSync(path, { pipes: isExplicit });
    file = decodeSourceFile(path, content, "values");
  } catch (error) {
    return createFailedResult(unreadableFileError(path, error));
  }
  const parsed = parseVariables(file, path.endsWith(".json"));
  // A valid file without the key `sops` only has the text of a sops file as the value of a variable.
  const isEncrypted =
    isSopsText(file.text) && (parsed.incomplete || parsed.inputs.some(({ name }) => name === "sops"));
  if (!isEncrypted) return parsed;
  return isExplicit
    ? decryptVariables(path, content, declared)
    : createFailedResult(automaticFileError(path));
}

const automaticFileError = (path: string): Diagnostic =>
  errorDiagnostic(
    "encrypted-automatic-variables-file",
    "Automatically loaded variables file is encrypted",
    `${path} is encrypted with sops, but OpenTofu and Terraform would load it by its name without decrypting it. Rename the file, for example to secrets.tfvars.json, and pass it with -var-file.`,
  );
