/**
 * @module Builds the scripts that install and remove the files of an archive. The archive is extracted into a private
 * directory inside the destination, flushed to disk with one syncfs(2), and then renamed into place. An invalid archive
 * therefore changes nothing, a crash leaves no truncated file, and a running program can be replaced.
 */

import { randomBytes } from "node:crypto";
import { posix } from "node:path";
import {
  type Desired,
  enterDirectory,
  keepListedCopies,
  printPinnedFile,
  programCheckFunctions,
  raw,
  renameOver,
  reportKept,
  requirePrivate,
  type Script,
  safetyCheckFunctions,
  script,
  syncFileSystem,
} from "../../framework/index.ts";
import { downloadToFile, verifyChecksum } from "../download/fetch.ts";
import { enterOrCreate } from "../shared/run-as-owner.ts";
import { extract, refuseExternalLinks } from "./extract.ts";
import { parseEntryRule, removeListedFunction, statFormat, statListedFunction } from "./manifest.ts";
import mergeLibrary from "./merge.sh";
import type { ArchiveSettings } from "./schema.ts";
import stagingLibrary from "./staging.sh";
import { listUnrecordedFiles } from "./unrecorded-files.ts";

/** Returns the host path to which an archive from the controller is uploaded before extraction. */
export const uploadPath = (manifest: string): string => `${manifest}.upload`;

/**
 * Returns shell code that defines the helpers for the temporary directories that an archive is extracted into. It also
 * sets the `manifest` and `prefix` variables that they use.
 */
const stagingFunctions = (
  manifest: string,
): Script => script`manifest=${manifest} prefix=${`.conn3x-unpack-${posix.basename(manifest)}-`}
${raw(stagingLibrary)}`;

/**
 * An awk program that compares the previously extracted files, the destination directory and the new archive. It writes
 * the new manifest (the list of extracted files) and a list of files to delete. It fails if a directory would replace a
 * file or vice versa, unless that path came from the previous archive.
 */
const reconcileProgram = `${parseEntryRule}
input == "old" { old[path] = $0; ours[path] = part[1] == "new"; wasDirectory[path] = part[2] ~ /^4/; next }
input == "now" { isDirectory[path] = part[1] ~ /^4/; next }
{
  directory = part[1] ~ /^4/; parent = path; sub(/\\/[^\\/]*$/, "", parent)
  if (parent in replaced) { replaced[path] = 1; delete isDirectory[path] }
  if (!(path in isDirectory) || isDirectory[path] == directory) delete old[path]
  else if (ours[path] && wasDirectory[path] == isDirectory[path]) replaced[path] = 1
  else {
    print path (directory ? " is a file or link on the host, but a directory in the archive" : " is a directory on the host, but a file in the archive")
    failed = 1
  }
  print ((path in isDirectory) && !ours[path] ? "old:" : "new:") $0 >"next"
}
END {
  root = ENVIRON["c3x_root"]
  if (ours[root] || made > 0) print "new:4000:" wanted " " root >"next"
  for (path in old) print old[path] >"obsolete"
  exit failed
}`;

/** Defines `c3x_merge DIRECTORY`, which moves the entries of a directory into the working directory. */
const mergeFunctions = script`${renameOver}
${raw(mergeLibrary)}`;

/**
 * Returns a script that exits with an error if another user can modify a manifest in the effective user's home. That user could
 * otherwise redirect the write, or choose the files that are deleted.
 */
const requireTrustedManifest = (manifest: string): Script =>
  script`[ -O /var/lib ] || ${requirePrivate("object", [posix.dirname(manifest), manifest])} || exit`;

/**
 * Returns a script that downloads or copies the archive to `./archive` and verifies it.
 *
 * @param copyOnHost the uploaded or prefetched archive, if there is one
 */
function fetchArchive(desired: Desired<ArchiveSettings>, copyOnHost: string | undefined): Script {
  const file = raw("archive");
  const { url, checksum, host_source: path } = desired;
  if (copyOnHost === undefined && url !== null) return downloadToFile({ ...desired, url }, file);
  const copy =
    copyOnHost !== undefined
      ? script`mv -- ${copyOnHost} archive || exit`
      : script`${printPinnedFile(path!, true, "")} >archive || c3x_fail ${`host_source: ${path} does not exist or is not a readable regular file`}`;
  return script`${copy}
${verifyChecksum(checksum, file)}`;
}

/** Returns a script that fetches the archive to `./content`, and checks that it can be extracted. */
export const prefetchArchive = (desired: Desired<ArchiveSettings>, copyOnHost: string | undefined): Script =>
  script`${fetchArchive(desired, copyOnHost)}
ln archive verified || cp archive verified || exit
${extract(desired)}
${desired.allow_external_links === true || desired.owner !== null ? raw("") : refuseExternalLinks}
rm -rf tree && mv verified content || exit`;

/**
 * A script that applies the configured owner to the directories that a previous extraction created. It skips
 * directories whose owner has since been changed on the host. To avoid symlink races, it runs chown from inside each
 * directory.
 */
