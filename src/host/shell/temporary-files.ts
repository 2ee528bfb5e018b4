/**
 * @module Names temporary files on hosts and removes abandoned ones. A name consists of `.conn3x-`, a hash of the
 * target path, the run identifier, a random nonce and the process ID of the writing shell.
 *
 * A killed shell or a power failure can leave temporary files behind. They are removed the next time that the same path
 * is read before a change, or that a file is written in the same directory.
 */

import { createHash, randomBytes } from "node:crypto";
import { removeExtraSlashes } from "../../values/host-path.ts";
import { lines, raw, type Script, script } from "./script.ts";
import { registerFragment } from "./shared-script-fragments.ts";
import sweepLibrary from "./temporary-files.sh";
import { walkFunctions } from "./walk/safe-walk.ts";

/** Returns the hash of a target path, which is part of the names of all its temporary files. */
export const temporaryFamily = (path: string): string =>
  createHash("sha256").update(path).digest("hex").slice(0, 12);

/**
 * Returns an unpredictable name for a temporary file of `path`. The name is shell code, because it includes `$$`.
 *
 * @param run the identifier of the current run, as 8 hexadecimal digits
 */
export const temporaryName = (path: string, run = randomHex()): Script =>
  raw(`.conn3x-${temporaryFamily(path)}-${run}-${randomHex()}-$$`);

const randomHex = (): string => randomBytes(4).toString("hex");

/** Defines `c3x_sweep FAMILIES`, which removes abandoned temporary files from the working directory. */
export const sweepFunction = registerFragment(raw(sweepLibrary));

/**
 * Removes abandoned temporary files from the working directory. It must follow {@link walkFunctions} and
 * {@link sweepFunction}.
 *
 * @param paths the target paths whose abandoned temporary files are removed regardless of their age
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
    familiesByDirectory.set(directory, [
      ...(familiesByDirectory.get(directory) ?? []),
      temporaryFamily(path),
    ]);
  }
  return sweepDirectories(
    [...familiesByDirectory].map(([directory, families]) => [directory, families.join(" ")]),
  );
}

const sweepDirectories = (directories: readonly (readonly [path: string, families: string])[]): Script =>
  lines([
    walkFunctions,
    sweepFunction,
    ...directories.map(
      ([path, families]) =>
        script`(c3x_cd ${removeExtraSlashes(path)} && c3x_sweep ${families}) 2>/dev/null || :`,
    ),
  ]);
