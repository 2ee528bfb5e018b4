/** @module Reads and writes `conn3x.lock.json`, which pins the version and checksums of each executable plug-in. */
import { resolve } from "node:path";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { lockFile, writeLockSection } from "../../platform/files/dependency-lock.ts";
import { isJsonObject, isStringArray } from "../../values/json/json-tree.ts";
import { readJsonFile } from "../json-file.ts";
import { PluginError } from "./plugin-error.ts";

/** The current platform as it is named in the lock file, such as `linux_x64`. */
export const platform = `${process.platform}_${process.arch}`;

export interface PluginLockEntry {
  readonly version: string;
  /** The checksums of the executable, keyed by platform. */
  readonly checksums: Readonly<Record<string, string>>;
  /** The names of the environment variables that the plug-in needs. The field is omitted if the list is empty. */
  readonly environment?: readonly string[];
}

/** The lock file entries, keyed by plug-in name. */
export type PluginLockEntries = Readonly<Record<string, PluginLockEntry>>;

/**
 * Checks whether a checksum matches a lock file entry. If the entry has no checksum for this platform, the checksums of
 * the other platforms are tried, because a plug-in written as a script is the same file on all of them.
 */
export const matchesPin = ({ checksums }: PluginLockEntry, checksum: string): boolean =>
  platform in checksums ? checksums[platform] === checksum : Object.values(checksums).includes(checksum);

/**
 * Reads the lock file in a directory. Returns an empty object if the file does not exist.
 *
 * @throws PluginError if the file is unreadable or invalid
 */
export function readPins(directory: string): PluginLockEntries {
  const read = readJsonFile(resolve(directory, lockFile));
  if (!("json" in read)) throw new PluginError({ ...read, detail: `${read.detail} ${repairAdvice}` });
  const { json } = read;
  if (json === undefined) return {};
  const programs: unknown = isJsonObject(json) && json.format === 1 ? json.programs : undefined;
  if (isPins(programs)) return programs;
  throw new PluginError(
    errorDiagnostic(
      "invalid-plugin-lock-file",
      `Invalid ${lockFile}`,
      `The file is corrupt or was written by a newer version of Conn3x. ${repairAdvice}`,
    ),
  );
}

const repairAdvice = 'Restore the file, or delete it and run "conn3x init".';

const isPins = (json: unknown): json is PluginLockEntries =>
  isJsonObject(json) && Object.values(json).every(isPin);

const isPin = (json: unknown): boolean =>
  isJsonObject(json) &&
  typeof json.version === "string" &&
  isStringArray(json.environment ?? [], /^\w+$/) &&
  isJsonObject(json.checksums) &&
  Object.values(json.checksums).every((checksum) => /^sha256:[0-9a-f]{64}$/.test(String(checksum)));

/**
 * Writes the plug-in entries of the lock file.
 *
 * @throws PluginError if the file cannot be written
 */
export async function writePins(directory: string, programs: PluginLockEntries): Promise<void> {
  const path = resolve(directory, lockFile);
  await writeLockSection(directory, "programs", programs).catch((error: unknown) => {
    throw new PluginError(
      errorDiagnostic(
        "plugin-lock-file-write-failed",
        `Failed to write ${lockFile}`,
        `Could not write ${path}: ${systemErrorSentence(error)}`,
      ),
    );
  });
}