const chownDirectories = script`awk ${`${parseEntryRule} part[1] == "new" && part[2] ~ /^4/ && part[3] ":" part[4] != wanted { print part[3] " " path }`} wanted="$wanted" "$staged/previous" |
  while IFS= read -r line; do
    if cd -P -- "\${line#* }" 2>/dev/null && [ "$PWD" = "\${line#* }" ] && [ "$(c3x_stat %u .)" = "\${line%% *}" ]; then
      c3x_is_cwd_safe_to give || c3x_fail "$PWD $c3x_reason"
      chown -- "$wanted" . || exit
    fi
  done`;

/**
 * Returns a script that applies the configured owner to the archive's directories that already existed. The entry `./`
 * stands for the destination.
 */
const chownExistingDirectories = ({ strip }: Desired<ArchiveSettings>): Script => script`{
    ${strip ? raw("") : script`if grep -qxF ./ "$staged/names"; then printf '%s\n' "$c3x_root"; fi`}
    awk ${`${parseEntryRule} part[1] == "old" && part[2] ~ /^4/ { print path }`} "$staged/next"
  } | while IFS= read -r directory; do
    cd -P -- "$directory" && [ "$PWD" = "$directory" ] || c3x_fail "$directory was modified during the operation"
    [ -n "$owners" ] && [ "$(c3x_stat %u:%g .)" != "$wanted" ] || continue
    c3x_is_cwd_safe_to give || c3x_fail "$PWD $c3x_reason"
    chown -- "$owners" . || exit
  done || exit`;

/**
 * Returns a script that protects newly excluded files from deletion if they were modified after the last extraction.
 * Users typically add an `exclude` pattern because another step or the application now writes that file.
 */
const keepChangedExclusions = (patterns: readonly string[]): Script =>
  patterns.length === 0
    ? raw("")
    : script`while IFS= read -r line; do
    file=\${line#* }
    for pattern in ${patterns}; do
      # shellcheck disable=SC2254 # The variable holds a pattern.
      case $file in "$c3x_root"/$pattern | "$c3x_root"/$pattern/*) ;; *) continue ;; esac
      [ -f "$file" ] && now=$(stat -c %s:%Y -- "$file") || break
      case \${line%% *} in *:"$now") break ;; *) continue 2 ;; esac
    done
    printf '%s\n' "$line"
  done <obsolete >removable && mv -f removable obsolete || exit`;

/** Returns a filter that drops the manifest lines of the paths that other steps declare. Run it with `c3x_root` set. */
const dropShared = (names: readonly string[]): Script =>
  script`c3x_kept=${`\n${names.join("\n")}\n`} awk ${`${parseEntryRule} !index(ENVIRON["c3x_kept"], "\\n" substr(path, length(ENVIRON["c3x_root"]) + 2) "\\n")`}`;

/**
 * Returns a script that fetches and extracts the archive and removes files left over from the previous version. It then
 * saves the list of extracted files and a hash of the settings, so that later runs can detect changes.
 *
 * @param sharedNames the relative paths that other steps declare. They are kept even if the archive no longer has them.
 * @param edited the paths of the files that only later steps have modified
 */
