/**
 * @module Finds the files that match a `fileset` pattern. Patterns support `*`, `?`, `[…]`, `{a,b}`, and `**` for any
 * number of directories.
 */
import { lstatSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { checkConfiguredPath, notBundledCode } from "../../../platform/files/file-access-boundary.ts";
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
  const affectsResult = (path: string): boolean =>
    matcher.test(path) || (!lstatSync(join(directory, path)).isFile() && mayMatchBelow(pattern, path));
  const visit = (relative: string): void => {
    for (const name of listDirectory(join(directory, relative))) {
      const path = relative === "" ? name : `${relative}/${name}`;
      if (!isReadable(join(directory, path), () => affectsResult(path))) continue;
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
 * @throws the error for a path that a worker's bundle omits, if skipping the path could change the result
 */
function isReadable(path: string, affectsResult: () => boolean): boolean {
  try {
    checkConfiguredPath(path, "read");
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === notBundledCode && affectsResult())
      throw Object.assign(error as Error, { message: `${path}: ${(error as Error).message}` });
    return false;
  }
}

/** Checks whether a pattern could match a file below a directory. In case of doubt, it returns true. */
function mayMatchBelow(pattern: string, directory: string): boolean {
  const prefix = /^(?:\.\/)?([^*?[{\\]*)/.exec(pattern)![1]!;
  const isDeepEnough = pattern.includes("**") || pattern.split("/").length > directory.split("/").length;
  return isDeepEnough && (prefix.startsWith(`${directory}/`) || `${directory}/`.startsWith(prefix));
}

function listDirectory(directory: string): readonly string[] {
  try {
    return readdirSync(directory).sort();
  } catch {
    return [];
  }
}

const syntaxError = functionError("failed to glob pattern: syntax error in pattern");
