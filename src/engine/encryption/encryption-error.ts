/** @module The errors of state and plan encryption. */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import { BackendError } from "../state/state-backend.ts";

/** The environment variable that holds encryption settings. It is also their file name in source ranges. */
export const settingsVariable = "TF_ENCRYPTION";

/** Thrown if the encryption settings are invalid, a key is unavailable, or data cannot be decrypted. */
export class EncryptionError extends BackendError {
  override readonly diagnostic: Diagnostic;

  constructor(diagnostic: Diagnostic) {
    super(diagnostic.code, diagnostic.summary, diagnostic.detail);
    this.diagnostic = diagnostic;
  }
}

export const isInEnvironment = ({ file }: SourceRange): boolean => file.name === settingsVariable;

/** Attaches a location to an error. `TF_ENCRYPTION` contains keys, so it is cited by line and never excerpted. */
export function errorAt(range: SourceRange, diagnostic: Diagnostic): EncryptionError {
  if (!isInEnvironment(range)) return new EncryptionError({ ...diagnostic, range });
  const location = `${settingsVariable}, line ${range.file.lineOf(range.start)}`;
  return new EncryptionError({ ...diagnostic, detail: `${location}: ${diagnostic.detail}` });
}

export const invalidSettingsError = (range: SourceRange, detail: string): EncryptionError =>
  errorAt(range, errorDiagnostic("invalid-encryption-settings", "Invalid encryption settings", detail));

/** Throws the first error of the parser or the evaluator. Their messages can quote the text of `TF_ENCRYPTION`. */
export function throwFirstError(diagnostics: readonly Diagnostic[]): void {
  const error = diagnostics.find(({ severity }) => severity === "error");
  if (error === undefined) return;
  if (error.range === undefined || !isInEnvironment(error.range)) throw new EncryptionError(error);
  const { column } = error.range.file.position(error.range.start);
  throw invalidSettingsError(
    error.range,
    `The text at column ${column} is invalid (${error.code}). It is not shown, because it may contain a key.`,
  );
}

export const keyUnavailableError = (address: string, detail: string): EncryptionError =>
  new EncryptionError(
    errorDiagnostic(
      "encryption-key-unavailable",
      "Failed to get the encryption key",
      `${address}: ${detail}`,
    ),
  );

/** Thrown if one method cannot decrypt the data. A fallback method may still succeed. */
export class KeyMismatchError extends Error {
  override readonly name = "KeyMismatchError";
}

export const decryptionError = (detail: string): EncryptionError =>
  new EncryptionError(errorDiagnostic("state-decryption-failed", "Failed to decrypt state or plan", detail));
