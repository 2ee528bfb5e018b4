/** @module Reads the pins of module packages from `conn3x.lock.json`. */

import { join } from "node:path";
import { decodeText } from "../../diagnostics/decode-text.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { unreadableFileError } from "../../diagnostics/source-bytes.ts";
import { lockFile } from "../../platform/files/dependency-lock.ts";
import { readRegularSync } from "../../platform/files/read-regular.ts";
import { isJsonObject } from "../../values/json/json-tree.ts";

/** The directory of the root module in which `conn3x init` installs the packages. */
export const packagesDirectory = ".conn3x/modules";

/** The lock file entry of one module package. */
export interface PackagePin {
  /**
   * The name of the package's directory. It comes from the first call, so that `path.module` stays the same when the
   * call's source changes to another version.
   */
  readonly name: string;
  /** The checksum of the package's files. See `computePackageChecksum`. */
  readonly checksum: string;
  /** The commit ID, if the package comes from a Git repository. */
  readonly commit?: string;
}

/** The pins, keyed by package address. */
export type PackagePins = ReadonlyMap<string, PackagePin>;

/** Reads the pins of the root module in `directory`. The result is empty if there is no lock file. */
export function readPackagePins(directory: string): PackagePins | Diagnostic {
  const path = join(directory, lockFile);
  try {
    const json: unknown = JSON.parse(decodeText(readRegularSync(path)));
    const modules: unknown = isJsonObject(json) && json.format === 1 ? (json.modules ?? {}) : undefined;
    if (isPinTable(modules)) return new Map(Object.entries(modules));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return new Map();
    if (!(error instanceof SyntaxError)) return unreadableFileError(path, error);
  }
  return errorDiagnostic(
    "invalid-module-lock-file",
    `Invalid ${lockFile}`,
    'The file is corrupt, contains a merge conflict, or was written by a newer version of Conn3x. Restore the file, or delete it and run "conn3x init".',
  );
}

const isPinTable = (json: unknown): json is Record<string, PackagePin> =>
  isJsonObject(json) && Object.values(json).every(isPin);

const matches = (json: unknown, pattern: RegExp): boolean => typeof json === "string" && pattern.test(json);

const isPin = (json: unknown): boolean =>
  isJsonObject(json) &&
  matches(json.name, /^\w[\w-]{0,99}$/) &&
  matches(json.checksum, /^sha256:[0-9a-f]{64}$/) &&
  (json.commit === undefined || matches(json.commit, /^[0-9a-f]{40}$/));