export function installArchive(
  desired: Desired<ArchiveSettings>,
  manifest: string,
  fingerprint: string,
  sharedNames: readonly string[],
  prefetched?: string,
  edited: readonly string[] = [],
): Script {
  const { path, owner, group } = desired;
  return script`${programCheckFunctions}
trap ${script`rm -f -- ${uploadPath(manifest)}`.text} EXIT
${requireTrustedManifest(manifest)}
(
${enterOrCreate(path, owner)}
${safetyCheckFunctions}
${statListedFunction}
${removeListedFunction}
${stagingFunctions(manifest)}
${mergeFunctions}
export c3x_root="$PWD"
owners=${`${owner ?? ""}${group === null ? "" : `:${group}`}`} stage="$prefix"${randomBytes(8).toString("hex")}
trap 'c3x_clean; c3x_remove_created' EXIT
c3x_clean
umask 022
c3x_mkdir 077 "$stage" || exit
(
  exec 7<.
  c3x_enter_new_private "$stage" || c3x_refuse 'was modified during the operation'
  exec 8<.
  staged=/proc/self/fd/8
  touch .conn3x-staging obsolete previous || exit
  c3x_drop_inherited ${owner ?? ""}
${fetchArchive(desired, prefetched ?? (desired.source === null ? undefined : uploadPath(manifest)))}
${extract(desired)}
  c3x_label_tree tree "$c3x_root" || exit
  [ -z "$owners" ] || chown -hR -- "$owners" tree || exit
  wanted=$(c3x_stat %u:%g tree)
  ${desired.allow_external_links === true ? raw("") : script`if [ -O tree ] || c3x_is_protected "\${wanted%:*}"; then ${refuseExternalLinks}; fi`}
  # Syncing can take seconds, so it must precede the checks of the destination.
  ${syncFileSystem}
  find tree -mindepth 1 -exec stat -c ${statFormat} {} + | awk '{ print $1 " " ENVIRON["c3x_root"] substr($0, index($0, "/")) }' >entries || exit
  [ ! -f "$manifest" ] || cat "$manifest" >previous || exit
  c3x_stat_listed entries | awk ${reconcileProgram} made="$c3x_created" wanted="$wanted" input=old previous input=now - input=new entries >&2 ||
    c3x_fail 'Nothing was changed. Remove the conflicting path from the host, or add it to exclude.'
  ${keepChangedExclusions(desired.exclude ?? [])}
  ${sharedNames.length === 0 ? raw("") : script`${dropShared(sharedNames)} obsolete >removable && mv -f removable obsolete || exit`}
  ${keepListedCopies(listUnrecordedFiles(edited))}
  cd -P /proc/self/fd/7 && [ "$PWD" = "$c3x_root" ] || c3x_refuse 'was modified during the operation'
  mkdir -p -- "\${manifest%/*}" && umask 077 && cat "$staged/next" >"$manifest.new" && rm -f -- "$manifest.done" || exit
  [ ! -s "$staged/obsolete" ] || c3x_remove_listed <"$staged/obsolete" || exit
  mv -f -- "$manifest.new" "$manifest" && c3x_merge "$staged/tree" || exit
  ${chownDirectories} || exit
  ${desired.chown_existing === true ? chownExistingDirectories(desired) : raw("")}
) || exit
c3x_clean
[ "$c3x_created" -eq 0 ] || [ -z "$owners" ] || chown -- "$owners" . || exit
trap - EXIT
source=${desired.host_source ?? ""}
# shellcheck disable=SC3013 # dash, bash and BusyBox have -nt, and POSIX has had it since 2024.
if [ "$source" -nt "$manifest" ]; then touch -r "$source" "$manifest"; fi
echo ${fingerprint} >"$manifest.done"
)`;
}

/**
 * An awk program that reads the output of stat and then the manifest. It prints the manifest lines of the added files
 * whose size or modification time has changed if `modified` is 1, and all other lines if it is 0. The files in
 * `$c3x_edited` count as unmodified.
 */
const selectModifiedProgram = `${parseEntryRule}
!listed { if (!index(ENVIRON["c3x_edited"], "\\n" path "\\n")) now[path] = part[4] ":" part[5]; next }
(part[1] == "new" && part[2] !~ /^4/ && (path in now) && now[path] != part[5] ":" part[6]) == modified`;

const selectFunction = script`c3x_select() { c3x_stat_listed "$manifest" | awk ${selectModifiedProgram} - listed=1 modified="$1" "$manifest"; }`;

/** Returns a script that prints the paths of the files that {@link uninstallArchive} regards as modified. */
export const listModifiedFiles = (manifest: string): Script => script`${statListedFunction}
${selectFunction}
manifest=${manifest}
c3x_select 1 | cut -d ' ' -f 2-`;

const removeUnmodified = script`${selectFunction}
modified=$(c3x_select 1) || exit
c3x_select 0 | c3x_remove_unshared || exit
[ -z "$modified" ] || ${reportKept}`;

const removeCreatedDestination = script`if grep -q ^new:4000: "$manifest"; then name=\${PWD##*/}; cd -P .. && rmdir -- "./$name" 2>/dev/null; fi`;

/** Returns a script that removes a manifest, and its directories if they are then empty. */
export const removeManifest = (manifest: string): Script => script`manifest=${manifest}
rm -f -- "$manifest" "$manifest".* || exit
rmdir -- "\${manifest%/*}" "\${manifest%/*/*}" 2>/dev/null || :`;

/**
 * Returns a script that removes the files that the archive added. It also removes the destination directory if the step
 * created it and it is now empty.
 *
 * @param options.keepsModified whether files that were modified after the extraction are kept and reported
 * @param options.keepsDirectory whether the destination directory is kept in any case
 * @param options.edited the paths of the files that only later steps have modified
 * @param options.sharedNames the relative paths that other steps declare, which are kept
 */
export const uninstallArchive = (
  path: string,
  manifest: string,
  {
    keepsModified,
    keepsDirectory,
    edited = [],
    sharedNames,
  }: {
    readonly keepsModified: boolean;
    readonly keepsDirectory: boolean;
    readonly edited: readonly string[] | undefined;
    readonly sharedNames: readonly string[];
  },
): Script => script`${requireTrustedManifest(manifest)}
${enterDirectory(path, true)}
${statListedFunction}
${removeListedFunction}
${stagingFunctions(manifest)}
c3x_clean
export c3x_root="$PWD" c3x_edited=${`\n${edited.join("\n")}\n`}
c3x_remove_unshared() { ${sharedNames.length === 0 ? raw("") : script`${dropShared(sharedNames)} |`} c3x_remove_listed; }
${keepsModified ? removeUnmodified : raw('c3x_remove_unshared <"$manifest" || exit')}
${keepsDirectory ? raw("") : removeCreatedDestination}
${removeManifest(manifest)}`;
