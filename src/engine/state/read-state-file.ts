/**
 * @module Reads a local state file. An empty file normally means that no state exists yet, because OpenTofu creates the
 * file when it takes the lock. If a backup contains a state, however, the empty file indicates data loss.
 */
import { createHash } from "node:crypto";
import { stat } from "node:fs/promises";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { readRegular, streamFile } from "../../platform/files/read-regular.ts";
import { isBlank } from "./state-content.ts";

export type ReadStateContentResult =
  | {
      readonly content: Buffer | undefined;
      /** Whether the state is stored with another encryption method than the one that the next write will use. */
      readonly needsReencryption?: boolean;
      readonly problem?: undefined;
    }
  | { readonly content?: undefined; readonly needsReencryption?: undefined; readonly problem: Diagnostic };

/**
 * Reads a state file. The content is undefined if the file does not exist. An empty file with a non-empty backup is an
 * error.
 *
 * @throws the file system error if the file cannot be read
 */
export async function readStateFile(path: string): Promise<ReadStateContentResult> {
  const content = await readStableFile(path);
  if (content === undefined || !isBlank(content)) return { content };
  const backup = await readBytesIfExists(`${path}.backup`);
  return backup === undefined || isBlank(backup) ? { content } : { problem: emptyStateFileError(path) };
}

/** Reads a file again if it changed during the read, because the holder of the lock overwrites the state in place. */
async function readStableFile(path: string): Promise<Buffer | undefined> {
  const readVersion = () =>
    stat(path).then(
      ({ ino, ctimeMs }) => `${ino} ${ctimeMs}`,
      () => "missing",
    );
  for (let attemptsLeft = 5; ; attemptsLeft--) {
    const version = await readVersion();
    const content = await readBytesIfExists(path);
    if (attemptsLeft === 1 || version === (await readVersion())) return content;
  }
}

/** Returns the SHA-256 hash of a file, or undefined if the file is missing or empty. */
export async function hashFileIfExists(path: string): Promise<string | undefined> {
  const hash = createHash("sha256");
  let isEmpty = true;
  try {
    for await (const chunk of streamFile(path)) {
      hash.update(chunk);
      isEmpty = false;
    }
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
  return isEmpty ? undefined : hash.digest("hex");
}

/** Reads a file as UTF-8, or returns undefined if it does not exist. */
export async function readTextIfExists(path: string): Promise<string | undefined> {
  return (await readBytesIfExists(path))?.toString();
}

/** Reads a file, or returns undefined if it does not exist. */
export async function readBytesIfExists(path: string): Promise<Buffer | undefined> {
  try {
    return await readRegular(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}

const emptyStateFileError = (path: string): Diagnostic =>
  errorDiagnostic(
    "state-file-empty",
    "State file is empty",
    `${path} is empty, but ${path}.backup contains a state. A full or failing disk, or another program, may have truncated the file. Unlike OpenTofu, Conn3x does not treat this as a new state, because it would then create every object again. ` +
      `No files were changed. Restore the backup with "cp ${path}.backup ${path}", and run a plan to detect any later changes. To start with an empty state instead, delete both files.`,
  );
