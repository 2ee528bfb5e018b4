/**
 * @module Builds the find(1) tests that select the entries of a managed directory for `purge` and `recurse`.
 *
 * The tests exclude mount points, entries that match `keep`, and files that other steps manage, including their
 * backups and copies. A managed file is excluded even if its step reaches it through another path, such as a symbolic link.
 */

import {
  chunkPaths,
  enterDirectory,
  knownStrings,
  lines,
  localCopiesPattern,
  type PathSettings,
  type Planned,
  printMountsFunction,
  raw,
  removeExtraSlashes,
  type Script,
  script,
  shouldFollowLink,
  temporaryNamePattern,
} from "../../framework/index.ts";
import {
  type DirectorySearchPurpose,
  excludeManagedPaths,
  parseManagedPaths,
} from "./exclude-managed-paths.ts";
import type { DirectorySettings } from "./schema.ts";
import spareMounts from "./spare-mounts.sh";

/**
 * The settings that specify which directory to search and which paths to skip. `keep` is optional because the `tree`
 * step, which shares this code, does not have that setting.
 */
export type DirectorySearchSettings = PathSettings &
  Pick<Planned<DirectorySettings>, "managed"> &
  Partial<Pick<Planned<DirectorySettings>, "keep">>;

/**
 * Returns a script that changes into the directory and runs `body`. It sets `$@` to the find(1) arguments that skip
 * mount points, `keep` patterns and files managed by other steps.
 */
export function buildSearchScript(
  settings: DirectorySearchSettings,
  searchPurpose: DirectorySearchPurpose,
  body: Script,
): Script {
  const { path, managed, keep } = settings;
  const directory = path.replace(/\/+$/, "");
  const spared = parseManagedPaths(knownStrings(managed), searchPurpose);
  const keepPatterns = knownStrings(keep)
    .flatMap((one) => toRelativePath(one, directory))
    .flatMap((name) => [name, `${name}/*`]);
  return script`(
${enterDirectory(directory, shouldFollowLink(settings))}
c3x_check_ancestors "$PWD" || c3x_refuse "$c3x_reason"
set -f
IFS='
'
d=$PWD
case $d in / | //) echo 'the path is the root directory' >&2; exit 1 ;; esac
${printMountsFunction}
set -- ${[temporaryNamePattern, localCopiesPattern].flatMap((name) => ["!", "-name", name, "!", "-path", `*/${name}/*`])} ! -name ${backupPattern} ${keepPatterns.flatMap((name) => ["!", "-path", `./${name}`])}
${raw(spareMounts)}
${excludeManagedPaths(spared, searchPurpose)}
${lines(chunkPaths(spared.followed).map(excludeByInode))}
${body}
)`;
}

/** A find(1) pattern that matches the names of the files that the `backup` setting creates. */
const backupPattern = "*.[0-9][0-9][0-9][0-9]-[0-9][0-9]-[0-9][0-9]T[0-9][0-9][0-9][0-9][0-9][0-9]Z*~";

/**
 * Returns a script that excludes the files of other steps by inode number, because a hard link or bind mount can make
 * them appear under another name. The file type is compared too, because on overlayfs a directory and a file can have
 * the same inode number.
 */
const excludeByInode = (
  paths: readonly string[],
): Script => script`for i in $(c3x_stat "%d:$c3x_f_mode:%i" -L -- ${paths} 2>/dev/null); do
  case $i in
    "$v":4???:*) set -- "$@" '(' ! -type d -o ! -inum "\${i##*:}" ')' ;;
    "$v":*) set -- "$@" ! -inum "\${i##*:}" ;;
  esac
done`;

/**
 * Converts a path to one relative to `directory`, and returns it as a one-element list. Returns an empty list if the
 * path is outside the directory. A path that is already relative is not converted.
 */
function toRelativePath(path: string, directory: string): readonly string[] {
  const name = removeExtraSlashes(path);
  if (!name.startsWith("/")) return [name];
  const prefix = `${removeExtraSlashes(directory)}/`;
  return name.startsWith(prefix) ? [name.slice(prefix.length)] : [];
}
