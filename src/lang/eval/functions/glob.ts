/**
 * @module Finds the files that match a `fileset` pattern. Patterns support `*`, `?`, `[…]`, `{a,b}`, and `**` for any
 * number of directories.
 */
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { checkConfiguredPath } from "../../../platform/files/file-access-boundary.ts";
import { globRegExp } from "../../regexp/glob.ts";
import { isGoRegExp } from "../../regexp/go-regexp.ts";
import { type FunctionError, functionError } from "../function-definition.ts";

/**
 * Returns the slash-separated relative paths of the regular files below `directory` that match a pattern. The result is
 * empty if the directory does not exist.
 */
export function findMatchingFiles(directory: string, pattern: string): readonly string[] | FunctionError {
  const matcher = globRegExp(pattern.replace(/^\.\//, ""));
  if (!isGoRegExp(matcher)) return syntaxError;
  const found: string[] = [];
  const visit = (relative: string): void => {
    for (const name of listDirectory(join(directory, relative))) {
      const path = relative === "" ? name : `${relative}/${name}`;
      if (!isReadable(join(directory, path))) continue;
      const status = statSync(join(directory, path), { throwIfNoEntry: false });
      if (status?.isDirectory()) visit(path);
      else if (status?.isFile() && matcher.test(path)) found.push(path);
    }
  };
  visit("");
  return found;
}

/**
 * Checks whether a path may be read. With `-untrusted`, this excludes `.git` and symbolic links that point outside the
 * checkout.
 */
function isReadable(path: string): boolean {
  try {
    checkConfiguredPath(path, "read");
    return true;
  } catch {
    return false;
  }
}

function listDirectory(directory: string): readonly string[] {
  try {
    return readdirSync(directory).sort();
  } catch {
    return [];
  }
}

const syntaxError = functionError("failed to glob pattern: syntax error in pattern");
