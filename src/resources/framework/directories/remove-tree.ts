/**
 * @module Removes a directory with everything in it, unless something is mounted there.
 */
import { lines, raw, type Script, script } from "../../../host/shell/script.ts";
import { goToHolder } from "./enter.ts";
import { mounts } from "./mounts.ts";
import { toEach } from "./one-by-one.ts";

/**
 * Defines `c3x_not_moved`, which guards a removal against a user who moves another user's directory to the managed path. Root
 * would then delete content that the first user could not.
 *
 * The function runs inside the directory, after `walk`. It fails if the directory is not empty and does not belong to the one
 * user who can rename it. In a sticky directory only the owner can rename it.
 */
export const notMovedHere: Script = raw(`c3x_not_moved() (
  unset IFS
  c3x_check_ancestors "\${PWD%/*}" .. || [ -n "$c3x_unsafe" ] || c3x_refuse "$c3x_reason"
  [ -n "$c3x_writer_uid" ] || exit 0
  set -- $(c3x_stat "$c3x_f_uid_mode" . ..)
  [ $# -eq 4 ] || c3x_refuse 'was changed by somebody else meanwhile'
  [ "$1" != "$c3x_writer_uid" ] && [ $((0x$4 & 0x200)) -eq 0 ] || exit 0
  c3x_is_empty ||
    c3x_refuse "belongs to user $1, and somebody else can rename it: it may be another directory that was moved to there. Nothing was removed: give it to the owner of the directory above, or remove it by hand."
  exit 0
)`);

/**
 * From inside, with find(1)'s tests for what is looked at as `$@`: ends the script where others have a directory in the tree
 * to which root's, with something in them, can have been moved. Looked for where others have a directory at all.
 */
export const noneMovedBelow: Script = script`if [ -n "$(find . -xdev -type d \( ! -user 0 ! -user "$c3x_euid" -o -perm -020 -o -perm -002 \) -print | head -n 1)" ]; then
  find . -mindepth 1 -xdev "$@" -type d \( -user 0 -o -user "$c3x_euid" \) ! -empty -print0 | ${toEach(
    raw(`c3x_act() {
  set -- "$(c3x_stat "$c3x_f_uid_mode" .)" "$@"
  if c3x_is_trusted "\${1%% *}" && [ $((0x\${1#* } & 0x12)) -eq 0 ]; then return 0; fi
  shift
  for f do
    printf '%s is a directory of root or the acting user with something in it, where others can move it to. Nothing was removed: remove it by hand, or name it in keep.\n' "$c3x_here/\${f#./}" >&2
  done
  return 3
}`),
  )} || exit
fi`;

/**
 * `c3x_remove_tree` removes `./$c3x_name`. The `rm` of GNU and BSD does not follow a link that replaces a directory while it runs,
 * and skips file systems that are mounted meanwhile. BusyBox and uutils 0.0.30 delete by path, although uutils accepts GNU's
 * options. With any other `rm`, each name is therefore removed from inside its directory.
 */
const removeTree = (path: string): Script => script`c3x_remove_tree() {
  [ -d "./$c3x_name" ] && ! [ -L "./$c3x_name" ] || return 0
  if ! [ -d /proc/1 ]; then rm -rfx -- "./$c3x_name"; return; fi
  [ -r /proc/self/mountinfo ] || { printf '%s\n' ${`what is mounted below ${path} is not known: /proc/self/mountinfo cannot be read. Nothing was deleted.`} >&2; return 1; }
  m=$(c3x_print_mounts "$c3x_reached/$c3x_name") || return
  if [ -n "$m" ]; then
    printf '%s\n' "nothing was deleted, since this is mounted there:" "$m" "Unmount it first." >&2
    return 1
  fi
  ( cd -P -- "./$c3x_name" && [ "$PWD" = "$c3x_reached/$c3x_name" ] || exit
    c3x_not_moved || exit
    set --
    ${noneMovedBelow}
  ) || return
  case $(rm --version 2>/dev/null) in *'(GNU coreutils)'*) rm -rf --one-file-system -- "./$c3x_name"; return ;; esac
  ( cd -P -- "./$c3x_name" && [ "$PWD" = "$c3x_reached/$c3x_name" ] || exit
    find . -mindepth 1 -xdev -depth ! -type d -print0 | ${toEach(raw('c3x_act() { rm -f -- "$@"; }'))} || exit
    find . -mindepth 1 -xdev -depth -type d -print0 | ${toEach(raw('c3x_act() { rmdir -- "$@"; }'))}
  ) && rmdir -- "./$c3x_name"
}`;

/** Fails, and deletes nothing, where the directory or something in it is a mount point. */
export const removeWithContents = (path: string): Script =>
  lines([goToHolder(path, false), mounts, notMovedHere, removeTree(path), raw("c3x_remove_tree")]);
