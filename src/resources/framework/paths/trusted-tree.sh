# Checks that only root and the effective user can modify a path or a directory tree. Run these checks before a tool
# executes or installs files from the path. There is no race condition, because no other user can change a path that
# passes the check.
#
# The c3x_require_* functions fail if another user owns one of the files, or has write access through its mode or ACL.
# They then print the reason to standard error and return 1. To skip certain regular files inside a tree, set
# $c3x_exempt_files to a pattern that matches their names.

c3x_tool_uid=$(id -u) c3x_exempt_files=

# c3x_private_gid UID GID
# Prints GID if it is a user private group, meaning that the user is its only member. Write access for such a group is
# safe, and is common on systems that use umask 002. A group that is not in /etc/group, such as an LDAP group, counts as
# private only if GID equals UID.
# For any other group, it prints the placeholder 2147483647, which is the largest ID that BusyBox find accepts.
c3x_private_gid() {
  awk -F: -v u="$1" -v g="$2" 'NR == FNR { if ($3 == u) name = $1; else if ($4 == g && $3 != 0) others = 1; next }
$3 == g { listed = 1; if ($1 != name || ($4 != "" && $4 != name)) others = 1 }
END { exit others || !(listed || u == g) }' /etc/passwd /etc/group 2>/dev/null && echo "$2" || echo 2147483647
}

c3x_root_gid=$(c3x_private_gid 0 0)
if [ "$c3x_tool_uid" = 0 ]; then c3x_tool_gid=$c3x_root_gid; else c3x_tool_gid=$(c3x_private_gid "$c3x_tool_uid" "$(id -g)"); fi

# c3x_fail_untrusted PATH
# Reports that another user can modify PATH, and exits with 1.
c3x_fail_untrusted() {
  set -- "$1" "$(id -un)"
  printf '%s\n' "$1 can be modified by another user, who could use it to read files or run code as $2. Use a path that no other user can modify, or run the step as the user who controls this one (the setting owner, where the step has it). If no other user needs write access, remove it with chown, chmod go-w or setfacl -b." >&2
  exit 1
}

# c3x_fail_unverifiable PATH REASON
# Reports that PATH could not be checked, and exits with 1.
c3x_fail_unverifiable() { printf '%s\n' "Failed to check who can modify $1: $2" >&2; exit 1; }

