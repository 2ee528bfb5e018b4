/**
 * @module Names temporary files on hosts and removes abandoned ones. A name consists of `.conn3x-`, a hash of the
 * target path, the run identifier, a random nonce and the process ID of the writing shell.
 *
 * A killed shell or a power failure can leave temporary files behind. They are removed the next time that the same path
 * is read before a change, or that a file is written in the same directory.
 */

import { hash, randomBytes } from "node:crypto";
import { removeExtraSlashes } from "../../values/host-path.ts";
import { lines, raw, type Script, script } from "./script.ts";
import { registerFragment } from "./shared-script-fragments.ts";
import sweepLibrary from "./temporary-files.sh";
import { walkFunctions } from "./walk/safe-walk.ts";

/**
 * Returns a short hash of a destination path. Temporary file names include it, so that leftover files can be matched to
 * their destination.
 */
export const temporaryFamily = (path: string): string => hash("sha256", path).slice(0, 12);

/**
 * Returns an unpredictable temporary file name to use while writing `path`. The name includes `$$`, so it is returned
 * as shell code.
 *
 * @param run the identifier of the current run, as 8 hexadecimal digits
 */
export const temporaryName = (path: string, run = randomHex()): Script =>
  raw(`.conn3x-${temporaryFamily(path)}-${run}-${randomHex()}-$$`);

const randomHex = (): string => randomBytes(4).toString("hex");

/** Defines the shell function `c3x_sweep`, which removes abandoned temporary files from the working directory. */
export const sweepFunction = registerFragment(raw(sweepLibrary));

/**
 * Returns a command that removes abandoned temporary files from the working directory. The script must include
 * {@link walkFunctions} and {@link sweepFunction} first.
 *
 * @param paths the destination paths whose abandoned temporary files are removed regardless of their age
 */
export const sweep = (paths: readonly string[]): Script =>
  script`c3x_sweep ${paths.map(temporaryFamily).join(" ")}`;

/** Returns a script that removes abandoned temporary files from a directory. It prints nothing and never fails. */
export const sweepDirectory = (directory: string): Script => sweepDirectories([[directory, ""]]);

/**
 * Removes abandoned temporary files from the parent directory of each path. Temporary files that were created for these
 * paths are removed even if they are recent.
 */
export function sweepParentDirectories(paths: readonly string[]): Script {
  const familiesByDirectory = new Map<string, string[]>();
  for (const path of paths) {
    const directory = path.slice(0, path.lastIndexOf("/"));
    familiesByDirectory.getOrInsert(directory, []).push(temporaryFamily(path));
  }
  return sweepDirectories(
    [...familiesByDirectory].map(([directory, families]) => [directory, families.join(" ")]),
  );
}

const sweepDirectories = (directories: readonly (readonly [path: string, families: string])[]): Script =>
  lines([
    walkFunctions,
    sweepFunction,
    ...directories.map(([path, families]) => script`c3x_sweep_at ${removeExtraSlashes(path)} ${families}`),
  ]);
