/** @module Reads the JSON files for plug-ins, such as `conn3x.json` and the lock file. */

import { basename } from "node:path";
import { decodeText } from "../diagnostics/decode-text.ts";
import { type Diagnostic, errorDiagnostic } from "../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../diagnostics/system-error.ts";
import { readRegularSync } from "../platform/files/read-regular.ts";

/**
 * Reads and parses a JSON file. Returns `{ json: undefined }` if the file does not exist, and an error diagnostic if it
 * is unreadable or invalid.
 */
export function readJsonFile(path: string): { readonly json: unknown } | Diagnostic {
  try {
    return { json: JSON.parse(decodeText(readRegularSync(path))) };
  } catch (error) {
    if (error instanceof SyntaxError)
      return errorDiagnostic(
        "invalid-plugin-file",
        `Invalid ${basename(path)}`,
        "The file does not contain valid JSON.",
      );
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return { json: undefined };
    return errorDiagnostic(
      "file-read-failed",
      "Failed to read file",
      `Could not read ${path}: ${systemErrorSentence(error)}`,
    );
  }
}
