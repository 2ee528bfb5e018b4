/**
 * @module Who can change what is in a directory of a host, or the path to it: `sh` functions, and stat(1) as the host has it.
 */
import { raw, type Script } from "../script.ts";

/**
 * - `c3x_stat FORMAT [-L] NAME…` takes formats of what both kinds of stat(1) know by the same letters (`%u`, `%g`, `%d`, `%i`)
 *   and of these: `c3x_f_mode`, type and mode in hexadecimal, `c3x_f_perms`, the mode in octal, `c3x_f_links`, names of the object,
 *   `c3x_f_size`, its size; `c3x_f_uid_mode` and `c3x_f_details` are several. Names begin with `.` or `/`.
 * - `c3x_exec_stat` is the same as the last command of a `$(…)`, where it saves a process.
 * - `c3x_is_trusted UID`: root and the acting user are.
 * - `c3x_is_own_group UID GID`: it has the user's number, or, as those of system users, the user's name and nobody else in it.
 * - `c3x_check_ancestors DIR [..]` looks at the working directory, whose path is DIR, and at all above it, with one process; with `..`
 *   DIR is the one above, and the working directory is left out. Afterwards
 *   - `c3x_owner` is the number of its owner;
 *   - `c3x_writer_uid` says who else than the trusted can change what is there or the path to it, and so can have moved things to
 *     there: nothing, the number of the one user, or `*`. A group of a user's own is nobody else;
 *   - `c3x_shared` is `y` where there is anybody;
 *   - `c3x_restricted` has `UID:GID:G` of the directories that not everybody may search, from the one looked at up to the last that
 *     somebody else can change; `G` is `x` where their group may.
 *   - `c3x_squatted_dir` is the relative path of a directory on the way that an untrusted user owns in a directory such as
 *     `/tmp`, or empty. `squatted-test.ts` has the rule.
 *   It fails, with `c3x_reason`, where the path leads from a directory of one user to one of another: `c3x_unsafe` is then set.
 */
export const chain: Script = raw(`if [ -d /proc/1 ]; then
  c3x_stat() { stat -c "$@"; }
  c3x_exec_stat() { exec stat -c "$@"; }
  c3x_f_mode=%f c3x_f_perms=%a c3x_f_links=%h c3x_f_size=%s c3x_f_names='%U
%G'
else
  c3x_stat() { stat -f "$@"; }
  c3x_exec_stat() { exec stat -f "$@"; }
  c3x_f_mode=%Xp c3x_f_perms=%Mp%Lp c3x_f_links=%l c3x_f_size=%z c3x_f_names='%Su
%Sg'
fi
c3x_f_uid_mode="%u $c3x_f_mode" c3x_f_details="$c3x_f_perms %u %g $c3x_f_size $c3x_f_links
$c3x_f_names"
c3x_is_trusted() { [ "$1" = 0 ] || [ "$1" = "$c3x_euid" ]; }
c3x_is_own_group() {
  [ "$1" = "$2" ] || awk -F: -v u="$1" -v g="$2" '
    NR == FNR { if ($4 == g) { if ($3 == u) name = $1; else others = 1 }; next }
    $3 == g { if ($1 == name && ($4 == "" || $4 == name)) own = 1; else others = 1 }
    END { exit others || !own }' /etc/passwd /etc/group 2>/dev/null
}
c3x_check_ancestors() {
  c3x_d=$1 c3x_up=\${2:-.} c3x_level=\${2:-.} c3x_writer_uid='*' c3x_shared=y c3x_unsafe= c3x_squatted_dir=
  set -- "$c3x_up"
  while [ -n "$c3x_d" ]; do c3x_d=\${c3x_d%/*} c3x_up=$c3x_up/..; set -- "$@" "$c3x_up"; done
  c3x_levels=$# c3x_reason='cannot be reached: the directories above it cannot be looked at'
  set -- $(c3x_exec_stat "$c3x_f_uid_mode %g" "$@")
  [ $# -eq $((3 * c3x_levels)) ] || return 1
  c3x_owner=$1 c3x_writer_uid= c3x_restricted= c3x_below= c3x_passed=
  while [ $# -gt 0 ]; do
    c3x_level_writer=
    if ! c3x_is_trusted "$1"; then
      c3x_level_writer=$1
      if [ -n "$c3x_below" ] && [ "$c3x_below" != "$1" ] && ! c3x_is_trusted "$c3x_below"; then
        c3x_unsafe="cannot be reached safely: the path to it leads from a directory of user $1 to one of user $c3x_below"
      fi
    fi
    if [ $((0x$2 & 0x12)) -eq 0 ]; then :
    elif [ $((0x$2 & 0x200)) -ne 0 ] && [ -n "$c3x_below" ]; then
      [ $((0x$2 & 2)) -eq 0 ] || [ "$c3x_below" = "$1" ] || c3x_is_trusted "$c3x_below" || c3x_squatted_dir=\${c3x_level%/..}
    elif [ $((0x$2 & 2)) -eq 0 ] && [ -n "$c3x_level_writer" ] && c3x_is_own_group "$1" "$3"; then :
    else c3x_level_writer='*'; fi
    if [ -n "$c3x_level_writer" ]; then
      c3x_restricted=$c3x_restricted$c3x_passed c3x_passed=
      case $c3x_writer_uid in '' | "$c3x_level_writer") c3x_writer_uid=$c3x_level_writer ;; *) c3x_writer_uid='*' ;; esac
    fi
    if [ $((0x$2 & 9)) -ne 9 ]; then
      if [ $((0x$2 & 8)) -ne 0 ]; then c3x_passed="$c3x_passed $1:$3:x"; else c3x_passed="$c3x_passed $1:$3:"; fi
    fi
    c3x_below=$1 c3x_level=$c3x_level/..
    shift 3
  done
  c3x_shared=\${c3x_writer_uid:+y}
  [ -z "$c3x_unsafe" ] || { c3x_reason=$c3x_unsafe; return 1; }
}`);
