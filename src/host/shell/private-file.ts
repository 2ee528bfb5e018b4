/**
 * @module Keeps other users from opening a new file. The shell creates files with mode 0666, and in a directory with a default ACL
 * the kernel ignores the umask (acl(5)). A later chmod does not help, because a descriptor stays usable once it is open.
 */
import { raw, type Script } from "./script.ts";

/**
 * `c3x_make_private NAME FILE` checks the new, empty file NAME, which is open as descriptor 4 and reachable as FILE. If other users
 * may have opened it, it is replaced by one that was created inside a private directory. Descriptor 4 is then that file.
 * A file system on which chmod has no effect is accepted. Needs `walk`, `c3x_rename` and `refuse`.
 */
export const privateFile: Script = raw(`c3x_is_private() {
  set -- $(c3x_exec_stat "$c3x_f_uid_mode" -L "$1")
  creator=\${1:?}
  [ $((0x$2 & 63)) = 0 ]
}
c3x_make_private() {
  ! c3x_is_private "$2" && chmod 600 "$2" 2>/dev/null && c3x_is_private "$2" || return 0
  dir=$(mktemp -d ./.conn3x-XXXXXX) && exec 6<"$dir/." || exit 1
  at=/proc/self/fd/6 us=$creator
  [ -d $at ] || at=$dir
  c3x_is_private $at && [ $creator = $us ] || refuse 'its temporary directory was replaced'
  set -C
  command exec 4>"$at/$1" && chmod 600 "$at/$1" && c3x_rename "$at/$1" "$1" || { rm -f "$at/$1"; rmdir "$dir"; exit 1; }
  set +C
  exec 6<&-
  rmdir "$dir"
}`);
