/**
 * @module Checks of settings that are paths on the host.
 */
import { allOf, type Check, matching } from "../checks.ts";

/** What to write instead of a path that begins as a home directory does in a shell; undefined for any other. */
export const unexpandedHome: Check<string> = (path, show) => {
  const home = /^(?:~([^/]*)|\$HOME)(\/.*)?$/s.exec(path);
  if (home === null) return undefined;
  const meant = `${home[1] === "root" ? "/root" : `/home/${home[1] || "USER"}`}${home[2] ?? ""}`;
  return `"~" and "$HOME" are not expanded, because no shell processes the path. Use the full path of the home directory${show(`, such as "${meant}"`)}`;
};

/** Any absolute path. The other checks add to this one. */
export const anyPath: Check<string> = (path, show) => {
  const advice = unexpandedHome(path, show);
  if (advice !== undefined) return `must be an absolute path: ${advice}`;
  if (!path.startsWith("/"))
    return `must be an absolute path${show(`, but "${path}" does not start with "/"`)}`;
  return path.includes("\0") ? "must not contain a NUL character" : undefined;
};

/** For a path that identifies an object: two spellings of it would be two objects that undo each other's work. */
export const canonicalPath = allOf(
  anyPath,
  matching(/^(?!.*\/\.\.?(\/|$))/s, 'a path without "." or ".." components'),
);

/** For a path that is written into the system's files, such as passwd(5). */
export const printablePath = allOf(canonicalPath, matching(/^\P{Cc}*$/u, "free of control characters"));

/** For a path that is given to tools which read or print lines. */
export const hostPath = allOf(
  anyPath,
  matching(/^\/[^\n]*[^\n/]\/*$/, 'a path below "/" without line breaks'),
);
