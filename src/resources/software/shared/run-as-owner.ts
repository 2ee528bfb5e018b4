/**
 * @module Runs git or pip as the owner of a directory. These tools execute code from the directory (hooks, filters,
 * `.pth` files), so running them as root in a user's directory would allow privilege escalation.
 */

import {
  type Diagnostic,
  definiteValue,
  enterEntryFunction,
  enterParentDirectory,
  lines,
  type MaybeUnknown,
  matching,
  programCheckFunctions,
  type ReadResult,
  raw,
  requireNoSquattedParent,
  type Script,
  type Sections,
  script,
  string,
  switchUserFunctions,
  unreadable,
  walkFunctions,
  warningAt,
} from "../../framework/index.ts";
import findOwnerLibrary from "./find-owner.sh";
import labelNewEntriesLibrary from "./label-new-entries.sh";
import reportLocationLibrary from "./report-location.sh";
import reportOwnerLibrary from "./report-owner.sh";

/**
 * Declares the `owner` setting, which selects the user that runs git or pip in the managed directory.
 *
 * @param tool the name of the program that runs as the owner, for the setting's description
 */
export const directoryOwnerSetting = (tool: string) =>
  string({
    optional: true,
    description: `The name of the user who owns the directory. ${tool} runs as this user. By default, an existing directory keeps its owner, and no other untrusted user may be able to replace it. A new one belongs to the user in whose directory it is created, or else to the effective user.`,
    check: matching(/^[A-Za-z_][\w.@-]*\$?$/, "the name of a user"),
  });

/** The part of a path's role which declares that the program runs as the owner of the step's directory. */
export const asDirectoryOwner = { user: "owner", worksOn: "path" } as const;

/**
 * Returns the roles of the directory in which the program runs.
 *
 * @param executed the entries of the directory from which the program loads code
 */
export const programDirectoryRoles = (executed: readonly string[]) =>
  [
    { role: "managed", guarded: true, user: "owner" },
    { role: "read", ...asDirectoryOwner },
    {
      role: "executed",
      ...asDirectoryOwner,
      select: (path: string) => executed.map((name) => `${path}/${name}`),
    },
  ] as const;

/** Defines the shell function `c3x_report_owner DIR USER`, which reports the owner of DIR in a query's output. */
export const reportOwner: Script = raw(reportOwnerLibrary);

/**
 * Returns a drift message if the directory is not owned by `owner`. Returns an empty list if the owner matches or is
 * not configured.
 */
export function describeOwnerMismatch(owner: string | null, found: string | undefined): readonly string[] {
  return owner === null || found === undefined || found.replace(/ \(\d+\)$/, "") === owner
    ? []
    : [`the directory belongs to ${found}, not to ${owner}`];
}

/**
 * Returns a warning if the directory is not owned by `owner`. It is not an error, because an earlier step may fix the
 * ownership.
 *
 * Conn3x never runs chown here. The current owner may have planted code that would then run as `owner`, and some files
 * may be owned by root on purpose.
 */
export const warnAboutOwner = (
  { path, owner }: { readonly path: string; readonly owner: MaybeUnknown<string | null> },
  found: string | undefined,
): readonly Diagnostic[] =>
  describeOwnerMismatch(definiteValue(owner) ?? null, found).map((problem) =>
    warningAt(
      "owner",
      "directory-owner-mismatch",
      "Unexpected directory owner",
      `At ${path}, ${problem}. The step will fail unless the owner is first changed to ${owner}, either manually or in a directory step with recurse = true.`,
    ),
  );

/**
 * Defines `c3x_find_owner OWNER`, which chooses the user for the working directory (see `find-owner.sh`), and
 * `c3x_as_user SCRIPT`. They require `walkFunctions` and a `c3x_refuse` function.
 */
export const asOwnerFunctions: Script = lines([switchUserFunctions, raw(findOwnerLibrary)]);

/**
 * Returns a script that creates the directory if necessary, and runs `body` in it as the directory's owner. On failure,
 * newly created directories are removed again if they are empty. `body` must check the files that it executes with
 * `c3x_require_private`.
 */
export function runAsOwner(
  { path, owner }: { readonly path: string; readonly owner: string | null },
  body: Script,
): Script {
  return lines([
    programCheckFunctions,
    enterOrCreate(path, owner),
    asOwnerFunctions,
    raw(labelNewEntriesLibrary),
    ...(owner === null ? [] : [chownIfEmpty(owner)]),
    script`c3x_find_owner ${owner ?? ""}
c3x_run_and_label ${lines([programCheckFunctions, raw("umask 022"), body]).text} || exit
trap - EXIT`,
  ]);
}

/**
 * Returns a script that enters a directory and creates it if necessary. For a new directory, `$c3x_created` is greater
 * than 0, and an exit trap removes the directory if it is still empty.
 *
 * @param owner the expected owner. Under a world-writable directory such as `/tmp`, an existing directory with a
 *   different owner is rejected.
 */
export const enterOrCreate = (
  path: string,
  owner: string | null,
): Script => script`${enterParentDirectory(path, true, true)}
${enterEntryFunction}
trap c3x_remove_created EXIT
trap 'exit 1' HUP INT TERM PIPE
if [ -e "./$c3x_name" ]; then
  [ -d "./$c3x_name" ] || c3x_refuse 'is not a directory'
  c3x_cd_entry
  c3x_check_ancestors "$PWD" || c3x_refuse "$c3x_reason"
else c3x_cd_create "$c3x_reached/$c3x_name" || c3x_refuse "$c3x_reason"; fi
${requireNoSquattedParent(owner ?? undefined)}`;

const chownIfEmpty = (
  owner: string,
): Script => script`uid=$(id -u -- ${owner} 2>/dev/null) || c3x_fail ${`the user ${owner} does not exist`}
if [ "$uid" != "$c3x_owner" ]; then
  c3x_is_empty || c3x_refuse "belongs to $(c3x_stat %U .) and is not empty. "${`Change its owner to ${owner} first, in a directory step with recurse = true`}
  # The group of a setgid or group-writable directory (0x410) was chosen to share it.
  if [ $((0x$c3x_directory_mode & 0x410)) -ne 0 ]; then chown -- "$uid" .; else chown -- "$uid:$(id -g -- ${owner})" .; fi || exit
fi`;

/**
 * Defines the shell function `c3x_report_location DIR`, which reports whether another user could tamper with the path
 * to DIR. {@link parseUnsafeLocation} parses its output.
 */
export const reportLocation: Script = lines([walkFunctions, raw(reportLocationLibrary)]);

/** Returns a read error if the host reported that another user could tamper with the path, and undefined otherwise. */
export function parseUnsafeLocation(record: Sections): ReadResult<never> | undefined {
  const why = record.get("refused");
  return why !== undefined && record.get("cause") === "unsafe-path"
    ? unreadable(why, "unsafe-path")
    : undefined;
}
