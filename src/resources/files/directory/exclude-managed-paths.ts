/**
 * @module Builds the find(1) tests that exclude managed paths from `purge` and `recurse`, after resolving any symbolic
 * links in those paths.
 *
 * The tests match paths instead of inodes, because a concurrent step may atomically replace a file, which changes its
 * inode. `purge` also skips the parent directories of managed paths, so that a directory is not removed just before a
 * step writes to it.
 */

import {
  editedSuffix,
  lines,
  linkTargetSeparator,
  raw,
  removeExtraSlashes,
  type Script,
  script,
  subtreeSuffix,
} from "../../framework/index.ts";
import locateLibrary from "./spared-paths.sh";

/** Whether a directory is being searched for files to delete (`purge`) or for files to chown and chmod (`recurse`). */
export type DirectorySearchPurpose = "purge" | "recurse";

/** The absolute paths that a search skips because other steps manage them. */
interface ManagedPaths {
  /**
   * All paths. A trailing slash means that the other step sets `recurse` itself, so a recursive chown or chmod also skips
   * that directory's contents.
   */
  readonly paths: readonly string[];
  /** The normalised paths whose current targets are skipped too, if they are symbolic links. */
  readonly followed: readonly string[];
  /** The directories whose entire contents are managed by another step. */
  readonly filled: readonly string[];
}

/**
 * Parses the `managed` setting. A purge spares the configured target of a `link` step, so that it has the same result before
 * and after the link is changed. An entry without a target makes it spare the current target as well. The step does not
 * manage the owner or mode of either target, so `recurse` includes both.
 */
export function parseManagedPaths(entries: readonly string[], purpose: DirectorySearchPurpose): ManagedPaths {
  const paths: string[] = [];
  const links: string[] = [];
  const filled: string[] = [];
  for (const entry of entries) {
    const separator = entry.indexOf(linkTargetSeparator);
    if (separator >= 0) {
      const [link, directory] = splitPath(entry.slice(0, separator));
      const target = entry.slice(separator + linkTargetSeparator.length);
      (purpose === "purge" && target === "" ? paths : links).push(link);
      if (purpose === "purge" && target !== "")
        paths.push(removeExtraSlashes(target.startsWith("/") ? target : `${directory}/${target}`));
    } else if (entry.endsWith(subtreeSuffix)) filled.push(entry.slice(0, -subtreeSuffix.length));
    else if (!entry.endsWith(editedSuffix)) paths.push(entry);
    else if (purpose === "purge") paths.push(entry.slice(0, -editedSuffix.length));
  }
  const isNamed = (path: string) => path !== "";
  return {
    paths: [...paths, ...links].filter(isNamed),
    followed: paths.filter(isNamed).map(removeExtraSlashes),
    filled,
  };
}

/**
 * Returns a script that appends find(1) arguments to `$@` to skip the paths that other steps manage. `$d` must be the
 * real path of the working directory, IFS must be a newline, and globbing must be off.
 */
export const excludeManagedPaths = (
  { paths, followed, filled }: ManagedPaths,
  purpose: DirectorySearchPurpose,
): Script =>
  paths.length === 0
    ? raw("")
    : lines([
        raw(locateLibrary),
        ...[...Map.groupBy(paths.map(splitPath), ([, directory]) => directory)].map((group) =>
          excludeInDirectory(group, purpose),
        ),
        ...(followed.length > 0 ? [excludeLinkTargets(followed, purpose)] : []),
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

/** Returns a script that adds find(1) arguments to skip the files in one directory that other steps manage. */
const excludeInDirectory = (
  [directory, paths]: readonly [string, readonly ReturnType<typeof splitPath>[]],
  purpose: DirectorySearchPurpose,
): Script => script`if c3x_locate ${directory} ''; then
  m=\${m%/}
  set -- "$@" ${raw(paths.map(([, , name]) => excludeName(name)).join(" "))}
  ${purpose === "purge" ? excludeParents : raw("")}
fi`;

const excludeName = (name: string): string => script`! -path "$m"/${escapeFindPattern(name)}`.text;

/**
 * A shell fragment that adds find(1) arguments to skip the relative path in `$m` and each of its parent directories.
 */
const excludeParents = raw(`while [ "$m" != . ]; do
  set -- "$@" ! -path "$m"
  m=\${m%/*}
done`);

/**
 * Returns a script that makes find(1) skip the target of any managed path that is a symbolic link, because a step may
 * write to the target through the link.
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

/** Escapes wildcard characters in a file name, so that `find -path` matches it literally. */
const escapeFindPattern = (name: string): string => name.replace(/[[\]*?\\]/g, "\\$&");
