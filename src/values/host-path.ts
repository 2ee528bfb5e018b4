/** @module Normalises paths on hosts so that they can be compared as strings. */
import { posix } from "node:path";

/** Removes repeated and trailing slashes from a path. `/srv//x/` becomes `/srv/x`, and `/` becomes the empty string. */
export const removeExtraSlashes = (path: string): string =>
  path.includes("//") || path.endsWith("/") ? path.replace(/\/(?=\/|$)/g, "") : path;

/** Removes redundant slashes and dot segments from an absolute path. */
export const normalizePath = (path: string): string =>
  /^(?!\/)|\/(?:[./]|$)/.test(path) ? posix.normalize(path).replace(/(?<=.)\/$/, "") : path;

/** Checks whether a normalised absolute path is the given directory or lies below it. */
export const isWithin = (path: string, directory: string): boolean =>
  (path.length === directory.length || path[directory.length] === "/" || directory === "/") &&
  path.startsWith(directory);

/** Returns a normalised absolute path and its ancestors below the root directory, starting with the outermost one. */
export function withAncestors(path: string): readonly string[] {
  const paths: string[] = [];
  for (let end = path.indexOf("/", 1); end !== -1; end = path.indexOf("/", end + 1))
    paths.push(path.slice(0, end));
  return path === "" ? paths : [...paths, path];
}

/**
 * Returns a path relative to a root, or undefined if it is outside that root. Both paths must
 * be normalised. The result is empty if they are equal.
 */
export function getNameBelow(root: string, path: string): string | undefined {
  if (path === root) return "";
  const prefix = root.endsWith("/") ? root : `${root}/`;
  return path.startsWith(prefix) ? path.slice(prefix.length) : undefined;
}
