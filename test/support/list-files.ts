/** @module Lists the files of a configuration directory, including those in subdirectories such as the history. */
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";

/** Returns the sorted paths of all regular files below a directory, relative to that directory. */
export const listFilesBelow = (directory: string): readonly string[] =>
  readdirSync(directory, { recursive: true, encoding: "utf8" })
    .filter((name) => statSync(join(directory, name), { throwIfNoEntry: false })?.isFile())
    .sort();
