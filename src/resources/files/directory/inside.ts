/**
 * @module From inside a managed directory: find(1)'s tests for everything in it that a purge or a recursion is about.
 *
 * Spared is what steps put there, by whatever path they name it, with its backups; what `keep` has; and what is mounted
 * there.
 */

import {
  allBelow,
  chunkPaths,
  enterDirectory,
  knownStrings,
  lines,
  type PathSettings,
  type Planned,
  plainPath,
  printMountsFunction,
  raw,
  type Script,
  script,
  shouldFollowLink,
  temporaryNamePattern,
} from "../../framework/index.ts";
import type { DirectorySettings } from "./schema.ts";
import spareMounts from "./spare-mounts.sh";
import { type Sparing, sparePaths } from "./spared-paths.ts";

/** The settings that locate a directory and the entries that are spared in it. A tree has no `keep`. */
export type SearchSettings = PathSettings &
  Pick<Planned<DirectorySettings>, "managed"> &
  Partial<Pick<Planned<DirectorySettings>, "keep">>;

/** Runs `body` in the directory, with the tests as `$@`. */
export function inside(settings: SearchSettings, sparing: Sparing, body: Script): Script {
  const { path, managed, keep } = settings;
  const directory = path.replace(/\/+$/, "");
  const ours = knownStrings(managed).filter((one) => one !== "" && !one.endsWith(allBelow));
  const filled = knownStrings(managed).flatMap((one) =>
    one.endsWith(allBelow) ? [one.slice(0, -allBelow.length)] : [],
  );
  const kept = knownStrings(keep)
    .flatMap((one) => below(one, directory))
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
set -- ! -name ${temporaryNamePattern} ! -path ${`*/${temporaryNamePattern}/*`} ! -name ${backup} ${kept.flatMap((name) => ["!", "-path", `./${name}`])}
${raw(spareMounts)}
${sparePaths(ours, filled, sparing)}
${lines(chunkPaths(ours.map(plainPath)).map(spareFiles))}
${body}
)`;
}

/** What `backup` of a file keeps. */
const backup = "*.[0-9][0-9][0-9][0-9]-[0-9][0-9]-[0-9][0-9]T[0-9][0-9][0-9][0-9][0-9][0-9]Z*~";

/**
 * What is ours may be in the directory under another name, as a hard link or by a bind mount. An overlay file system numbers
 * directories apart from files, so a directory's inode number spares no file.
 */
const spareFiles = (
  paths: readonly string[],
): Script => script`for i in $(c3x_stat "%d:$c3x_f_mode:%i" -L -- ${paths} 2>/dev/null); do
  case $i in
    "$v":4???:*) set -- "$@" '(' ! -type d -o ! -inum "\${i##*:}" ')' ;;
    "$v":*) set -- "$@" ! -inum "\${i##*:}" ;;
  esac
done`;

/** The path relative to the directory; none where it is not below it. A relative one is that already. */
function below(path: string, directory: string): readonly string[] {
  const name = plainPath(path);
  if (!name.startsWith("/")) return [name];
  const prefix = `${plainPath(directory)}/`;
  return name.startsWith(prefix) ? [name.slice(prefix.length)] : [];
}
