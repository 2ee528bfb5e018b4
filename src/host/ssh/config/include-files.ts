/**
 * @module The files that an `Include` of ssh_config(5) names: patterns of glob(7), those that match nothing left out.
 */

import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { compileFnmatch } from "../../../lang/regexp/glob.ts";

/** @param pattern an absolute path in which `*`, `?` and `[…]` stand for characters of one name */
export function expandIncludePattern(pattern: string): readonly string[] {
  let found = ["/"];
  for (const part of pattern.split("/").filter((name) => name !== ""))
    found = found.flatMap((directory) => matchDirectoryEntries(directory, part));
  return found.filter((path) => tryRead(() => !statSync(path).isDirectory()));
}

/** As for glob(3), what cannot be read matches nothing. */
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
  // Names that start with a dot are only meant where the dot is written.
  return names
    .filter((name) => matches(name) && (part.startsWith(".") || !name.startsWith(".")))
    .sort()
    .map((name) => join(directory, name));
}
