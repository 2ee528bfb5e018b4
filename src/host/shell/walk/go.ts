/**
 * @module Reaches a path on a host where other people have directories: `sh` functions that go to the directory that
 * holds it, and report who else can change what is there.
 *
 * The working directory is bound to an inode: once there, everything goes by names relative to it, and whoever renames a
 * directory or turns one into a link meanwhile changes nothing. What holds it is looked at from inside (`.`, `..`,
 * `../..`), with one process however long the path is, after going there and not before.
 *
 * Trusted are root and the acting user. A symbolic link in a path counts only where a trusted user owns it, in a directory
 * that nobody else can change. From a directory of somebody else nothing is reached that belongs to a third (an "unsafe
 * path transition", as systemd-tmpfiles(8) has it): a directory there is the same user's or a trusted one's, which cannot
 * have been moved to there from elsewhere. The kernel's own protection (`fs.protected_symlinks`) is never relied on.
 */
import { plainPath } from "../../../values/host-path.ts";
import { sentOnce } from "../repeated-passages.ts";
import { raw, type Script, script } from "../script.ts";
import { chain } from "./chain.ts";
import { newDirectory } from "./new-directory.ts";
import { squattedParentCheck } from "./squatted-test.ts";

/**
 * - `c3x_cd DIR` goes there. Afterwards `c3x_reached` is its path without links, `c3x_owner` the number of its owner, and
 *   `c3x_shared` is `y` where somebody else can change what is there or the path to it, else empty. Status 2: it does not
 *   exist; then `c3x_reached` is what exists of it and `c3x_rest` what is missing. Status 1: it is not gone to, and `c3x_reason`
 *   has the reason, as the rest of a sentence that begins with the path.
 * - `c3x_cd_create DIR` does the same, and makes what is missing with mode 0755: `c3x_created` directories. Where root makes them in
 *   a user's directory they are that user's, as if the user had made them: what is empty, and held by being in it, can be
 *   given away. Where other users can rename a new directory, it fails unless that has the expected owner and mode. One with
 *   content is treated as an existing directory and not counted, because a concurrent step may have filled it.
 * - `c3x_remove_created` removes from inside what `c3x_cd_create` made, as far as it is empty.
 * - `c3x_cd_parent PATH FOLLOW [c3x_cd_create]` goes to the directory that holds the path: its name there is `./$c3x_name`. With `y` for
 *   FOLLOW a symbolic link that counts is followed; `c3x_linked` is `y` where there was one.
 * - The functions of {@link chain}, {@link newDirectory} and {@link squattedParentCheck}.
 *
 * They change the working directory: call them in a subshell where that matters. `$(pwd)` loses line ends, `$PWD` after
 * `cd -P` does not.
 */
