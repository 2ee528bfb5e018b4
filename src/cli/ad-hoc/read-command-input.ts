/** @module Reads the standard input of `conn3x run`. */
import { fstatSync } from "node:fs";
import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";

/** The limit in bytes. The input is held in memory, because each host needs all of it. */
const maxInputSize = 2 ** 30;

/** Returns the input for the hosts if `-stdin` is set, and otherwise a warning if a file is redirected in vain. */
export async function readCommandInput(
  isWanted: boolean,
): Promise<{ readonly input?: Buffer; readonly problem?: Diagnostic }> {
  const status = fstatSync(0);
  const fileSize = status.isFile() ? status.size : 0;
  if (!isWanted) return fileSize === 0 ? {} : { problem: ignoredInputWarning };
  if (fileSize > maxInputSize) return { problem: inputTooLargeError };
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of process.stdin) {
    size += chunk.length;
    if (size > maxInputSize) return { problem: inputTooLargeError };
    chunks.push(chunk);
  }
  return { input: Buffer.concat(chunks) };
}

const ignoredInputWarning = warningDiagnostic(
  "run-input-ignored",
  "Standard input is ignored",
  "A file is redirected to conn3x, but the command gets an empty input. Add -stdin to send the file to each host, or redirect from /dev/null.",
);

const inputTooLargeError = errorDiagnostic(
  "run-input-too-large",
  "Standard input is too large",
  'The limit for -stdin is 1 GiB, so the command was not run. Compress the input, or copy it with a "file" step.',
);
