/** @module Decrypts a file with the `sops` program, for the key types that Conn3x does not implement. */
import { devNull } from "node:os";
import { systemErrorText } from "../../diagnostics/system-error.ts";
import { isProgramMissing, mayStartPrograms, runProgramSync } from "../../platform/process/start.ts";
import { type ContentEncoding, encodeContent } from "../content-encoding.ts";
import { DecryptionError } from "../decryption-error.ts";
import type { SopsFormat } from "./sops-file.ts";
import { parseJsonTree, type SopsNode } from "./sops-tree.ts";

/** The limit leaves time to enter a passphrase or to touch a hardware key. */
const timeoutMs = 300_000;

/** The exit codes of sops for a missing key, and for a value or MAC that does not verify. */
const exitCodes = { noKey: 128, modified: [24, 25, 51, 52] };

/**
 * Runs `sops --decrypt`, which also verifies the MAC. The clear text is passed through a pipe.
 *
 * @param path an absolute path
 * @param encoding the encoding for the content of a binary file
 * @param reason a sentence that explains why the program is needed
 * @throws DecryptionError if the program is not allowed, is not installed or fails
 */
export function decryptWithProgram(
  path: string,
  format: SopsFormat,
  encoding: ContentEncoding,
  reason: string,
): SopsNode {
  if (!mayStartPrograms())
    throw new DecryptionError(
      `${reason} Conn3x cannot start sops, because -no-exec is set or because this command does not start programs. Add an age key to the file, or use a command such as "conn3x plan" without -no-exec`,
    );
  const outputType = format === "binary" ? "binary" : "json";
  const { error, status, signal, stdout, stderr } = runProgramSync(
    "sops",
    ["--config", devNull, "--decrypt", "--input-type", format, "--output-type", outputType, path],
    { stdio: ["ignore", "pipe", "pipe"], maxBuffer: Number.POSITIVE_INFINITY, timeout: timeoutMs },
  );
  if (error !== undefined) {
    if (isProgramMissing("sops", error))
      throw new DecryptionError(`${reason} Install sops, which was not found on the PATH`);
    throw new DecryptionError(
      (error as NodeJS.ErrnoException).code === "ETIMEDOUT"
        ? `sops did not finish within ${timeoutMs / 1000} seconds`
        : `sops could not be started: ${systemErrorText(error)}`,
    );
  }
  if (status === 0)
    return format === "binary"
      ? new Map([["data", encodeContent(stdout, encoding)]])
      : parseJsonTree(stdout.toString());
  // The output is shown only if sops had no data key, because other messages can quote decrypted values.
  if (status === exitCodes.noKey) {
    const output = String(stderr).replace(/AGE-(SECRET-KEY|PLUGIN)-\S+(\s*\n\s*\| [A-Z\d]+\b)*/g, "(key)");
    throw new DecryptionError(
      `sops found no key that decrypts the file:\n\n${output.trim().replace(/\.$/, "")}`,
    );
  }
  const problem = exitCodes.modified.includes(status ?? 0)
    ? "sops reports that the file was modified after it was encrypted"
    : `sops failed with ${signal === null ? `exit code ${status}` : signal}`;
  throw new DecryptionError(`${problem}. Run "sops decrypt" on the file for details`);
}
