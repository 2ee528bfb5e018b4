/** @module Creates directories recursively. */
import { existsSync, statSync } from "node:fs";
import { mkdirSync } from "./write.ts";

/**
 * Creates a directory and its missing parents. An existing directory needs no permission to write.
 *
 * @param mode the permission bits of new directories, before the umask is applied
 * @throws the file system's error. Parents that were already created are not removed.
 */
export function makeDirectory(path: string, mode = 0o777): void {
  if (!(existsSync(path) && statSync(path).isDirectory())) mkdirSync(path, { mode, recursive: true });
}
