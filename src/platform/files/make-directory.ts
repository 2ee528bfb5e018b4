/**
 * @module Creates directories recursively. Node's own `recursive` option loops forever if an existing parent does not
 * allow new directories, as with `/proc/x`.
 */
import { existsSync, statSync } from "node:fs";
import { dirname } from "node:path";
import { mkdirSync } from "./write.ts";

/**
 * Creates a directory and its missing parents.
 *
 * @param mode the permission bits of new directories, before the umask is applied
 * @throws the file system's error. Parents that were already created are not removed.
 */
export function makeDirectory(path: string, mode = 0o777): void {
  if (isDirectory(path)) return;
  try {
    mkdirSync(path, { mode });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "EEXIST" && isDirectory(path)) return;
    if (code !== "ENOENT" || dirname(path) === path) throw error;
    makeDirectory(dirname(path), mode);
    mkdirSync(path, { mode });
  }
}

const isDirectory = (path: string): boolean => existsSync(path) && statSync(path).isDirectory();
