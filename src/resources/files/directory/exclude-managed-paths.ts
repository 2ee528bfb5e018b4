/**
 * @module Builds the find(1) tests that exclude managed paths from `purge` and `recurse`, after resolving any symbolic
 * links in those paths.
 *
 * The tests match paths instead of inodes, because a concurrent step may atomically replace a file, which changes its
 * inode. `purge` also skips the parent directories of managed paths, so that a directory is not removed just before a
 * step writes to it.
 */

import { groupBy, lines, raw, removeExtraSlashes, type Script, script } from "../../framework/index.ts";
import locateLibrary from "./spared-paths.sh";

/** The setting for which a directory is searched. */
export type DirectorySearchPurpose = "purge" | "recurse";

/**
 * Returns a script that appends find(1) tests for the managed paths to `$@`. `$d` must be the real path of the working
 * directory, IFS must be a newline, and globbing must be off.
 *
 * @param paths the absolute managed paths. A trailing slash marks a directory with its own `recurse`, whose contents
 *   `recurse` skips too.
 * @param filled the managed directories whose steps also manage their contents
 */
export const excludeManagedPaths = (
  paths: readonly string[],
  filled: readonly string[],
  purpose: DirectorySearchPurpose,
): Script =>
  paths.length === 0
    ? raw("")
    : lines([
        raw(locateLibrary),
        ...[...groupBy(paths.map(splitPath), ([, directory]) => directory)].map((group) =>
          excludeInDirectory(group, purpose),
        ),
        excludeLinkTargets(paths.map(removeExtraSlashes), purpose),
        ...filled.map(excludeContents),
        ...(purpose === "recurse" ? paths.filter((path) => path.endsWith("/")).map(excludeContents) : []),
      ]);

const excludeContents = (path: string): Script => script`if c3x_locate ${removeExtraSlashes(path)} ''; then
  m=\${m%/}
  [ "$m" = . ] || set -- "$@" ! -path "$m/*"
fi`;

/**
 * Splits an absolute path into `[whole, directory, name]`. The directory is an empty string for an entry directly below
 * `/`.
 */
const splitPath = (path: string): readonly [whole: string, directory: string, name: string] => {
  const [whole = "", directory = "", name = ""] = /^(.*)\/(.*)$/s.exec(removeExtraSlashes(path)) ?? [];
  return [whole, directory, name];
};

/** Returns a script that adds the exclusion tests for the managed paths that share one parent directory. */
const excludeInDirectory = (
  [directory, paths]: readonly [string, readonly ReturnType<typeof splitPath>[]],
  purpose: DirectorySearchPurpose,
): Script => script`if c3x_locate ${directory} ''; then
  m=\${m%/}
  set -- "$@" ${raw(paths.map(([, , name]) => excludeName(name)).join(" "))}
  ${purpose === "purge" ? excludeParents : raw("")}
fi`;

const excludeName = (name: string): string => script`! -path "$m"/${escapeFindPattern(name)}`.text;

/** A script fragment that excludes `$m` and its parent directories below the working directory. */
const excludeParents = raw(`while [ "$m" != . ]; do
  set -- "$@" ! -path "$m"
  m=\${m%/*}
done`);

/**
 * Returns a script that excludes the targets of managed paths that are symbolic links, because a step may write through
 * the link.
 */
const excludeLinkTargets = (
  paths: readonly string[],
  purpose: DirectorySearchPurpose,
): Script => script`for i in ${paths}; do
  # shellcheck disable=SC2015 # The loop goes on with this item only if all conditions hold.
  [ -L "$i" ] && i=$(readlink -f "$i" && echo .) || continue
  i=\${i%??}
  c3x_locate "\${i%/*}" "\${i##*/}" || continue
  ${purpose === "purge" ? excludeParents : raw('set -- "$@" ! -path "$m"')}
done`;

/** Escapes a name for a pattern of find(1)'s `-path`. */
const escapeFindPattern = (name: string): string => name.replace(/[[\]*?\\]/g, "\\$&");