# c3x_scan ROLE PATH...
# Exits with 1 if another user owns one of the paths or can write to it. ROLE is one of:
#   ancestor  Checks parent directories. Sticky directories may be writable, because the next path component is also
#             checked.
#   entry     Checks only the paths themselves.
#   tree      Checks the paths recursively. Files that disappear and directories that cannot be listed are skipped,
#             because the containing directory has already passed the check.
# An ACL that grants write access also sets the group write bit, so find(1) detects most ACLs. getfacl(1) covers the
# remaining cases: default ACLs, and files that belong to a private group. If getfacl is not installed, every
# group-writable file that has an ACL ("+" in the output of ls) is rejected.
c3x_scan() {
  role=$1 levels=0 sticky=- exempt="" skipped='^$'
  shift
  [ $# -gt 0 ] || return 0
  case $role in
    ancestor) sticky='*' ;;
    tree) levels=4096 exempt=$c3x_exempt_files skipped='^find: .*: (Permission denied|No such file)' ;;
  esac
  found=$(exec find "$@" -maxdepth $levels \( ! -user 0 ! -user "$c3x_tool_uid" -o ! -type l ! -path /dev/null \
    \( -perm -002 -o -perm -020 ! -group "$c3x_tool_gid" ! -group "$c3x_root_gid" \) ! \( -type d -perm -1000 -path "$sticky" \) \) \
    ! \( -type f -name "$exempt" \) -print 2>&1) || found=${found:-find failed}
  [ -z "$found" ] || found=$(printf '%s\n' "$found" | awk -v skipped="$skipped" '$0 !~ skipped && !done++') || exit
  case $found in '') ;; /*) c3x_fail_untrusted "$found" ;; *) c3x_fail_unverifiable "$1" "$found" ;; esac
  if command -v getfacl >/dev/null 2>&1; then
    [ "$role" != tree ] || set -- -R "$@"
    found=$(exec getfacl -Pnps "$@" 2>/dev/null)
    # awk prints the first file whose ACL gives another user write access. Default ACLs are also checked, except on
    # ancestors, because the tool's new files would inherit them regardless of the umask (acl(5)).
    [ -z "$found" ] || found=$(printf '%s\n' "$found" |
      awk -F: -v role="$role" -v u="$c3x_tool_uid" -v g="^($c3x_tool_gid|$c3x_root_gid)$" '/^# file: / { file = substr($0, 9) }
/^# group: / { group = substr($0, 10) }
/^#/ || /#effective:.-/ { next }
{ inherited = sub(/^default:/, "") }
$3 !~ /^.w/ || (inherited ? role == "ancestor" : $2 == "") { next }
$1 == "other" || ($1 == "user" && $2 != "" && $2 != 0 && $2 != u) || ($1 == "group" && ($2 == "" ? group : $2) !~ g) { if (!done++) print file }')
  else
    found=$(find "$@" -maxdepth $levels ! -type l -perm -020 -exec ls -ldn {} + 2>/dev/null | sed -n '/^.\{10\}+/{s|^[^/]*||p;q;}')
  fi
  [ -z "$found" ] || c3x_fail_untrusted "$found"
}

# c3x_scan_ancestor PATH
# Exits with 1 if another user can tamper with the parent directory PATH. Used as a callback for c3x_trace.
c3x_scan_ancestor() { c3x_scan ancestor "$1"; }

# c3x_trace PATH [CHECK]
# Resolves PATH one component at a time, as the kernel does, and stores the result in $at. Every directory and symbolic
# link that it visits is appended to $ancestors, a list separated by $IFS.
# If the path does not exist, it returns 1 and sets $at to the nearest existing ancestor. If the path cannot be
# resolved, it exits with 1.
# CHECK is an optional function that is called for each component inside a sticky directory, before that component is
# resolved. It is needed because a user could later swap their own file for a root-owned link from their home directory.
c3x_trace() {
  case $1 in /*) rest=$1/ ;; *) rest=$PWD/$1/ ;; esac
  at="" hops=0
  while [ -n "$rest" ]; do
    part=${rest%%/*} rest=${rest#*/}
    case $part in
      '' | .) continue ;;
      ..) at=${at%/*}; continue ;;
      *[[:cntrl:]]*) c3x_fail_unverifiable "$at" 'a name in it contains a control character' ;;
    esac
    if ! [ -L "$at/$part" ] && ! [ -e "$at/$part" ]; then
      [ ! -d "$at/" ] || [ -x "$at/" ] || {
        # This line reports the machine-readable cause. See diagnostics/failure-cause.ts.
        printf '\036cause=search-denied\n' >&2
        c3x_fail_unverifiable "$1" "$(id -un) cannot access $at"
      }
      at=${at:-/}
      return 1
    fi
    [ -z "${2-}" ] || [ ! -k "$at/" ] || "$2" "$at/$part"
    case $ancestors$IFS in *"$IFS$at/$part$IFS"*) ;; *) ancestors=$ancestors$IFS$at/$part ;; esac
    if [ -L "$at/$part" ]; then
      hops=$((hops + 1))
      # shellcheck disable=SC2015 # The error branch is meant to run if either command fails.
      [ $hops -le 40 ] && to=$(readlink "$at/$part" && echo /) || c3x_fail_unverifiable "$1" 'its symbolic links cannot be resolved'
      case $to in /*) at= ;; esac
      rest=${to%?/}/$rest
    else at=$at/$part; fi
  done
  at=${at:-/}
}

# c3x_check_paths EXTENT PATH...
# Implements c3x_require_trusted (EXTENT "entry") and c3x_require_trusted_tree (EXTENT "tree"). For trees, each
# iteration of the loop checks the targets of the symbolic links that the previous iteration found.
# shellcheck disable=SC2046,SC2086 # The lists are split at newlines only, and pathname expansion is off.
c3x_check_paths() (
  export LC_ALL=C
  set -f
  IFS='
'
  extent=$1 scanned=
  shift
  while [ $# -gt 0 ]; do
    ancestors=$IFS/ entries="" trees=
    for path do
      # shellcheck disable=SC2015 # The path is checked non-recursively if any of the three conditions fails.
      c3x_trace "$path" c3x_scan_ancestor && [ "$extent" = tree ] && [ -d "$at" ] || { entries=$entries$IFS$at; continue; }
      for tree in $scanned; do case $at/ in "$tree"/*) continue 2 ;; esac; done
      trees=$trees$IFS$at scanned=$scanned$IFS$at
    done
    c3x_scan ancestor $ancestors
    c3x_scan entry $entries
    [ -n "$trees" ] || break
    c3x_scan tree $trees
    # Newlines in file names are converted to another control character, so that c3x_trace rejects those names.
    set -- $(find $trees -type l -print0 2>/dev/null | tr '\n\000' '\001\n')
  done
)

# c3x_require_trusted PATH...
# Fails if another user can modify any of the paths, their parent directories, or a symlink along the way. A missing
# path is accepted if other users cannot create it.
c3x_require_trusted() { c3x_check_paths entry "$@"; }

# c3x_require_trusted_tree PATH...
# Like c3x_require_trusted, but also checks the contents recursively, including the targets of symbolic links.
c3x_require_trusted_tree() { c3x_check_paths tree "$@"; }

# c3x_require_trusted_list CHECK
# Reads paths from standard input, one per line, and passes them to CHECK in batches of 200. CHECK is
# c3x_require_trusted or c3x_require_trusted_tree.
c3x_require_trusted_list() (
  check=$1
  set --
  while IFS= read -r path; do
    [ -z "$path" ] || set -- "$@" "$path"
    if [ $# -ge 200 ]; then "$check" "$@" || exit; set --; fi
  done
  [ $# -eq 0 ] || "$check" "$@"
)
