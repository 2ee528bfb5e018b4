/** @module Expands the glob(7) patterns of `Include` in ssh_config(5). A pattern that matches nothing is ignored. */

import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { compileFnmatch } from "../../../lang/regexp/glob.ts";

/**
 * Returns the files that match an `Include` pattern.
 * @param pattern an absolute path in which `*`, `?` and `[…]` match within one path component
 */
export function expandIncludePattern(pattern: string): readonly string[] {
  let found = ["/"];
  for (const part of pattern.split("/").filter((name) => name !== ""))
    found = found.flatMap((directory) => matchDirectoryEntries(directory, part));
  return found.filter((path) => tryRead(() => !statSync(path).isDirectory()));
}

/**
 * Runs a file system call and returns undefined if it fails. As in glob(3), an unreadable path is treated as not
 * matching.
 */
function tryRead<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

function matchDirectoryEntries(directory: string, part: string): string[] {
  if (!/[*?[\\]/.test(part)) return [join(directory, part)];
  const names = tryRead(() => readdirSync(directory)) ?? [];
  const matches = compileFnmatch(part, "!");
  // A hidden file only matches if the pattern starts with a dot too.
  return names
    .filter((name) => matches(name) && (part.startsWith(".") || !name.startsWith(".")))
    .sort()
    .map((name) => join(directory, name));
}
