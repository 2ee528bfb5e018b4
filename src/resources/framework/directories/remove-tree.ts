/** @module Removes a directory recursively, unless it contains a mount point. */

import { lines, raw, type Script, script } from "../../../host/shell/script.ts";
import { enterParentDirectory } from "./enter-directory.ts";
import { forEachEntry } from "./for-each-entry.ts";
import mountsLibrary from "./mounts.sh";
import notMovedLibrary from "./not-moved.sh";
import refuseMovable from "./refuse-movable.sh";

/** Defines `c3x_print_mounts DIR`, which prints the mount points at or below a directory. */
export const printMountsFunction: Script = raw(mountsLibrary);

/**
 * Defines the shell function `c3x_not_moved`, which fails if another user could have moved the working directory into
 * place. Include it after `walkFunctions`.
 */
export const notMovedFunction: Script = raw(notMovedLibrary);

/**
 * Returns a script that fails if another user could have moved a non-empty directory into the tree to trick Conn3x into
 * deleting it. Only directories owned by root or the effective user are considered. Run it inside the tree, with `$@`
 * set to find(1) tests that select the entries to check.
 *
 * @param advice the last sentence of the error
 */
export const refuseMovedSubdirectories = (
  advice = "Remove it manually.",
): Script => script`if [ -n "$(find . -xdev -type d \( ! -user 0 ! -user "$c3x_euid" -o -perm -020 -o -perm -002 \) -print | head -n 1)" ]; then
  find . -mindepth 1 -xdev "$@" -type d \( -user 0 -o -user "$c3x_euid" \) ! -empty -print0 | ${forEachEntry(lines([script`c3x_advice=${advice}`, raw(refuseMovable)]))} || exit
fi`;

/**
 * Returns the definition of `c3x_remove_tree`, which removes `./$c3x_name` recursively. GNU and BSD `rm` do not follow
 * a link that replaces a directory during the removal, and they skip file systems that are mounted in the meantime.
 * BusyBox and uutils 0.0.30 delete by path, even though uutils accepts the GNU options. With those implementations,
 * each entry is therefore removed from inside its parent directory. The same method is used to keep the directory itself.
 */
const removeTreeFunction = (path: string, keepsDirectory: boolean): Script => script`c3x_remove_tree() {
  [ -d "./$c3x_name" ] && ! [ -L "./$c3x_name" ] || return 0
  if ! [ -L /proc/self ]; then rm -rfx -- "./$c3x_name"; return; fi
  [ -r /proc/self/mountinfo ] || { printf '%s\n' ${`Cannot check for mounts below ${path} because /proc/self/mountinfo is unreadable. Nothing was deleted.`} >&2; return 1; }
  m=$(c3x_print_mounts "$c3x_reached/$c3x_name") || return
  if [ -n "$m" ]; then
    printf '%s\n' "Nothing was deleted because of these mount points:" "$m" "Unmount them first." >&2
    return 1
  fi
  ( cd -P -- "./$c3x_name" && [ "$PWD" = "$c3x_reached/$c3x_name" ] || exit
    c3x_not_moved || exit
    set --
    ${refuseMovedSubdirectories()}
  ) || return
  ${keepsDirectory ? raw("") : removeWithGnuRm}
  ( cd -P -- "./$c3x_name" && [ "$PWD" = "$c3x_reached/$c3x_name" ] || exit
    find . -mindepth 1 -xdev -depth ! -type d -print0 | ${forEachEntry(raw('c3x_act() { rm -f -- "$@"; }'))} || exit
    find . -mindepth 1 -xdev -depth -type d -print0 | ${forEachEntry(raw('c3x_act() { rmdir -- "$@"; }'))}
  ) || return
  ${raw(keepsDirectory ? "" : 'rmdir -- "./$c3x_name"')}
}`;

const removeWithGnuRm = raw(
  `case $(rm --version 2>/dev/null) in *'(GNU coreutils)'*) rm -rf --one-file-system -- "./$c3x_name"; return ;; esac`,
);

/**
 * Returns a script that removes a directory recursively. It fails without deleting anything if the tree contains a
 * mount point.
 *
 * @param keepsDirectory whether to remove only the contents
 */
export const removeWithContents = (path: string, keepsDirectory = false): Script =>
  lines([
    enterParentDirectory(path, false),
    printMountsFunction,
    notMovedFunction,
    removeTreeFunction(path, keepsDirectory),
    raw("c3x_remove_tree"),
  ]);
