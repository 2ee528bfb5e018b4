/**
 * @module Names of temporary files on hosts, and the removal of those left behind: `.conn3x-`, a hash of
 * the path they are for, a word for the run, a word for the file, and the process id of the shell that writes it.
 *
 * After a killed shell or a power failure files are left behind. They are removed when the same path is read
 * again to be changed, or when something is written in the same directory.
 */

import { createHash, randomBytes } from "node:crypto";
import { plainPath } from "../../values/host-path.ts";
import { sentOnce } from "./repeated-passages.ts";
import { lines, raw, type Script, script } from "./script.ts";
import sweepLibrary from "./temporary-files.sh";
import { walk } from "./walk/go.ts";

/** The part of the name that all temporary files for one path share. */
export const temporaryFamily = (path: string): string =>
  createHash("sha256").update(path).digest("hex").slice(0, 12);

/**
 * Name of a temporary file for `path`, as text for the shell that writes it. Nobody on the host can predict it.
 *
 * @param run identifies the run: 8 hexadecimal digits
 */
export const temporaryName = (path: string, run = digits()): Script =>
  raw(`.conn3x-${temporaryFamily(path)}-${run}-${digits()}-$$`);

const digits = (): string => randomBytes(4).toString("hex");

/** Defines `c3x_sweep FAMILIES`, which removes abandoned temporary files from the working directory. */
export const sweepFunction = sentOnce(raw(sweepLibrary));

/**
 * Removes what earlier writes left behind in the working directory. After {@link walk} and {@link sweepFunction}.
 *
 * @param paths whose temporary files are removed whatever their age
 */
export const sweep = (paths: readonly string[]): Script =>
  script`c3x_sweep ${paths.map(temporaryFamily).join(" ")}`;

/** Removes what earlier writes left behind in a directory, for whatever path. Prints nothing and never fails. */
export const sweepIn = (directory: string): Script => sweepDirectories([[directory, ""]]);

/** As {@link sweepIn}, in the directories of all these paths. Their own temporary files are removed whatever their age. */
export function sweepBeside(paths: readonly string[]): Script {
  const beside = new Map<string, string[]>();
  for (const path of paths) {
    const directory = path.slice(0, path.lastIndexOf("/"));
    beside.set(directory, [...(beside.get(directory) ?? []), temporaryFamily(path)]);
  }
  return sweepDirectories([...beside].map(([directory, families]) => [directory, families.join(" ")]));
}

const sweepDirectories = (directories: readonly (readonly [path: string, families: string])[]): Script =>
  lines([
    walk,
    sweepFunction,
    ...directories.map(
      ([path, families]) => script`(c3x_cd ${plainPath(path)} && c3x_sweep ${families}) 2>/dev/null || :`,
    ),
  ]);
