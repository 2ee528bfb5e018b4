/**
 * @module Checks that nobody but root and the effective user can modify a path or a directory tree, before a tool executes or
 * installs its content. The check runs as the same user as the tool.
 */
import { posix } from "node:path";
import { raw, type Script, script } from "../../../host/shell/script.ts";

/**
 * awk over passwd(5) and group(5): succeeds if group `g` is the private group of user `u` and has no other member. Where the
 * umask is 002, all files of a user are writable for that group. A group of a directory service must have the user's number.
 */
const isPrivateGroup = `NR == FNR { if ($3 == u) name = $1; else if ($4 == g && $3 != 0) others = 1; next }
$3 == g { listed = 1; if ($1 != name || ($4 != "" && $4 != name)) others = 1 }
END { exit others || !(listed || u == g) }`;

/**
 * awk over the output of `getfacl -n`: prints the first file whose ACL gives another user write access. A default ACL counts
 * unless `role` is `ancestor`, because the files that the tool creates inherit it whatever the umask is (acl(5)).
 */
const firstWritableAcl = `/^# file: / { file = substr($0, 9) }
/^# group: / { group = substr($0, 10) }
/^#/ || /#effective:.-/ { next }
{ inherited = sub(/^default:/, "") }
$3 !~ /^.w/ || (inherited ? role == "ancestor" : $2 == "") { next }
$1 == "other" || ($1 == "user" && $2 != "" && $2 != 0 && $2 != u) || ($1 == "group" && ($2 == "" ? group : $2) !~ g) { if (!done++) print file }`;

/** The largest ID that BusyBox's find accepts. It stands for "no private group". */
const noGroup = 2 ** 31 - 1;

/**
 * `c3x_scan ROLE PATH…` ends the script at the first object that another user owns or can write to.
 *
 * - `ancestor`: a directory with the sticky bit may be writable, since the next component is checked as well.
 * - `entry`: the objects themselves.
 * - `tree`: everything below them. Entries that disappear or cannot be listed are skipped: their directory has passed the check.
 *
 * An ACL that grants write access sets the group's write bit (the mask), so only files of the private group and default ACLs
 * need getfacl(1). Without that program, ls(1) marks files that have an ACL with `+`.
 */
const scan = script`c3x_scan() {
  role=$1 levels=0 sticky=- exempt= skipped='^$'
  shift
  [ $# -gt 0 ] || return 0
  case $role in ancestor) sticky='*' ;; tree) levels=4096 exempt=$c3x_exempt_files skipped='^find: .*: (Permission denied|No such file)' ;; esac
  found=$(exec find "$@" -maxdepth $levels \( ! -user 0 ! -user "$c3x_tool_uid" -o ! -type l ! -path /dev/null \
    \( -perm -002 -o -perm -020 ! -group "$c3x_tool_gid" ! -group "$c3x_root_gid" \) ! \( -type d -perm -1000 -path "$sticky" \) \) \
    ! \( -type f -name "$exempt" \) -print 2>&1) || found=\${found:-find failed}
  [ -z "$found" ] || found=$(printf '%s\n' "$found" | awk -v skipped="$skipped" '$0 !~ skipped && !done++') || exit
  case $found in '') ;; /*) c3x_fail_untrusted "$found" ;; *) c3x_fail_unverifiable "$1" "$found" ;; esac
  if command -v getfacl >/dev/null 2>&1; then
    [ "$role" != tree ] || set -- -R "$@"
    found=$(exec getfacl -Pnps "$@" 2>/dev/null)
    [ -z "$found" ] || found=$(printf '%s\n' "$found" | awk -F: -v role="$role" -v u="$c3x_tool_uid" -v g="^($c3x_tool_gid|$c3x_root_gid)$" ${firstWritableAcl})
  else
    found=$(find "$@" -maxdepth $levels ! -type l -perm -020 -exec ls -ldn {} + 2>/dev/null | sed -n '/^.\{10\}+/{s|^[^/]*||p;q;}')
  fi
  [ -z "$found" ] || c3x_fail_untrusted "$found"
}`;

/**
 * `c3x_trace PATH` resolves a path as the kernel does, and adds each directory and link on the way to `ancestors`. The result is
 * `at`. For a missing path that is the directory in which the path could be created, and the status is 1.
 *
 * A user can replace their own entry in a sticky directory with a link of root's from their home. An optional second argument names a
 * function that checks each such entry before it is resolved.
 */
