/**
 * @module Which of many paths have to be looked at one by one: those that others can change, and links that are followed.
 *
 * One `stat` over all directories above all paths. Where each belongs to root or the acting user and nobody else can
 * write to it, nobody can change what is found there, and names are enough. `go.ts` has the rules for all others.
 */

import { sentOnce } from "../../../host/shell/repeated-passages.ts";
import { lines, raw, type Script, script } from "../../../host/shell/script.ts";
import { reportSlowRead } from "../../../host/shell/slowly.ts";
import { squattedTest } from "../../../host/shell/walk/squatted-test.ts";
import { plainPath } from "../../../values/host-path.ts";
import { slices } from "./at-once.ts";
import type { PathSubject } from "./subject.ts";

/** `y` or `n` for whether a link is followed, then the path: so both sorts share their processes. */
export const subjectWord = ([path, follow]: PathSubject): string => `${follow ? "y" : "n"}${plainPath(path)}`;

/**
 * Defines `c3x_needs_walk WORD`, for paths in the directories above these. It splits a {@link subjectWord} into `c3x_follow`
 * and `p`.
 */
export const survey = (paths: readonly string[]): Script =>
  lines([functions, ...slices(directoriesAbove(paths)).map((some) => script`c3x_survey ${some}`)]);

/** All directories above the paths, each after those above it. */
function directoriesAbove(paths: readonly string[]): readonly string[] {
  const all = new Set(["/"]);
  for (const path of paths) {
    const parts = plainPath(path).split("/").slice(1, -1);
    for (const i of parts.keys()) all.add(`/${parts.slice(0, i + 1).join("/")}`);
  }
  return [...all];
}

/**
 * Lists of paths between line ends: `c3x_unsafe_dirs` are directories whose contents others can change, or that are links,
 * `c3x_sticky_dirs` those where others can only add to it. A name with a line end can but add to them.
 */
const functions = raw(`c3x_nl='
'
c3x_unsafe_dirs=$c3x_nl c3x_sticky_dirs=$c3x_nl
c3x_survey() {
  c3x_flags=
  for d do if [ -e "$d" ] || [ -L "$d" ]; then c3x_flags=\${c3x_flags}e; else c3x_flags=\${c3x_flags}m; fi; done
  if ! c3x_s=$(c3x_stat_existing "$c3x_flags" "$@")$c3x_nl; then
    for d do c3x_unsafe_dirs=$c3x_unsafe_dirs$d$c3x_nl; done
    return
  fi
  for d do
    c3x_up=\${d%/*}
    c3x_up=\${c3x_up:-/}
    c3x_flag=\${c3x_flags%"\${c3x_flags#?}"} c3x_flags=\${c3x_flags#?} c3x_is= c3x_u= c3x_m=0
    if [ "$c3x_flag" = e ]; then
      c3x_line=\${c3x_s%%"$c3x_nl"*}
      c3x_s=\${c3x_s#*"$c3x_nl"} c3x_u=\${c3x_line%% *} c3x_m=$((0x\${c3x_line#* }))
    fi
    case $c3x_unsafe_dirs in
      *"$c3x_nl$c3x_up$c3x_nl"*) c3x_is=loose ;;
      *)
        if [ -z "$c3x_u" ]; then case $c3x_sticky_dirs in *"$c3x_nl$c3x_up$c3x_nl"*) c3x_is=loose ;; esac
        elif [ $((c3x_m & 0xf000)) -ne $((0x4000)) ] || ! c3x_is_trusted "$c3x_u"; then c3x_is=loose
        elif [ $((c3x_m & 0x12)) -eq 0 ]; then :
        elif [ $((c3x_m & 0x200)) -ne 0 ]; then c3x_is=sticky
        else c3x_is=loose; fi ;;
    esac
    case $c3x_is in
      loose) c3x_unsafe_dirs=$c3x_unsafe_dirs$d$c3x_nl ;;
      sticky) c3x_sticky_dirs=$c3x_sticky_dirs$d$c3x_nl ;;
    esac
  done
}
c3x_stat_existing() {
  f=$1
  shift
  for d do
    shift
    case $f in e*) set -- "$@" "$d" ;; esac
    f=\${f#?}
  done
  c3x_exec_stat "$c3x_f_uid_mode" "$@"
}
c3x_needs_walk() {
  c3x_follow=\${1%%/*} p=\${1#?}
  if [ "$c3x_follow" = y ] && [ -L "$p" ]; then return 0; fi
  c3x_up=\${p%/*}
  case $c3x_unsafe_dirs$c3x_sticky_dirs in *"$c3x_nl\${c3x_up:-/}$c3x_nl"*) return 0 ;; esac
  return 1
}`);

