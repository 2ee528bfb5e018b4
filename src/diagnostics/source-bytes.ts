/** @module Decodes source files, which are stored as UTF-8 with an optional byte order mark. */

import { capitalise } from "./capitalise.ts";
import { decodeText } from "./decode-text.ts";
import { type Diagnostic, errorDiagnostic } from "./diagnostic.ts";
import { SourceFile } from "./source.ts";
import { systemErrorSentence } from "./system-error.ts";

/**
 * Decodes the bytes of a source file as UTF-8.
 *
 * @param name the file name to show to the user
 * @param holds pass `"values"` to treat the file as a variable file even if it is not named `*.tfvars`
 * @throws a system error if the bytes are not valid UTF-8
 */
export function decodeSourceFile(name: string, bytes: Uint8Array, holds?: "values"): SourceFile {
  const text = decodeText(bytes);
  return new SourceFile(name, text, byteOrderMark.every((byte, i) => bytes[i] === byte) ? 3 : 0, holds);
}

const byteOrderMark = [0xef, 0xbb, 0xbf];

/**
 * Creates the diagnostic for a source file that could not be read.
 *
 * @param error the exception from reading the file or from {@link decodeSourceFile}
 */
export const unreadableFileError = (name: string, error: unknown): Diagnostic =>
  errorDiagnostic("file-read-failed", `Failed to read ${name}`, capitalise(systemErrorSentence(error)));
