/** @module Computes the checksum that the lock file records for the files of a module package. */
import { lstatSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { readRegularSync } from "../../platform/files/read-regular.ts";
import { temporaryNamePattern } from "../../platform/files/replace-file.ts";
import { computeSha256 } from "../../values/sha256.ts";
import { mayBeOutput } from "../outputs/generated-file-changes.ts";
import { readHeader } from "../outputs/generated-file-header.ts";
import { getSourceType } from "../source/configuration-files.ts";
import { generatedModulesDirectory } from "../source/module-source.ts";

/** Checks whether the files of a directory are those of a module that was published compiled, without its sources. */
export const isPrecompiled = (names: readonly string[]): boolean =>
  names.some((name) => /\.circuit\.tf(\.json)?$/.test(name)) &&
  !names.some((name) => getSourceType(name) === "circuit");

/** Checks whether a name is that of a generated file that another process is writing, or that a killed one has left. */
const isPartialOutput = (name: string): boolean =>
  mayBeOutput(temporaryNamePattern("(.+)").exec(name)?.[1] ?? "");

/**
 * Returns `sha256:` and the hash of the lines that `sha256sum` prints for the package's files, sorted by path and
 * without escapes.
 * The files that the compiler generates are left out, because Conn3x rewrites them before an external engine runs and
 * never reads them. They count in a precompiled module, which Conn3x does not compile.
 *
 * @param onGenerated receives the relative path of each file that is left out
 * @returns undefined if the package contains anything other than directories and regular files
 * @throws a file system error, for example if the directory does not exist
 */
export function computePackageChecksum(
  directory: string,
  onGenerated?: (path: string) => void,
): string | undefined {
  const hashes = new Map<string, string>();
  /** @param inherited in the compiled dependencies of a module, whether that module is precompiled */
  const visit = (folder: string, inherited?: boolean): boolean => {
    const entries = readdirSync(join(directory, folder), { withFileTypes: true });
    const keepsGenerated = inherited ?? isPrecompiled(entries.map(({ name }) => name));
    return entries.every((entry) => {
      const path = join(folder, entry.name);
      if (entry.isDirectory())
        return visit(path, entry.name === generatedModulesDirectory ? keepsGenerated : inherited);
      if (!entry.isFile() || path.includes("\n")) return false;
      if (isPartialOutput(entry.name)) {
        onGenerated?.(path);
        return true;
      }
      const content = readRegularSync(join(directory, path));
      const isGenerated = mayBeOutput(entry.name) && readHeader(String(content)) !== undefined;
      if (keepsGenerated || !isGenerated) hashes.set(path, computeSha256(content));
      else onGenerated?.(path);
      return true;
    });
  };
  if (!lstatSync(directory).isDirectory() || !visit("")) return undefined;
  const lines = [...hashes.keys()].sort().map((path) => `${hashes.get(path)}  ${path}\n`);
  return `sha256:${computeSha256(lines.join(""))}`;
}