const trace = script`c3x_trace() {
  case $1 in /*) rest=$1/ ;; *) rest=$PWD/$1/ ;; esac
  at= hops=0
  while [ -n "$rest" ]; do
    part=\${rest%%/*} rest=\${rest#*/}
    case $part in
      '' | .) continue ;;
      ..) at=\${at%/*}; continue ;;
      *[[:cntrl:]]*) c3x_fail_unverifiable "$at" 'a name in it contains a control character' ;;
    esac
    if ! [ -L "$at/$part" ] && ! [ -e "$at/$part" ]; then
      [ ! -d "$at/" ] || [ -x "$at/" ] || c3x_fail_unverifiable "$1" "$(id -un) may not search $at"
      at=\${at:-/}
      return 1
    fi
    [ -z "\${2-}" ] || [ ! -k "$at/" ] || "$2" "$at/$part"
    case $ancestors$IFS in *"$IFS$at/$part$IFS"*) ;; *) ancestors=$ancestors$IFS$at/$part ;; esac
    if [ -L "$at/$part" ]; then
      hops=$((hops + 1))
      [ $hops -le 40 ] && to=$(readlink "$at/$part" && echo /) || c3x_fail_unverifiable "$1" 'its symbolic links cannot be resolved'
      case $to in /*) at= ;; esac
      rest=\${to%?/}/$rest
    else at=$at/$part; fi
  done
  at=\${at:-/}
}`;

/** A filter from names that end in NUL to lines. A line break in a name becomes a control character, which the checks refuse. */
export const namesToLines: Script = raw(String.raw`tr '\n\000' '\001\n'`);

/**
 * Defines these functions. Each prints the reason to standard error and returns 1 if a user other than root and the effective user
 * owns one of the objects or can write to it, through its mode or its ACL.
 *
 * - `c3x_require_trusted PATH…` checks the objects, and each directory and symbolic link on the way to them. A missing path passes
 *   if no other user can create it.
 * - `c3x_require_trusted_tree PATH…` also checks everything below them, and the targets of all symbolic links there.
 * - `c3x_require_trusted_list CHECK` calls one of the two with the lines of standard input.
 *
 * A caller may set `c3x_exempt_files` to a pattern for the names of regular files inside a tree whose owner and mode do not matter.
 *
 * A path that has passed cannot be changed by another user afterwards, so there is no race between the check and the tool.
 */
export const trustChecks: Script = script`c3x_tool_uid=$(id -u) c3x_exempt_files=
c3x_private_gid() { awk -F: -v u="$1" -v g="$2" ${isPrivateGroup} /etc/passwd /etc/group 2>/dev/null && echo "$2" || echo ${noGroup}; }
c3x_root_gid=$(c3x_private_gid 0 0)
if [ "$c3x_tool_uid" = 0 ]; then c3x_tool_gid=$c3x_root_gid; else c3x_tool_gid=$(c3x_private_gid "$c3x_tool_uid" "$(id -g)"); fi
c3x_fail_untrusted() {
  set -- "$1" "$(id -un)"
  printf '%s\n' "$1 can be modified by another user, who could use it to read files or run code as $2. Use a path that no other user can modify, or run the step as the user who controls this one (the setting owner, where the step has it). If no other user needs write access, remove it with chown, chmod go-w or setfacl -b." >&2
  exit 1
}
c3x_fail_unverifiable() { printf '%s\n' "Failed to check who can modify $1: $2" >&2; exit 1; }
${scan}
c3x_scan_ancestor() { c3x_scan ancestor "$1"; }
${trace}
c3x_check_paths() (
  export LC_ALL=C
  set -f
  IFS='
'
  extent=$1 scanned=
  shift
  while [ $# -gt 0 ]; do
    ancestors=$IFS/ entries= trees=
    for path do
      c3x_trace "$path" c3x_scan_ancestor && [ "$extent" = tree ] && [ -d "$at" ] || { entries=$entries$IFS$at; continue; }
      for tree in $scanned; do case $at/ in "$tree"/*) continue 2 ;; esac; done
      trees=$trees$IFS$at scanned=$scanned$IFS$at
    done
    c3x_scan ancestor $ancestors
    c3x_scan entry $entries
    [ -n "$trees" ] || break
    c3x_scan tree $trees
    set -- $(find $trees -type l -print0 2>/dev/null | ${namesToLines})
  done
)
c3x_require_trusted() { c3x_check_paths entry "$@"; }
c3x_require_trusted_tree() { c3x_check_paths tree "$@"; }
c3x_require_trusted_list() (
  check=$1
  set --
  while IFS= read -r path; do
    [ -z "$path" ] || set -- "$@" "$path"
    if [ $# -ge 200 ]; then "$check" "$@" || exit; set --; fi
  done
  [ $# -eq 0 ] || "$check" "$@"
)`;

/** A self-contained check with {@link trustChecks} that ends the script if it fails. Empty without paths. */
export const requireTrustedTrees = (paths: readonly string[]): Script =>
  paths.length === 0
    ? raw("")
    : script`(${trustChecks}
c3x_require_trusted_tree ${paths}) || exit`;

/**
 * A self-contained check that ends the script if another user can modify or replace the parent directory of one of the paths.
 * It is for tools that use predictable temporary names beside a path. For example, dpkg-divert(1) follows a symbolic link at
 * `PATH.dpkg-divert.tmp` and truncates its target. The sticky bit does not prevent that, so `/tmp` fails the check.
 */
export const requireTrustedParents = (paths: readonly string[]): Script => script`(${trustChecks}
c3x_require_trusted ${[...new Set(paths.map((path) => posix.dirname(path)))]}) || exit`;
