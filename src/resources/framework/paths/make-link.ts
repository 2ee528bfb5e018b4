/** @module Creates and removes links safely, by using a relative name from inside the parent directory. */
import { keepCopy } from "../../../host/shell/copies/keep-copy.ts";
import { renameOver } from "../../../host/shell/replace-by-rename.ts";
import { raw, type Script, script } from "../../../host/shell/script.ts";
import { temporaryName } from "../../../host/shell/temporary-files.ts";
import { enterParent, exitOnRefusal, walkFunctions } from "../../../host/shell/walk/safe-walk.ts";
import { requireNoSquattedParent } from "../../../host/shell/walk/squatting-check.ts";
import type { ScriptOperation } from "../operation.ts";

/** A link to create. */
export interface LinkToCreate {
  readonly path: string;
  readonly target: string;
  /** The type of the link. Defaults to `symbolic`. */
  readonly kind?: "symbolic" | "hard";
  /** The user whose directories are accepted as parents in a directory such as `/tmp`. */
  readonly directoryOwner?: string | undefined;
}

/**
 * Returns an operation that creates or replaces a link. The link is created under a temporary name and then renamed, so
 * that an existing link is replaced atomically. The rename uses GNU, BusyBox or BSD options to avoid moving the new
 * link into a directory that the old link points to. The temporary name is removed afterwards, because renaming a hard
 * link onto the same file does nothing.
 *
 * @param over the type of the existing object that the link replaces, or `new` if the path is free
 */
export function makeLink(
  { path, target, kind, directoryOwner }: LinkToCreate,
  over: "new" | "link" | "file" | "directory",
): ScriptOperation {
  return {
    do: "script",
    script: script`set -e
${scriptPrologue(path)}
${kind === "hard" ? findTarget(path, target) : raw("")}
trap c3x_remove_created EXIT
trap 'exit 1' HUP INT TERM PIPE
${enterParent(path, false, over === "new")}
${requireNoSquattedParent(directoryOwner)}
t=${temporaryName(path)}
trap 'rm -f -- "./$t"; c3x_remove_created' EXIT
${
  kind === "hard"
    ? linkTarget
    : script`ln -s -- ${target} "./$t"
${raw(over === "link" ? "c3x_copy_label" : "c3x_label l")} "./$c3x_name" -h "./$t"`
}
${over === "directory" ? raw('rmdir -- "./$c3x_name"') : raw("")}
${over === "new" ? raw('if [ -e "./$c3x_name" ] || [ -L "./$c3x_name" ]; then c3x_refuse "already exists"; fi') : raw("")}
${over === "file" ? keepCopy() : raw("")}
${renameOver}
c3x_rename "./$t" "./$c3x_name"
! [ -e "./$t" ] || rm -f -- "./$t"
trap - EXIT`,
    purpose: `create the link ${path}`,
    dedicatedChannel: false,
  };
}

const scriptPrologue = (path: string): Script => script`${walkFunctions}
${exitOnRefusal(path)}`;

/**
 * Returns a script that opens the directory of a hard link's target and verifies that the target is a regular file. If
 * other users can modify that directory, a file of root or the login must belong to the directory's owner.
 */
const findTarget = (
  path: string,
  target: string,
): Script => script`${exitOnRefusal(`${target}, the target of ${path},`)}
${enterParent(target, true)}
${requireNoSquattedParent(undefined)}
c3x_target=$c3x_name
# shellcheck disable=SC2015 # A failure of any of the conditions is an error.
[ -f "./$c3x_target" ] && ! [ -L "./$c3x_target" ] || c3x_refuse 'is not a file'
if [ -n "$c3x_shared" ]; then
  uid=$(c3x_stat %u "./$c3x_target")
  [ "$uid" = "$c3x_owner" ] || ! c3x_is_protected "$uid" || c3x_refuse "was not linked, because $(c3x_explain_writers)"
fi
exec 8<.
if [ -d /proc/self/fd ]; then c3x_target=/proc/self/fd/8/$c3x_target; else c3x_target=$c3x_reached/$c3x_target; fi
${exitOnRefusal(path)}`;

const linkTarget = raw(`ln -- "$c3x_target" "./$t"
exec 8<&-
# shellcheck disable=SC2015 # A failure of any of the conditions is an error.
[ -f "./$t" ] && ! [ -L "./$t" ] || c3x_refuse 'was not created because its target changed during the operation'`);

/** Returns a script that removes a path only if it is a symbolic link or, if `hard` is true, a regular file. */
export const removeLinkAt = (path: string, hard: boolean): Script => script`${scriptPrologue(path)}
${enterParent(path, false)}
if ${hard ? raw('[ -f "./$c3x_name" ]') : raw('[ -L "./$c3x_name" ]')}; then rm -f -- "./$c3x_name"; fi`;
