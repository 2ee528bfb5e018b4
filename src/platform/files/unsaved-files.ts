/** @module Holds the text of the files that are open in an editor, which takes precedence over the text on disk. */
import { basename, dirname } from "node:path";
import { resolvePath } from "./resolve-path.ts";

/** The texts by real path. Only the language server sets any. */
let texts: ReadonlyMap<string, string> = new Map();

/** Replaces the unsaved texts, which are keyed by path. The files do not have to exist. */
export function setUnsavedFiles(files: ReadonlyMap<string, string>): void {
  texts = new Map([...files].map(([path, text]) => [findRealPath(path), text]));
}

/** Returns the unsaved content of a file, if it has any. The caller must first check that it may read the path. */
export function readUnsavedFile(path: string): Buffer | undefined {
  const text = texts.size === 0 ? undefined : texts.get(findRealPath(path));
  return text === undefined ? undefined : Buffer.from(text);
}

/** Adds the files that have never been saved to the names in a directory. */
export function withUnsavedNames(directory: string, names: string[]): string[] {
  if (texts.size === 0) return names;
  const real = findRealPath(directory);
  const unsaved = [...texts.keys()].filter((path) => dirname(path) === real).map((path) => basename(path));
  return [...new Set([...names, ...unsaved])];
}

function findRealPath(path: string): string {
  try {
    return resolvePath(path).target;
  } catch {
    return path;
  }
}