export const walk: Script = sentOnce(
  raw(`c3x_read_euid() {
  if [ -r /proc/self/status ]; then
    while IFS='\t' read -r c3x_n c3x_x c3x_euid c3x_x; do [ "$c3x_n" != Uid: ] || return 0; done </proc/self/status
  fi
  c3x_euid=$(id -u)
}
[ "$c3x_euid_pid" = "$$" ] || { c3x_read_euid; c3x_euid_pid=$$; }
c3x_created=0 c3x_links_followed=0
${chain.text}
${newDirectory.text}
${squattedParentCheck.text}
c3x_cd_physical() {
  c3x_reason='cannot be reached: a directory above it cannot be entered, or was changed meanwhile'
  if [ -d "$1/" ] && ! [ -x "$1/" ]; then c3x_reason='is below a directory that the user may not search'; fi
  cd -P -- "\${1:-/}" 2>/dev/null && [ "$PWD" = "\${1:-/}" ] && c3x_check_ancestors "$1" || return 1
}
c3x_cd() {
  c3x_reached=$1
  if cd -P -- "\${1:-/}" 2>/dev/null && [ "$PWD" = "\${1:-/}" ]; then c3x_check_ancestors "$1"; return; fi
  c3x_resolve "$1" || return
  c3x_cd_physical "$c3x_reached"
}
c3x_resolve() {
  c3x_rest=\${1#/}/ c3x_reached=
  while [ -n "$c3x_rest" ]; do
    c3x_part=\${c3x_rest%%/*}
    case $c3x_part in
      '' | .) ;;
      ..) c3x_reached=\${c3x_reached%/*} ;;
      *)
        if [ -L "$c3x_reached/$c3x_part" ]; then
          c3x_read_link "$c3x_reached" "$c3x_part" || return
          case $c3x_link_target in /*) c3x_reached= ;; esac
          c3x_rest=$c3x_link_target/\${c3x_rest#*/}
          continue
        elif [ -d "$c3x_reached/$c3x_part" ]; then c3x_reached=$c3x_reached/$c3x_part
        elif ! [ -x "$c3x_reached/" ]; then c3x_reason='is below a directory that the user may not search'; return 1
        elif [ -e "$c3x_reached/$c3x_part" ]; then c3x_reason="cannot be there: $c3x_reached/$c3x_part is not a directory"; return 2
        else c3x_reason="cannot be there: the directory $c3x_reached/$c3x_part does not exist"; return 2; fi ;;
    esac
    c3x_rest=\${c3x_rest#*/}
  done
}
c3x_read_link() {
  c3x_links_followed=$((c3x_links_followed + 1)) c3x_reason='leads through too many levels of symbolic links'
  [ $c3x_links_followed -le 40 ] || return 1
  c3x_cd_physical "$1" || return 1
  c3x_reason="leads through the symbolic link $1/$2, which is not followed"
  if [ -n "$c3x_shared" ]; then c3x_reason="$c3x_reason, because others than root can change it"; return 1; fi
  c3x_u=$(c3x_stat %u "./$2") || return 1
  c3x_is_trusted "$c3x_u" || { c3x_reason="$c3x_reason, because it belongs to user $c3x_u"; return 1; }
  c3x_link_target=$(readlink "./$2" && printf x) || return 1
  c3x_link_target=\${c3x_link_target%?x}
}
c3x_cd_create() {
  c3x_cd "$1"
  c3x_r=$?
  if [ $c3x_r -ne 2 ]; then return $c3x_r; fi
  [ ! -e "$c3x_reached/\${c3x_rest%%/*}" ] && c3x_cd_physical "$c3x_reached" || return 1
  c3x_new_owner=
  if [ "$c3x_euid" = 0 ] && ! c3x_is_trusted "$c3x_owner"; then c3x_new_owner=$(c3x_stat %u:%g .) || return 1; fi
  while [ -n "$c3x_rest" ]; do
    c3x_part=\${c3x_rest%%/*} c3x_rest=\${c3x_rest#*/} c3x_reason='cannot have a directory made for it'
    [ -n "$c3x_part" ] || continue
    if c3x_mkdir 022 "./$c3x_part"; then c3x_created=$((c3x_created + 1))
    elif [ -d "./$c3x_part" ]; then c3x_created=0
    else return 1; fi
    c3x_reached=$c3x_reached/$c3x_part
    cd -P -- "./$c3x_part" && [ "$PWD" = "$c3x_reached" ] || { c3x_created=0; return 1; }
    [ -n "$c3x_shared" ] && [ "$c3x_created" -gt 0 ] || continue
    c3x_is_new_directory 022 || { c3x_created=0; return 1; }
    if ! c3x_is_empty; then c3x_created=0
    elif [ -n "$c3x_new_owner" ]; then chown -- "$c3x_new_owner" . || return 1; fi
  done
  c3x_check_ancestors "$c3x_reached"
}
c3x_remove_created() {
  while [ "$c3x_created" -gt 0 ]; do
    c3x_created=$((c3x_created - 1))
    cd -P .. && rmdir -- "./\${c3x_reached##*/}" 2>/dev/null || return 0
    c3x_reached=\${c3x_reached%/*}
  done
}
c3x_cd_parent() {
  c3x_name=\${1##*/} c3x_linked= c3x_links_followed=0
  \${3:-c3x_cd} "\${1%/*}" || return
  while [ "$2" = y ] && [ -L "./$c3x_name" ]; do
    c3x_linked=y c3x_created=0
    c3x_read_link "$c3x_reached" "$c3x_name" || return
    case $c3x_link_target in /*) ;; *) c3x_link_target=$c3x_reached/$c3x_link_target ;; esac
    while :; do case $c3x_link_target in ?*/) c3x_link_target=\${c3x_link_target%/} ;; *) break ;; esac; done
    c3x_name=\${c3x_link_target##*/}
    case $c3x_name in
      '' | . | ..) c3x_cd "$c3x_link_target" || return; c3x_name=. ;;
      *) c3x_cd "\${c3x_link_target%/*}" || return ;;
    esac
  done
}`),
);

/** Whether a text has a `c3x_reason` for a path that is refused because others could redirect it. */
export const isUnsafePath = (why: string): boolean =>
  /, which is not followed, because |cannot be reached safely: /.test(why);

/**
 * Goes to the directory that holds the path, whose name there is `./$c3x_name`. Where that must not be, `c3x_refuse` is called:
 * a function of the script's own, with the reason, that ends it.
 *
 * @param follow whether a symbolic link at the path is followed, where it counts
 * @param parents whether missing directories are made
 */
export const goTo = (path: string, follow: boolean, parents = false): Script =>
  script`c3x_cd_parent ${plainPath(path)} ${follow ? "y" : "n"} ${parents ? "c3x_cd_create" : "c3x_cd"} || c3x_refuse "$c3x_reason"`;
