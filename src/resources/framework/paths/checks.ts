/** @module Validation for settings that contain a path on the host. */
import { allOf, type Check, matching } from "../setting-checks.ts";

/**
 * Returns a hint to use the full path if a path starts with `~` or `$HOME`, because Conn3x does not expand either.
 * Returns undefined for any other path.
 */
export const checkUnexpandedHome: Check<string> = (path, show) => {
  const home = /^(?:~([^/]*)|\$HOME)(\/.*)?$/s.exec(path);
  if (home === null) return undefined;
  const suggestedPath = `${home[1] === "root" ? "/root" : `/home/${home[1] || "USER"}`}${home[2] ?? ""}`;
  return `"~" and "$HOME" are not expanded, because no shell processes the path. Use the full path of the home directory${show(`, such as "${suggestedPath}"`)}`;
};

/** Requires an absolute path without NUL characters. The stricter path checks build on this check. */
export const checkAbsolutePath: Check<string> = (path, show) => {
  const advice = checkUnexpandedHome(path, show);
  if (advice !== undefined) return `must be an absolute path: ${advice}`;
  if (!path.startsWith("/"))
    return `must be an absolute path${show(`, but "${path}" does not start with "/"`)}`;
  return path.includes("\0") ? "must not contain a NUL character" : undefined;
};

/**
 * Requires an absolute path without `.` or `..` components. Use it for a path that identifies a resource. Otherwise,
 * two resources could refer to the same file in different ways and overwrite each other.
 */
export const canonicalPath = allOf(
  checkAbsolutePath,
  matching(/^(?!.*\/\.\.?(\/|$))/s, 'a path without "." or ".." components'),
);

/**
 * Requires a canonical path without control characters. Use it for a path that is written to a system file such as
 * passwd(5).
 */
export const printablePath = allOf(canonicalPath, matching(/^\P{Cc}*$/u, "free of control characters"));

/**
 * Requires an absolute path, other than `/`, without newlines. Use it for a path that is passed to line-oriented tools.
 */
export const hostPath = allOf(
  checkAbsolutePath,
  matching(/^\/[^\n]*[^\n/]\/*$/, 'a path below "/" without line breaks'),
);