/**
 * `c3x_inspect_path PATH` prints all about one path, after `walk` and `held`: a word of `c3x_print_types`, or one that begins with `!`
 * and what belongs to it. `!u` is followed by the reason; any other by what `stat` says of it, and a readable file by its
 * hash where there are to be some. Letters after the kind: `l`, behind a link; `s`, others can change what is there; `h`,
 * the content must not leave the host; `q`, it is squatted (`squatted.ts`); `pUID:NAME`, that user has squatted a parent.
 * `!qUID:NAME` is a squatted link, and `!pUID:NAME` a link below a squatted parent.
 * `!x` is a link that was followed, and leads nowhere. Before all of it stands `@` and the
 * path as it is without links, where that is another and has no line end. With `c3x_print_up_to`, an empty line and the
 * content follow, for a file of at most so many bytes that may leave the host.
 */
export const lookAtOne: Script = sentOnce(
  raw(`${squattedTest.text}
c3x_print_up_to= c3x_nl='
'
c3x_inspect_path() (
  c3x_cd_parent "$1" "$c3x_follow"
  c3x_r=$?
  c3x_print_real_path "$1" $c3x_r
  case $c3x_r in
    0) ;;
    2) if [ -n "$c3x_linked" ]; then echo '!x'; else echo a; fi; exit ;;
    *) c3x_print_unreadable; exit ;;
  esac
  p=./$c3x_name c3x_squatted=
  if c3x_is_squatted . "$p" 2>/dev/null; then c3x_squatted=q; fi
  [ -z "$c3x_squatted_dir" ] || c3x_squatted=\${c3x_squatted}p$(c3x_print_owner "$c3x_squatted_dir")
  if [ -L "$p" ]; then
    case $c3x_squatted in '') echo x ;; q) printf '%s\n' "!q$(c3x_print_owner "$p")" ;; *) printf '%s\n' "!\${c3x_squatted#q}" ;; esac
  elif [ -d "$p" ]; then c3x_describe d
  elif [ -f "$p" ] && [ -r "$p" ]; then
    c3x_reason='was changed while it was looked at'
    c3x_with_open_file c3x_describe_fd 2>/dev/null || c3x_print_unreadable
  elif [ -f "$p" ]; then c3x_describe n
  elif [ -e "$p" ]; then c3x_describe o
  elif [ -n "$c3x_linked" ]; then echo '!x'
  elif ! [ -x . ]; then c3x_reason='is below a directory that the user may not search'; c3x_print_unreadable
  else echo a; fi
)
c3x_print_owner() { c3x_stat "%u:\${c3x_f_names%%"$c3x_nl"*}" "$1"; }
c3x_print_real_path() {
  case $2 in
    0) [ "$c3x_name" = . ] && c3x_p=$c3x_reached || c3x_p=$c3x_reached/$c3x_name ;;
    2) c3x_p=$c3x_reached/\${c3x_rest%/}/$c3x_name ;;
    *) return ;;
  esac
  case $c3x_p in "$1" | *"$c3x_nl"*) ;; *) printf '@%s\n' "$c3x_p" ;; esac
}
c3x_print_unreadable() { echo '!u'; printf %s "$c3x_reason" | tr '\n' ' '; echo; }
c3x_describe() {
  c3x_reason='was changed while it was looked at'
  if r=$(c3x_stat "$c3x_f_details" "$p"); then printf '%s\n' "!$1\${c3x_linked:+l}\${c3x_shared:+s}$c3x_squatted" "$r"; else c3x_print_unreadable; fi
}
c3x_describe_fd() {
  r=$(c3x_stat_fd) || return
  set -- $r
  c3x_is_fd_safe_to touch "$@" || { c3x_print_unreadable; return; }
  if c3x_is_safe_to read "$1" "$2" "$3" "$4"; then h=; else h=h; fi
  s=
  case $c3x_hashes$9 in y????????*) ${reportSlowRead.text} ;; esac
  [ "$c3x_hashes" = n ] || s=$(c3x_sha256 <&5) || return
  printf '%s\n' "!f\${c3x_linked:+l}\${c3x_shared:+s}$h$c3x_squatted" "\${r#* * * * * }"
  [ "$c3x_hashes" = n ] || echo "\${s%%[ *]*}"
  if [ -z "$h" ] && [ "$9" -le "\${c3x_print_up_to:--1}" ]; then echo; head -c $(($9 + 1)) <&5; fi
}`),
);
